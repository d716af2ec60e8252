import {
  listMaskedIds,
  maskIds,
  type CallAnswer,
  type CallDetails,
  type CallId,
  type CallReader,
  type CallRequest,
  type CallSecret,
} from "../../trace/calls/call.ts";
import { describeStatus } from "../../trace/calls/http-status.ts";
import { isBatchPath, readJsonPath } from "../../trace/calls/json-path.ts";
import { findIds } from "../../trace/calls/overlap.ts";
import { getHeader, RequestParser, ResponseParser, type RequestHead } from "./parser.ts";
import { listProtocolSecrets } from "./websocket/protocols.ts";
import { decodeUtf8 } from "../../data/utf8.ts";

/** Bytes of a response's body after which its details take no more. */
const BODY_MAX = 8_192;

/** The start of a request's body in which its ids are sought, and a field of JSON with a short text or an integer. */
const ID_BYTES_MAX = 400;
const SCALAR_FIELD = /"(\w{1,40})"\s*:\s*(?:"([^"\\]{1,64})"|(\d{1,20})(?=\s*[,}]))/g;

function decodeSegment(segment: string | undefined): string | undefined {
  try {
    return segment && decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

class HttpRequest implements CallRequest {
  readonly operation: string;
  readonly offset: number;
  isPartial = true;
  hasOpenAnswer = false;
  body = "";
  readonly #head: RequestHead;
  #kind: string | undefined;

  constructor(head: RequestHead, offset: number) {
    this.#head = head;
    this.operation = `${head.method} ${head.target}`;
    this.offset = offset;
  }

  get target(): string {
    return this.#head.target;
  }

  get kind(): string {
    return (this.#kind ??= `${this.#head.method} ${maskIds(this.#path)}`);
  }

  get isRead(): boolean {
    return ["GET", "HEAD", "OPTIONS"].includes(this.#head.method);
  }

  get change(): CallRequest["change"] {
    return this.#head.method === "POST" ? "adds" : undefined;
  }

  get assigns(): CallRequest["assigns"] {
    const isBlind = this.#head.method === "PUT" && getHeader(this.#head, "if-match") === undefined;
    return isBlind ? { name: "body", value: this.field("body") ?? "" } : undefined;
  }

  get subject(): CallRequest["subject"] {
    const ids = findIds(this.#head.target);
    return { name: maskIds(this.#path), ids: ids.length > 0 ? ids : findIds(this.body) };
  }

  get details(): CallDetails {
    return { head: this.#head.raw, body: decodeUtf8(this.body) };
  }

  findSecrets(): CallSecret[] {
    return listProtocolSecrets(getHeader(this.#head, "sec-websocket-protocol") ?? "").map((value) => ({ value }));
  }

  get idempotencyKey(): string | undefined {
    return getHeader(this.#head, "idempotency-key") ?? getHeader(this.#head, "x-idempotency-key");
  }

  get fieldNames(): string[] {
    const list = (part: string, text: string): string[] =>
      [...new URLSearchParams(text).keys()].map((key) => `${part}.${key}`);
    return [
      ...(/^[\w%[\].-]+=\S*$/.test(this.body) ? list("form", this.body) : ["body"]),
      ...this.#segments.map((_, index) => `path.${index}`),
      ...list("query", this.target.slice(this.#path.length)),
    ];
  }

  /** `path`, `path.N` from 0, `body`, `json.items[0].id`, `form.NAME`, `query.NAME` or `headers.NAME`. */
  field(name: string): string | undefined {
    const [part, ...keys] = name.split(".");
    const key = keys.join(".");
    const body = decodeUtf8(this.body);
    if (name === "") return `${this.operation} ${body}`.trimEnd();
    if (name === "path") return this.#path;
    if (name === "body") return body;
    if (part === "path") return /^\d+$/.test(key) ? decodeSegment(this.#segments[Number(key)]) : undefined;
    if (/^json(?:$|[.[])/.test(name)) return isBatchPath(name) ? undefined : readJsonPath(body, name.slice(4))[0];
    if (part === "headers") return getHeader(this.#head, key.toLowerCase());
    if (part !== "form" && part !== "query") return undefined;
    return (
      new URLSearchParams(part === "form" ? body : this.#head.target.slice(this.#path.length)).get(key) ?? undefined
    );
  }

  listIds(): CallId[] {
    const ids = listMaskedIds(this.#path);
    const query = this.target.slice(this.#path.length);
    if (query !== "") for (const [name, value] of new URLSearchParams(query)) ids.push({ name, value });
    for (const [, name = "", text, digits = ""] of this.body.slice(0, ID_BYTES_MAX).matchAll(SCALAR_FIELD))
      ids.push({ name, value: decodeUtf8(text ?? digits), isPayload: true });
    return ids;
  }

  get #segments(): string[] {
    return this.#path.split("/").slice(1);
  }

  get #path(): string {
    const { target } = this.#head;
    const query = target.indexOf("?");
    return query < 0 ? target : target.slice(0, query);
  }
}

/** `status`, `body` and `headers.NAME`. Of the headers, only `Location` names what was created. */
export function listHttpAnswerFields(
  { text, details }: Omit<CallAnswer, "request">,
  wanted = "headers.location",
): CallId[] {
  const { head = "", body = "" } = (details ?? {}) as { readonly head?: string; readonly body?: string };
  const fields = [
    { name: "body", value: body },
    { name: "status", value: text.slice(0, 3) },
  ];
  if (!wanted.startsWith("headers.")) return fields;
  const start = `\n${wanted.slice("headers.".length).toLowerCase()}:`;
  const at = head.toLowerCase().indexOf(start);
  const [value = ""] = at < 0 ? [] : head.slice(at + start.length).split("\n", 1);
  return at < 0 ? fields : [...fields, { name: wanted, value: value.trim() }];
}

/** Calls of HTTP/1.1. The head of a final response is the answer. An upgrade or a tunnel ends the calls of its connection. */
export class HttpCallReader implements CallReader {
  readonly #requests = new RequestParser();
  readonly #responses = new ResponseParser();
  readonly #unanswered: HttpRequest[] = [];
  #latest: HttpRequest | undefined;
  #answered: HttpRequest | undefined;
  /** The details of the latest answer, whose body follows it; and the bytes of that body. */
  #details = { head: "", body: "" };
  #body = "";
  #bytesRead = 0;
  #isUpgraded = false;
  upgrade: CallReader["upgrade"] = undefined;

  get hasEnded(): boolean {
    return this.#isUpgraded;
  }

  readRequests(data: string): CallRequest[] {
    if (this.#isUpgraded) return [];
    const parser = this.#requests;
    const found: HttpRequest[] = [];
    parser.push(data);
    for (let part = parser.next(); part !== undefined; part = parser.next()) {
      if (part.type === "head") {
        this.#latest = new HttpRequest(part.head, Math.max(0, parser.offset - part.head.raw.length - this.#bytesRead));
        this.#responses.expect(part.head.method);
        this.#unanswered.push(this.#latest);
        found.push(this.#latest);
      } else if (this.#latest === undefined) continue;
      else if (part.type === "body") this.#latest.body += part.data;
      else if (part.type === "end") this.#latest.isPartial = false;
    }
    this.#bytesRead += data.length;
    return found;
  }

  readAnswers(data: string): CallAnswer[] {
    if (this.#isUpgraded) return [];
    const parser = this.#responses;
    const found: CallAnswer[] = [];
    parser.push(data);
    for (let part = parser.next(); part !== undefined; part = parser.next()) {
      if (part.type === "body" && this.#body.length < BODY_MAX)
        this.#details.body = decodeUtf8((this.#body += part.data));
      if (part.type === "end" && this.#answered !== undefined) this.#answered.hasOpenAnswer = false;
      if (part.type !== "head" || (part.head.status < 200 && part.head.status !== 101)) continue;
      const { status, reason } = part.head;
      const details = (this.#details = { head: part.head.raw, body: "" });
      this.#body = "";
      const request = this.#unanswered.shift();
      if (request === undefined) continue;
      const text = `${status} ${reason}`.trimEnd();
      found.push({ request, text, kind: text, ...describeStatus(status), details });
      this.#isUpgraded = status === 101 || (status < 300 && request.operation.startsWith("CONNECT "));
      request.hasOpenAnswer = !this.#isUpgraded;
      this.#answered = request;
      if (status === 101) {
        const protocol = getHeader(part.head, "upgrade")?.toLowerCase() ?? "";
        const headers = Object.fromEntries(part.head.headers.map(([name]) => [name, getHeader(part.head, name) ?? ""]));
        this.upgrade = { protocol, target: request.target, headers, rest: parser.takeRest() };
      }
      if (this.#isUpgraded) break;
    }
    return found;
  }
}
