import { findClusterName } from "../../../../topology/clusters.ts";
import type { Micros, StateRecord, TraceRecord } from "../../../../trace/record.ts";
import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { declaresComponent, type NodeFacts } from "../../../../lab/checkers/facts.ts";
import { MILD_ANSWER_DELAY } from "../../../../lab/checkers/views/disturbances.ts";
import { intOf, configEntry } from "../../../../lab/checkers/views/fields.ts";
import { type NodeWorld, NODES } from "../../../../lab/checkers/views/node-world.ts";

/** Modes of an OFD in which each registration is answered at once. */
const PROMPT: readonly string[] = ["success", "duplicate-delivery"];

/** Records that {@link OfdHealth} needs in addition to those of the view `NODES`. */
export const OFD_HEALTH_TRIGGERS: readonly string[] = ["state:ofd", "state:process", "state:link>*", "fault"];

/**
 * Health of OFDs: running, ready, and in a mode that answers. A checker creates its own instance, and passes it the
 * records of {@link OFD_HEALTH_TRIGGERS} before it reads it.
 */
export class OfdHealth {
  readonly ofds: readonly string[];
  readonly #nodes: NodeWorld;
  readonly #facts: ReadonlyMap<string, NodeFacts>;
  /** Delay of each OFD's answers in its current mode; `Infinity` for no correct answer. */
  readonly #delays = new Map<string, Micros>();

  constructor({ run, views }: Pick<CheckerContext, "run" | "views">) {
    this.#nodes = views.of(NODES);
    this.#facts = new Map(run.nodes.map((node) => [node.id, node]));
    this.ofds = run.nodes.filter((node) => declaresComponent(node, "ofd")).map(({ id }) => id);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state") return;
    if (record.origin === "program" && record.key === "ofd") this.#delays.set(record.node, delayOf(record));
    else if (record.origin === "world" && record.key === "process" && record.value === "down")
      this.#delays.delete(record.node);
  }

  /**
   * True if the OFD of a node is well, the node runs, no link between them is cut, and no fault disturbs bounds on
   * time.
   */
  isWellFor(node: string): boolean {
    const named = configEntry(this.#facts.get(node)?.config, "ofd");
    const used = typeof named === "string" ? [named] : this.ofds;
    const isCalm = this.#nodes.isCalm || this.#nodes.isCalmAt([...used, ...this.#listPartners(node)]);
    return isCalm && this.#nodes.isRunning(node) && used.every((ofd) => this.#isWell(ofd, node));
  }

  /** Delay of the slowest OFD that answers. */
  get delay(): Micros {
    return Math.max(0, ...[...this.#delays.values()].filter((delay) => delay <= MILD_ANSWER_DELAY));
  }

  /** The node itself, its cluster, the clients, and the Redis servers that it may use. */
  #listPartners(node: string): string[] {
    const own = this.#facts.get(node);
    const redis = configEntry(own?.config, "redis");
    const isPartner = (other: NodeFacts): boolean =>
      other.role === "client" ||
      (own !== undefined && findClusterName(other) === findClusterName(own)) ||
      declaresComponent(other, "receipts") ||
      (declaresComponent(other, "lock-server") && (redis ?? other.id) === other.id);
    return [...this.#facts.values()].filter(isPartner).map(({ id }) => id);
  }

  #isWell(ofd: string, node: string): boolean {
    const isAnswering = (this.#delays.get(ofd) ?? Infinity) <= MILD_ANSWER_DELAY;
    return isAnswering && this.#nodes.isRunning(ofd) && this.#nodes.isLinked(node, ofd);
  }
}

function delayOf({ value, fields }: StateRecord): Micros {
  if (PROMPT.includes(value)) return 0;
  return value === "slow" ? intOf(fields["byMs"]) * 1_000 : Infinity;
}
