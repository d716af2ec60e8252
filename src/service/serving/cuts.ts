// Which nodes could reach each other when, from the states of their links and processes.
import { defineView } from "../../lab/checkers/views/views.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import type { Span } from "../regular/tally.ts";

/** A time in which the nodes fell into several sets, with no path between them. */
export interface Sides extends Span {
  /** For each node: the first node of its set. */
  readonly sideOf: ReadonlyMap<string, string>;
}

/** The world from one moment to the next change. */
interface Period {
  readonly from: Micros;
  /** The links that are cut, as `n1 n2`, and the names of the nodes that do not run. */
  readonly broken: ReadonlySet<string>;
}

const LINK = "link>";

export class CutLog implements TraceListener {
  readonly triggers: readonly string[] = ["state:process", `state:${LINK}*`];
  /** The moments at which a node stopped running or a link was cut. */
  readonly breaks: Micros[] = [];
  readonly #nodes: readonly string[];
  readonly #periods: Period[] = [{ from: 0, broken: new Set() }];

  /** @param nodes  Without the clients, which pass nothing on. */
  constructor(nodes: readonly string[]) {
    this.#nodes = nodes;
  }

  on(record: TraceRecord): void {
    if (record.kind !== "state") return;
    const { node, key, value, time, origin } = record;
    const isLink = key.startsWith(LINK);
    if (origin !== "world" || (!isLink && key !== "process") || !this.#nodes.includes(node)) return;
    const name = isLink ? `${node} ${key.slice(LINK.length)}` : node;
    const isBroken = value === "cut" || value === "down" || value === "paused";
    const last = this.#periods.at(-1) as Period;
    if (last.broken.has(name) === isBroken) return;
    // One fault cuts many links at the same time.
    if (last.from < time) this.#periods.push({ from: time, broken: new Set(last.broken) });
    const broken = this.#periods.at(-1)?.broken as Set<string>;
    if (isBroken && this.breaks.at(-1) !== time) this.breaks.push(time);
    if (isBroken) broken.add(name);
    else broken.delete(name);
  }

  /** A link joins two nodes only if it is up in both directions, since a request needs its answer. */
  listSides(now: Micros): Sides[] {
    const all: Sides[] = [];
    for (const { from, to, broken } of this.#listPeriods(now)) {
      const sideOf = new Map<string, string>();
      for (const first of this.#nodes.filter((node) => !sideOf.has(node))) {
        const side = new Set(sideOf.has(first) ? [] : [first]);
        for (const node of side) for (const other of this.#nodes) if (isLinked(broken, node, other)) side.add(other);
        for (const node of side) sideOf.set(node, first);
      }
      const last = all.at(-1);
      const goesOn = last?.to === from && this.#nodes.every((node) => last.sideOf.get(node) === sideOf.get(node));
      if (goesOn) all[all.length - 1] = { ...last, to };
      else if (new Set(sideOf.values()).size > 1) all.push({ from, to, sideOf });
    }
    return all;
  }

  /** The longest part of a span throughout which some majority of these nodes was running, and had all its links. */
  measureMajority(nodes: readonly string[], span: Span): Micros {
    let longest = 0;
    let since: Micros | undefined;
    for (const { from, to, broken } of this.#listPeriods(span.to).filter((period) => period.to > span.from)) {
      since = hasMajority(nodes, broken) ? (since ?? Math.max(from, span.from)) : undefined;
      longest = Math.max(longest, to - (since ?? to));
    }
    return longest;
  }

  #listPeriods(now: Micros): (Period & Span)[] {
    const begun = this.#periods.filter(({ from }) => from < now);
    return begun.map((period, i) => ({ ...period, to: begun[i + 1]?.from ?? now }));
  }
}

export const cutLog = defineView(
  ({ run }) => new CutLog(run.nodes.flatMap(({ id, role }) => (role === "node" ? id : []))),
);

function isLinked(broken: ReadonlySet<string>, a: string, b: string): boolean {
  return !broken.has(`${a} ${b}`) && !broken.has(`${b} ${a}`);
}

function hasMajority(nodes: readonly string[], broken: ReadonlySet<string>): boolean {
  const running = nodes.filter((node) => !broken.has(node));
  return running.some((first) => {
    const group = [first];
    for (const node of running) if (node !== first && group.every((id) => isLinked(broken, id, node))) group.push(node);
    return 2 * group.length > nodes.length;
  });
}
