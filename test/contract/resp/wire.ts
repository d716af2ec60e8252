import { connect } from "node:net";
import { Engine } from "../../../src/programs/redis/engine/engine.ts";
import { Session } from "../../../src/programs/redis/engine/session.ts";
import { simWorld } from "../sim-world.ts";

/** A command as clients send it. */
export function encodeCommand(words: readonly string[]): string {
  const bulk = (word: string): string => `$${String(word.length)}\r\n${word}\r\n`;
  return `*${String(words.length)}\r\n${words.map(bulk).join("")}`;
}

const COUNTED = /^[*~>%]/;

/** Where the answer that begins here ends; nothing when the rest of it is still to come. */
function endOfReply(bytes: string, start: number): number | undefined {
  const line = bytes.indexOf("\r\n", start);
  if (line < 0) return undefined;
  const sign = bytes[start] ?? "";
  const count = Number(bytes.slice(start + 1, line));
  if ((sign === "$" || sign === "=") && count >= 0) {
    const end = line + 2 + count + 2;
    return end <= bytes.length ? end : undefined;
  }
  let end: number | undefined = line + 2;
  if (!COUNTED.test(sign)) return end;
  for (let left = sign === "%" ? 2 * count : count; left > 0 && end !== undefined; left--) end = endOfReply(bytes, end);
  return end;
}

/** The answers in these bytes, each as it was sent. */
export function splitReplies(bytes: string): string[] {
  const replies: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = endOfReply(bytes, at);
    if (end === undefined) throw new Error(`An answer without an end: ${JSON.stringify(bytes.slice(at, at + 200))}`);
    replies.push(bytes.slice(at, end));
    at = end;
  }
  return replies;
}

/** The number of complete answers in these bytes. */
export function countReplies(bytes: string): number {
  let count = 0;
  for (let at = endOfReply(bytes, 0); at !== undefined; at = endOfReply(bytes, at)) count++;
  return count;
}

/** An answer with the elements of its arrays and sets sorted: for those whose order is nobody's promise. */
export function sortedReply(reply: string): string {
  if (!COUNTED.test(reply)) return reply;
  const line = reply.indexOf("\r\n") + 2;
  return reply.slice(0, line) + splitReplies(reply.slice(line)).map(sortedReply).sort().join("");
}

const END = encodeCommand(["RESET"]) + encodeCommand(["ECHO", "the end"]);
const LAST = "+RESET\r\n$7\r\nthe end\r\n";

/** What a redis-server on this machine answers to these commands, on one connection. */
export function askServer(port: number, commands: readonly (readonly string[])[]): Promise<string[]> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, "127.0.0.1");
    let bytes = "";
    socket.setEncoding("latin1").on("error", reject);
    socket.on("data", (more: string) => {
      bytes += more;
      if (!bytes.endsWith(LAST)) return;
      socket.destroy();
      resolve(splitReplies(bytes.slice(0, -LAST.length)));
    });
    socket.write(commands.map(encodeCommand).join("") + END, "latin1");
  });
}

/** What the simulated server answers to these commands, on one connection. */
export function askSimulated(commands: readonly (readonly string[])[]): Promise<string[]> {
  return simWorld().run(async (env) => {
    let bytes = "";
    const engine = new Engine(env, () => undefined);
    const session = new Session(engine, "client", { write: (more) => (bytes += more), close: () => undefined });
    session.receive(commands.map(encodeCommand).join(""));
    return splitReplies(bytes);
  });
}
