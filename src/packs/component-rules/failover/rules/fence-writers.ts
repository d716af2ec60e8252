import type { Assumption, Exposure } from "../../../../lab/checkers/assumption.ts";
import type { CheckerFold } from "../../../../lab/checkers/checker.ts";
import { configEntry, intOf } from "../../../../lab/checkers/views/fields.ts";
import type { Micros, TraceRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import type { ClusterContext } from "../../group/rule.ts";
import { exposeGrant } from "../../lock/assumptions.ts";
import { LOCK_CLIENTS } from "../../lock/lock-clients.ts";
import { OpenFences, WAKING, type Opening, type StaleSpell } from "./open-fences.ts";
import { shortSeconds } from "../../../../text/words.ts";

/** An election of the program's own may keep its last answer until its next timer or message. */
export const ELECTION_IS_AWAKE: Assumption = {
  text: "With an election of your own, a leader has not just been paused when it passes its fence.",
  brokenBy: ["pause"],
  coveredBy: ["no-stale-token"],
};

/**
 * The part of `single-primary` about fences in a service. A fence may stay open on a paused node, so what counts is each
 * opening, each call of `pass()`, and a fence that a running detector leaves open.
 */
export class FenceWriters implements CheckerFold {
  readonly #context: ClusterContext;
  readonly #clients;
  readonly #openings = new Map<number, Opening>();
  readonly #open: OpenFences | undefined;
  #newest: Opening | undefined;
  #hasPasses = false;

  constructor(context: ClusterContext) {
    this.#context = context;
    this.#clients = context.views.of(LOCK_CLIENTS);
    // The times of a live run do not show whether a poll has happened.
    const isWatched = context.cluster.has("watch") && context.run.isLive !== true;
    this.#open = isWatched ? new OpenFences(context, (spell) => this.#reportOpenFence(spell)) : undefined;
  }

  on(record: TraceRecord): void {
    this.#judgeWriter(record);
    if (record.kind === "fault" || this.#context.cluster.number(record.node) >= 0) this.#open?.on(record, this.#newest);
  }

  #judgeWriter(record: TraceRecord): void {
    const isOpening = record.kind === "state" && record.key === "fence" && record.value === "open";
    const isPass = record.kind === "point" && record.name === "fence.pass";
    if ((!isOpening && !isPass) || this.#context.cluster.number(record.node) < 0) return;
    const own = { node: record.node, epoch: intOf(record.fields["epoch"]), record: record.id, time: record.time };
    if (own.epoch <= 0) return;
    this.#hasPasses ||= isPass;
    this.#context.judged();
    const first = this.#openings.get(own.epoch) ?? own;
    const newest = this.#newest !== undefined && this.#newest.epoch >= own.epoch ? this.#newest : own;
    this.#openings.set(own.epoch, first);
    this.#newest = newest;
    if (isOpening && first.node !== own.node) this.#reportSameEpoch(own, first);
    else if (newest.epoch > own.epoch && newest.node !== own.node)
      this.#reportOldEpoch(
        { own, newest, since: first.time },
        isPass ? "let a write through its fence" : "opened its fence",
      );
  }

  end(endTime: Micros): void {
    this.#open?.end(endTime);
    if (this.#openings.size > 0 && !this.#hasPasses)
      this.#context.unchecked("single writes, because no node called fence.pass() while its fence was open");
  }

  #reportSameEpoch(own: Opening, first: Opening): void {
    const locks = this.#describeLocks(first.node, own.node);
    const violation = {
      record: own.record,
      time: own.time,
      nodes: [first.node, own.node],
      message: `${own.node} opened its fence in epoch ${own.epoch} at ${formatSeconds(own.time)}, but ${first.node} had opened its own in the same epoch at ${formatSeconds(first.time)}${locks ?? ""}`,
      expected: `${locks === undefined ? "a new epoch for each leader" : "one lock for all nodes"}, or a name for each fence that protects another resource`,
      observed: `epoch ${own.epoch} on ${first.node} and ${own.node}`,
      related: [first.record],
    };
    this.#context.violated(violation, ...this.#expose(first.node, first.time));
  }

  #reportOldEpoch({ own, newest, since }: { own: Opening; newest: Opening; since: Micros }, did: string): void {
    const { node, epoch, time } = own;
    const violation = {
      record: own.record,
      time,
      nodes: [newest.node, node],
      message: `${node} ${did} in epoch ${epoch} at ${formatSeconds(time)}, but ${newest.node} may write in epoch ${newest.epoch} since ${formatSeconds(newest.time)}${this.#describeLocks(newest.node, node) ?? ""}`,
      expected: "one node that may write",
      observed: `${node} and ${newest.node} may both write`,
      related: [newest.record],
      facts: { epoch, otherEpoch: newest.epoch },
    };
    this.#context.violated(violation, ...this.#exposeOldLeader({ node, time }, { since, replacedAt: newest.time }));
  }

  #reportOpenFence({ own, successor, from, to, overdueAt: time }: StaleSpell): void {
    const both = `${own.node} and ${successor.node}`;
    const headline = `${both} both led with open fences for ${shortSeconds(to - from)}`;
    const violation = {
      record: successor.record,
      time,
      nodes: [successor.node, own.node],
      headline,
      message: `${headline}: ${own.node} would still have passed a write in epoch ${own.epoch} after ${successor.node} had opened its fence in epoch ${successor.epoch}${this.#describeLocks(successor.node, own.node) ?? ""}`,
      expected: "one node that may write",
      observed: `${both} may both write`,
      related: [own.record],
      facts: { epoch: own.epoch, otherEpoch: successor.epoch },
    };
    const times = { since: own.time, replacedAt: successor.time };
    this.#context.violated(violation, ...this.#exposeOldLeader({ node: own.node, time }, times));
  }

  /** @param times.since  The start of the old leadership. */
  #exposeOldLeader(
    { node, time }: Pick<Opening, "node" | "time">,
    { since, replacedAt }: { readonly since: Micros; readonly replacedAt: Micros },
  ): Exposure[] {
    const ttlMs = this.#findTtlMs(node);
    const isOwnElection = ttlMs === undefined && !this.#context.cluster.has("raft");
    const paused = isOwnElection ? [{ assumption: ELECTION_IS_AWAKE, nodes: [node], from: time - WAKING }] : [];
    const from = Math.min(replacedAt, ttlMs === undefined ? since : time - 1_000 * ttlMs);
    return [...paused, ...this.#expose(node, from)];
  }

  /** A further sentence, if different locks have elected the two nodes. */
  #describeLocks(one: string, other: string): string | undefined {
    const keys = [one, other].map((node) => this.#readSetting(node, "electionKey"));
    if (keys.includes(undefined)) return undefined;
    const [key, otherKey] = keys.map((text) => JSON.stringify(text));
    if (key !== otherKey) return `. ${one} was elected by the lock ${key}, and ${other} by the lock ${otherKey}`;
    const servers = this.#clients.findNamedServers(one);
    const otherServers = this.#clients.findNamedServers(other);
    if (servers.length === 0 || otherServers.length === 0 || servers.some((id) => otherServers.includes(id)))
      return undefined;
    return `. ${one} has the lock ${key} from ${servers.join(", ")}, and ${other} from ${otherServers.join(", ")}`;
  }

  #readSetting(node: string, key: string): unknown {
    return configEntry(this.#context.run.nodes.find(({ id }) => id === node)?.config, key);
  }

  /** Any election but Raft depends on a server, whose faults may end a leadership early. */
  #expose(holder: string, from: Micros): Exposure[] {
    if (this.#context.cluster.has("raft")) return [];
    return exposeGrant({ holder, servers: this.#clients.findPossibleServers(holder), from });
  }

  /** The length of the grant of a `LockElection`. */
  #findTtlMs(node: string): number | undefined {
    const ttlMs = this.#readSetting(node, "ttlMs");
    return typeof ttlMs === "number" ? ttlMs : undefined;
  }
}
