import type { Micros } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { list } from "../../../../sim/faults/words.ts";

/** Steps of a node's return, in their order in sentences. */
const STEPS = ["follows", "streams", "healthy"] as const;
type Step = (typeof STEPS)[number];

interface Return {
  /** The leader it follows, `""` while none. */
  leader: string;
  /** Steps that it has taken. */
  readonly taken: Set<Step>;
  /** Time from the end of the fault to a step; absent for one that was taken before. */
  readonly after: Partial<Record<Step, Micros>>;
}

/** Nodes that lost something during one fault, and how they came back after its end. */
export class Returns {
  readonly #nodes = new Map<string, Return>();
  readonly #handedOver = new Set<string>();
  #endedAt: Micros = -1;
  #isClosed = false;

  has(node: string): boolean {
    return this.#nodes.has(node);
  }

  /** The node must come back. After the end of the fault, what happens to it is another story. */
  lost(node: string): void {
    if (this.#endedAt < 0) this.found(node, { follows: "", isHealthy: false });
  }

  /** The node leads: it need not come back. */
  forget(node: string): void {
    if (this.#endedAt < 0) this.#nodes.delete(node);
  }

  /** The node has come back as the leader, and so follows nobody. */
  elected(node: string): void {
    if (this.awaits(node) && this.#nodes.get(node)?.leader === "") this.#nodes.delete(node);
  }

  end(time: Micros): void {
    this.#endedAt = time;
  }

  /** Another fault began: what comes back from now on is its story. */
  close(): void {
    if (this.#endedAt >= 0) this.#isClosed = true;
  }

  /** Another fault kept the node away for longer, so its further steps follow from the end of that one. */
  handOver(node: string): void {
    if (this.#endedAt >= 0) this.#handedOver.add(node);
  }

  /** True if the fault has ended, and the node has yet to come back from it. */
  awaits(node: string): boolean {
    return this.#endedAt >= 0 && !this.#isClosed && this.#nodes.has(node) && !this.#handedOver.has(node);
  }

  /** Adds a state that was already reached when the fault ended. */
  found(node: string, { follows, isHealthy }: { readonly follows: string; readonly isHealthy: boolean }): void {
    const taken = new Set<Step>();
    if (follows !== "") taken.add("follows");
    if (isHealthy) taken.add("healthy");
    this.#nodes.set(node, { leader: follows, taken, after: {} });
  }

  /** @param leader  Its new leader, with the step `follows`. */
  takes(step: Step, node: string, time: Micros, leader?: string): void {
    const one = this.#nodes.get(node);
    if (one === undefined || !this.awaits(node) || one.taken.has(step)) return;
    one.taken.add(step);
    one.after[step] = time - this.#endedAt;
    one.leader = leader ?? one.leader;
  }

  /** Nodes that never followed a leader again, although nothing else went wrong. */
  missing(): string[] {
    return [...this.#nodes].filter(([node, { leader }]) => leader === "" && this.awaits(node)).map(([node]) => node);
  }

  /** ` X follows Y after D and is healthy after D.` for a few nodes, a summary for many; `""` for none. */
  text(): string {
    const reported = [...this.#nodes].filter(([, { after }]) => Object.keys(after).length > 0);
    return reported.length > 2 ? sentence(reported) : reported.map((one) => sentence([one])).join("");
  }
}

/** Sentence about the return of one node, or of several together. */
function sentence(reported: readonly (readonly [string, Return])[]): string {
  const isOne = reported.length === 1;
  const leaders = [...new Set(reported.map(([, { leader }]) => leader).filter((leader) => leader !== ""))];
  const words: Readonly<Record<Step, string>> = {
    follows: `${isOne ? "follows" : "follow"} ${list(leaders)}`,
    streams: `${isOne ? "replicates" : "replicate"} again`,
    healthy: `${isOne ? "is" : "are"} healthy`,
  };
  const parts = STEPS.flatMap((step) => {
    const times = reported.flatMap(([, { after }]) => after[step] ?? []);
    if (times.length === 0) return [];
    const last = Math.max(...times);
    // Nothing takes `0.000 s`.
    const isAtOnce = isOne && step === "follows" && last < 500;
    return `${words[step]} ${isAtOnce ? "at once" : `${isOne ? "after" : "within"} ${formatSeconds(last)}`}`;
  });
  const nodes = list(reported.map(([node]) => node));
  // Of a service, only the state of its detector is known. Its own health check may still fail.
  const subject =
    leaders.length > 0 || parts[0]?.startsWith(words.healthy) !== true
      ? nodes
      : `The split-brain ${isOne ? "detector" : "detectors"} of ${nodes}`;
  return ` ${subject} ${list(parts)}.`;
}

/** Final lines about nodes that follow no leader. A node that is down and was not restarted cannot have tried. */
export function notBack(missing: readonly string[], isDown: (node: string) => boolean, elapsed: Micros): string[] {
  const down = missing.filter(isDown);
  const away = missing.filter((node) => !isDown(node));
  const verb = (nodes: readonly string[], one: string, more: string): string =>
    `${list(nodes)} ${nodes.length === 1 ? one : more}`;
  return [
    ...(away.length === 0 ? [] : [`${verb(away, "has", "have")} not rejoined in ${formatSeconds(elapsed)}.`]),
    ...(down.length === 0 ? [] : [`${verb(down, "is", "are")} still down: nothing has restarted the process.`]),
  ];
}
