// The client's side of SMTP (RFC 5321, with AUTH of RFC 4954), as both the server and the decoder read it.

/** `offset` counts the bytes of the connection that precede the part. */
export type ClientPart = { readonly offset: number } & (
  | { readonly type: "command"; readonly verb: string; readonly argument: string }
  | { readonly type: "credential"; readonly text: string; readonly isLast: boolean }
  | { readonly type: "message"; readonly bytes: string }
);

/** Lines of credentials that each mechanism takes. */
const MECHANISMS: ReadonlyMap<string, number> = new Map([
  ["PLAIN", 1],
  ["LOGIN", 2],
]);

/** Assumes that the server accepts `DATA` and `AUTH`, until {@link CommandParser.cancel} says otherwise. */
export class CommandParser {
  #buffer = "";
  #offset = 0;
  #credentialsLeft = 0;
  #message: { readonly offset: number; readonly lines: string[] } | undefined;

  push(data: string): void {
    this.#buffer += data;
  }

  /** Returns to commands, after a refusal. */
  cancel(): void {
    this.#credentialsLeft = 0;
    this.#message = undefined;
  }

  next(): ClientPart | undefined {
    for (let end = this.#buffer.indexOf("\r\n"); end >= 0; end = this.#buffer.indexOf("\r\n")) {
      const line = this.#buffer.slice(0, end);
      const offset = this.#offset;
      this.#buffer = this.#buffer.slice(end + 2);
      this.#offset += end + 2;
      const message = this.#message;
      if (message === undefined) return this.#readLine(line, offset);
      if (line === ".") {
        this.#message = undefined;
        return { type: "message", offset: message.offset, bytes: message.lines.join("") };
      }
      message.lines.push(`${line.startsWith(".") ? line.slice(1) : line}\r\n`);
    }
    return undefined;
  }

  #readLine(line: string, offset: number): ClientPart {
    if (this.#credentialsLeft > 0)
      return { type: "credential", offset, text: line, isLast: --this.#credentialsLeft === 0 };
    const [word = ""] = line.split(" ", 1);
    const verb = word.toUpperCase();
    const argument = line.slice(word.length).trim();
    if (verb === "DATA") this.#message = { offset: this.#offset, lines: [] };
    if (verb === "AUTH") this.#credentialsLeft = countCredentials(argument) ?? 0;
    return { type: "command", offset, verb, argument };
  }
}

/** @returns the number of lines that follow `AUTH` with this argument; `undefined` for an unknown mechanism. */
export function countCredentials(argument: string): number | undefined {
  const [mechanism = "", initial] = argument.split(" ");
  const count = MECHANISMS.get(mechanism.toUpperCase());
  return count === undefined || initial === undefined ? count : count - 1;
}

/** Reads `FROM:<ann@example.com> BODY=8BITMIME`. @returns `undefined` for another form. */
export function parseAddress(keyword: "FROM" | "TO", argument: string): string | undefined {
  const [, word, address] = /^(\w+): ?<((?:"[^"]*"|[^">])*)>(?: |$)/.exec(argument) ?? [];
  return word?.toUpperCase() === keyword ? Buffer.from(address ?? "", "latin1").toString() : undefined;
}
