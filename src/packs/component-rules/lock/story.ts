import { textOf } from "../../../lab/checkers/views/fields.ts";
import type { Narrator } from "../../../lab/pack/pack.ts";
import type { StoryLog } from "../../../lab/pack/story-log.ts";
import type { PointRecord, StateRecord, TraceRecord } from "../../../trace/record.ts";
import type { RunResult } from "../../../results/result.ts";
import { isRelease } from "./reactions.ts";
import { formatToken } from "../../../text/tokens.ts";
import { formatSeconds } from "../../../text/units.ts";

/** The name of the lock on a page. */
export const LOCK = "Distributed lock";

/**
 * Reports when a node gets a lock that the last holder could not release, and when a guard refuses a stale token. Ordinary handovers are
 * too frequent for a story.
 */
export class LockStory implements Narrator {
  readonly triggers = [
    "state:lock>*",
    "point:lock.grant",
    "point:lock.apply",
    "point:lock.expire",
    "point:token.reject",
  ];
  readonly #log: StoryLog;
  /** The nodes of a cluster with a name of its own. Their locks are told apart from others with the same key. */
  readonly #clusters: ReadonlyMap<string, string | undefined>;
  /** The last node that held each lock, with the token of its grant. */
  readonly #holders = new Map<string, { readonly node: string; readonly key: string; readonly token: string }>();
  /** The node whose grant of each lock ran out, until another one holds the lock. */
  readonly #expired = new Map<string, string>();
  /** When the last holder stopped using each lock. Its server may keep the lock for longer. */
  readonly #givenUpAt = new Map<string, number>();
  /** Locks whose server records their grants. */
  readonly #recorded = new Set<string>();
  /** The holder of each lock, until it releases it. */
  readonly #unreleased = new Map<string, StateRecord>();
  #lastRefusal = "";

  constructor(log: StoryLog, nodes: RunResult["nodes"]) {
    this.#clusters = new Map(nodes.map(({ id, cluster }) => [id, cluster]));
    this.#log = log;
  }

  on(record: TraceRecord): void {
    if (record.kind === "state") this.#onState(record);
    if (record.kind !== "point") return;
    const key = textOf(record.fields["key"]);
    if (record.name === "token.reject") this.#onRefusal(record);
    else if (record.name !== "lock.expire") this.#recorded.add(key);
    else
      for (const [id, holder] of this.#holders)
        if (holder.key === key && holder.token === textOf(record.fields["token"])) this.#expired.set(id, holder.node);
  }

  #onState(record: StateRecord): void {
    const { node, fields } = record;
    const key = record.key.slice("lock>".length);
    const id = `${this.#clusters.get(node) ?? ""} ${key}`;
    const held = this.#unreleased.get(id);
    if (held !== undefined && isRelease(record, held)) this.#unreleased.delete(id);
    const holder = this.#holders.get(id);
    if (record.value !== "held") {
      if (holder?.node === node && !this.#givenUpAt.has(id)) this.#givenUpAt.set(id, record.time);
      return;
    }
    const givenUpAt = this.#givenUpAt.get(id);
    this.#givenUpAt.delete(id);
    const before = this.#recorded.has(key) ? this.#expired.get(id) : held?.node;
    this.#expired.delete(id);
    this.#unreleased.set(id, record);
    this.#holders.set(id, { node, key, token: textOf(fields["token"]) });
    if (before === undefined || before === node) return;
    const lock = this.#holders.size > 1 ? `lock "${key}"` : "lock";
    const idle = givenUpAt === undefined ? "" : ` It had been unused since ${formatSeconds(givenUpAt)}.`;
    const text = this.#recorded.has(key)
      ? `${before}'s ${lock} expires and changes hands: ${node} holds it.${idle}`
      : `${node} gets the lock "${key}", which ${before} has not released.`;
    this.#log.addFew(`lock ${key}`, record, text, { weight: 2, component: LOCK });
  }

  #onRefusal(record: PointRecord): void {
    const { node, fields } = record;
    const text = `${node} refuses a write with the stale fencing token ${formatToken(textOf(fields["fencing"]))}; it has seen ${formatToken(textOf(fields["highest"]))}.`;
    if (text !== this.#lastRefusal) this.#log.addFew(`${node} refuses`, record, text, { weight: 2 });
    this.#lastRefusal = text;
  }
}
