import type { Message, Plain } from "../../../../data/plain.ts";
import type { TraceRecord } from "../../../../trace/record.ts";
import type { TraceListener } from "../../../../trace/listeners.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";

/** Request of a client. */
export interface Request {
  readonly client: string;
  readonly seq: number;
  readonly isWrite: boolean;
  readonly key: string;
}

/** Requests remembered for each client: an answer to one that is this many requests old is no longer matched. */
const REMEMBERED = 256;

/** Matches `kv.reply` messages with the request they answer, by the id that both carry. */
export class RequestView implements TraceListener {
  readonly triggers = ["sent:kv.request"];
  readonly #open = new Map<string, OpenRequests>();

  /** The request that `reply`, sent to `client`, answers. */
  of(client: string, reply: Message): Request | undefined {
    return this.#open.get(client)?.find(reply["id"] ?? null);
  }
  /** The write that `reply` acknowledges to `client`, if any. */
  acknowledged(client: string, reply: Message): Request | undefined {
    if (reply["outcome"] !== "ok") return undefined;
    const request = this.of(client, reply);
    return request?.isWrite === true ? request : undefined;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "sent") return;
    const { message } = record;
    let requests = this.#open.get(record.node);
    if (requests === undefined) this.#open.set(record.node, (requests = new OpenRequests()));
    requests.add(message["id"] ?? null, {
      client: textOf(message["client"]),
      seq: intOf(message["seq"]),
      isWrite: message["operation"] !== "read",
      key: textOf(message["key"]),
    });
  }
}

/** Recent requests of one client. */
class OpenRequests {
  readonly #ids: Plain[] = [];
  readonly #requests: Request[] = [];
  #count = 0;
  #idMax = -1;

  add(id: Plain, request: Request): void {
    // A repeated request keeps its place, so that retries do not push out other requests.
    const known = typeof id === "number" && id > this.#idMax ? -1 : this.#ids.indexOf(id);
    if (typeof id === "number") this.#idMax = Math.max(this.#idMax, id);
    const place = known < 0 ? this.#count++ % REMEMBERED : known;
    this.#ids[place] = id;
    this.#requests[place] = request;
  }

  /** Searches from the newest request, which nearly every answer is for. */
  find(id: Plain): Request | undefined {
    for (let at = this.#count - 1; at >= this.#count - this.#ids.length; at--)
      if (this.#ids[at % REMEMBERED] === id) return this.#requests[at % REMEMBERED];
    return undefined;
  }
}
