// The database of an outside API. It outlives the processes of its stub: an API that forgot its keys at a restart would
// cause double effects by itself.
import type { NodeEnv } from "../../../ports/node.ts";
import { isRecord, type Plain } from "../../../data/plain.ts";
import { Content } from "../content.ts";
import type { Request, Response } from "../server-connection.ts";
import { requireMachine } from "../wire.ts";
import type { Match, StubConfig } from "./routes.ts";
import { getHeader } from "../parser.ts";

export interface Ledger {
  /** Number of requests by route. */
  readonly counts: Map<string, number>;
  /** First answers by idempotency key. */
  readonly answers: Map<string, Response>;
  /** The requests that took effect, in order. */
  readonly effects: Received[];
}

/** A request for a route. */
export class Received {
  readonly route: string;
  readonly #parameters: Match["parameters"];
  readonly #request: Request;
  #content: Content | undefined;

  constructor({ name, parameters }: Match, request: Request) {
    this.route = name;
    this.#parameters = parameters;
    this.#request = request;
  }

  /** Its part in an outcome; `undefined` for a request that only reads. */
  get effect(): { readonly content: Plain; readonly idempotencyKey: string | undefined } | undefined {
    const { head } = this.#request;
    if (["GET", "HEAD", "OPTIONS"].includes(head.method)) return undefined;
    const isForm = getHeader(head, "content-type")?.startsWith("application/x-www-form-urlencoded") === true;
    const text = this.select("text") as string;
    const body = isForm ? Object.fromEntries(new URLSearchParams(text)) : (this.select("json") ?? text);
    const key = getHeader(head, "idempotency-key") ?? getHeader(head, "x-idempotency-key");
    const path = this.route.endsWith(` ${head.target}`) ? {} : { path: head.target };
    return {
      content: { ...path, ...(isRecord(body) ? body : { body }) },
      idempotencyKey: key && `${head.target} ${key}`,
    };
  }

  /** Returns a parameter of the route, `query.NAME`, or the part at a path. */
  select(name: string): Plain | undefined {
    const { head, body } = this.#request;
    if (this.#parameters.has(name)) return this.#parameters.get(name);
    if (!name.startsWith("query.")) return (this.#content ??= new Content(head, body)).select(name);
    return new URLSearchParams(/\?(.*)/.exec(head.target)?.[1]).get(name.slice("query.".length));
  }
}

/** Ledgers by cluster. The nodes of a group share one, which their common settings and each of their names lead to. */
const LEDGERS = new WeakMap<object, Map<StubConfig | string, Ledger>>();

export function openLedger(env: NodeEnv, config: StubConfig): Ledger {
  const cluster = requireMachine(env).names;
  const all = LEDGERS.get(cluster) ?? new Map<StubConfig | string, Ledger>();
  const ledger = all.get(config) ?? { counts: new Map(), answers: new Map(), effects: [] };
  LEDGERS.set(cluster, all.set(config, ledger).set(env.id, ledger));
  return ledger;
}

/** The requests that took effect at the group of this node. */
export function listEffects(env: NodeEnv, node: string): readonly Received[] {
  return LEDGERS.get(requireMachine(env).names)?.get(node)?.effects ?? [];
}
