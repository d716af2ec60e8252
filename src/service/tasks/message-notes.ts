// The code behind each message of a program, also where no decoder knows its protocol: answers, datagrams, and connections that never open.
import type { Shim } from "../../sim/node/api/shim.ts";
import type { ProcessShims } from "../../sim/node/api/shims.ts";
import { sandbox } from "../../sim/node/patches/sandbox.ts";
import type { Connection } from "../../sim/tcp/connection.ts";
import type { MessageOrigin, SourceLine } from "../../trace/origins.ts";
import type { RecordId, SentRecord } from "../../trace/record.ts";
import { flow } from "./flow.ts";
import type { ProjectSources } from "./project-code.ts";
import { isOwn, type CodeFrame } from "./scope.ts";

const FRAMES_MAX = 6;

export class MessageNotes {
  readonly #code: ProjectSources;
  readonly #byStack = new Map<string, { readonly stack: SourceLine[]; readonly records: RecordId[] }>();

  /** The code that has written to each connection since its last segment. */
  readonly #written = new Map<string, SourceLine[]>();

  constructor(code: ProjectSources) {
    this.#code = code;
  }

  /** Called when a program hands bytes to a connection. Its segment leaves at the end of the event, with all bytes until then. */
  onWrite(node: string, { port, peer, peerPort }: Connection): void {
    const { isInFetch = false, entry = [] } = flow.scope;
    const stack = toStack(isInFetch ? entry : this.#code.readFrames());
    const key = `${node} ${port} ${peer} ${peerPort}`;
    const earlier = this.#written.get(key);
    this.#written.set(key, earlier === undefined ? stack : findCommonCallers(earlier, stack));
  }

  onSent(sent: SentRecord): void {
    const stack = this.#findStack(sent);
    if (stack.length > 0)
      this.#byStack.getOrInsertComputed(nameStack(stack), () => ({ stack, records: [] })).records.push(sent.id);
  }

  #findStack({ node, to, type, message }: SentRecord): SourceLine[] {
    if (type === "tcp.data") {
      const key = `${node} ${Number(message["sport"])} ${to} ${Number(message["dport"])}`;
      const stack = this.#written.get(key) ?? [];
      this.#written.delete(key);
      return stack;
    }
    if (sandbox.node !== node || (type !== "tcp.connect" && type !== "udp.datagram")) return [];
    const { isInFetch = false, entry = [], sender = [] } = flow.scope;
    return toStack(isInFetch ? entry : sender);
  }

  list(): MessageOrigin[] {
    return [...this.#byStack.values()];
  }
}

function toStack(frames: readonly CodeFrame[]): SourceLine[] {
  return frames
    .filter(isOwn)
    .slice(0, FRAMES_MAX)
    .map(({ source }) => source);
}

/** A segment with the bytes of several lines, such as a length and a body, belongs to the code that called them all. */
function findCommonCallers(one: readonly SourceLine[], other: readonly SourceLine[]): SourceLine[] {
  return one.filter(({ file, line }) => other.some((frame) => frame.file === file && frame.line === line));
}

function nameStack(stack: readonly SourceLine[]): string {
  return stack.map(({ file, line }) => `${line} ${file}`).join("\n");
}

/** Makes a call whose message may leave in a later event, and keeps the caller's frames for it. */
export function sendFromHere(code: ProjectSources, call: () => unknown): unknown {
  return flow.scope.isInFetch === true ? call() : flow.enterScope({ ...flow.scope, sender: code.readFrames() }, call);
}

export function followConnects(shims: ProcessShims, code: ProjectSources): void {
  const api = "node:net.Socket.connect";
  const shim = shims.find(api) as Shim;
  shims.add({ [api]: (args, original, self) => sendFromHere(code, () => shim(args, original, self)) });
}
