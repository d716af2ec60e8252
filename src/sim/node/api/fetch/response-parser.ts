import { mainProcess } from "../../patches/main-realm.ts";

export interface ResponseHead {
  readonly status: number;
  readonly reason: string;
  /** Names and values in turn, as they arrived. */
  readonly rawHeaders: readonly string[];
  /** True if the connection may carry another request. */
  readonly keepsAlive: boolean;
}

/** A response is one `head`, any number of `body` parts, and one `end`. Nothing follows an `upgrade` or an `error`. */
export type ResponsePart =
  | { readonly type: "head"; readonly head: ResponseHead }
  | { readonly type: "body"; readonly chunk: Buffer }
  | { readonly type: "end" }
  | { readonly type: "upgrade"; readonly head: ResponseHead; readonly rest: Buffer }
  | { readonly type: "error"; readonly error: Error };

/** The binding of llhttp that `node:http` uses. Its callbacks are members with the numbers of its class. */
interface NativeParser {
  initialize(type: number, resource: object): void;
  /** @returns the number of bytes that it took. */
  execute(data: Buffer): number | (Error & { readonly reason?: string });
  finish(): void;
  close(): void;
  [callback: number]: (...args: never[]) => unknown;
}

type Constant = "RESPONSE" | "kOnHeaders" | "kOnHeadersComplete" | "kOnBody" | "kOnMessageComplete";
type HeadArguments = [
  major: number,
  minor: number,
  headers: string[] | undefined,
  method: unknown,
  url: unknown,
  status: number,
  reason: string,
  isUpgrade: boolean,
  keepsAlive: boolean,
];

/** Answers to llhttp after a head. */
const READ_BODY = 0;
const SKIP_BODY = 1;
const UPGRADE = 2;

/** Parses the responses of one connection, and skips interim ones (1xx). Node.js retains it until {@link close}. */
export class ResponseParser {
  /** The response to `HEAD` has no body, whatever its headers say. */
  expectsBody = true;
  #native: NativeParser | undefined;
  #parts: ResponsePart[] = [];
  /** llhttp reports many headers, or those that arrive in pieces, before the head is complete. */
  #earlyHeaders: string[] = [];
  #isInterim = false;
  #upgrade: ResponseHead | undefined;

  constructor() {
    const { HTTPParser } = mainProcess.getBuiltinModule("_http_common") as {
      readonly HTTPParser: (new () => NativeParser) & Readonly<Record<Constant, number>>;
    };
    const native = (this.#native = new HTTPParser());
    native[HTTPParser.kOnHeaders] = (headers: string[]) => this.#earlyHeaders.push(...headers);
    native[HTTPParser.kOnHeadersComplete] = (...args: HeadArguments) => this.#onHead(args);
    native[HTTPParser.kOnBody] = (chunk: Buffer) => this.#parts.push({ type: "body", chunk });
    native[HTTPParser.kOnMessageComplete] = () => {
      // These are trailers, which `fetch` ignores.
      this.#earlyHeaders = [];
      if (!this.#isInterim && this.#upgrade === undefined) this.#parts.push({ type: "end" });
    };
    native.initialize(HTTPParser.RESPONSE, {});
  }

  /** @returns the parts that this data completes. */
  read(data: Buffer): ResponsePart[] {
    const parts: ResponsePart[] = (this.#parts = []);
    const taken = this.#native?.execute(data) ?? 0;
    if (typeof taken !== "number") {
      const message = `Parse Error: ${taken.reason ?? ""}`;
      parts.push({ type: "error", error: Object.assign(taken, { name: "HTTPParserError", message, rawPacket: data }) });
    } else if (this.#upgrade !== undefined)
      parts.push({ type: "upgrade", head: this.#upgrade, rest: data.subarray(taken) });
    return parts;
  }

  /** The peer has closed the connection, which ends a body without a length. */
  readEnd(): ResponsePart[] {
    const parts: ResponsePart[] = (this.#parts = []);
    this.#native?.finish();
    return parts;
  }

  close(): void {
    this.#native?.close();
    this.#native = undefined;
  }

  #onHead([, , headers, , , status, reason, isUpgrade, keepsAlive]: HeadArguments): number {
    const head = { status, reason, rawHeaders: headers ?? this.#earlyHeaders.splice(0), keepsAlive };
    if (isUpgrade) {
      this.#upgrade = head;
      return UPGRADE;
    }
    this.#isInterim = status < 200 && status !== 101;
    if (!this.#isInterim) this.#parts.push({ type: "head", head });
    return this.#isInterim || !this.expectsBody || status === 304 ? SKIP_BODY : READ_BODY;
  }
}

/** The value of a header by its lower-case name. Repeated ones are joined by commas. */
export function findHeader(rawHeaders: readonly string[], name: string): string | undefined {
  let found: string | undefined;
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const key = rawHeaders[i] as string;
    if (key.length !== name.length || key.toLowerCase() !== name) continue;
    found = found === undefined ? rawHeaders[i + 1] : `${found}, ${rawHeaders[i + 1] as string}`;
  }
  return found;
}
