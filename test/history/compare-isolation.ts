import seedrandom from "seedrandom";
import { ISOLATION_LEVELS, type Anomaly } from "../../src/history/anomaly.ts";
import type { Datum } from "../../src/history/client-operation.ts";
import { checkIsolation } from "../../src/history/isolation/isolation.ts";
import { isAllowed, randomHistory } from "./isolation-oracle.ts";

export interface Comparison {
  readonly disagreements: string[];
  /** Number of violated histories at each level, and of the anomalies of each kind. */
  readonly counts: Record<string, number>;
}

/** Compares verdicts with the oracle at every level. Each level that an anomaly rules out must fail in the oracle too. */
export function compareWithOracle(options: { histories: number; writes: "append" | "w"; seed: string }): Comparison {
  const random = seedrandom(options.seed);
  const comparison: Comparison = { disagreements: [], counts: {} };
  const count = (name: string): void => void (comparison.counts[name] = (comparison.counts[name] ?? 0) + 1);
  for (let index = 0; index < options.histories; index++) {
    const history = randomHistory(random, options.writes);
    const possible = ISOLATION_LEVELS.filter((level) => isAllowed(history, level));
    for (const level of ISOLATION_LEVELS) {
      const { verdict, anomalies, allowed = [], judged } = checkIsolation(history, { level });
      const found = [...anomalies, ...allowed];
      const problems = [
        (verdict === "violated") === possible.includes(level) && `the verdict is ${verdict}`,
        verdict === "inconclusive" && judged > 0 && "it is undecided",
        found.some(({ rulesOut = [] }) => rulesOut.some((one) => possible.includes(one))) && "it rules out too much",
        !found.every(hasTrueEdges) && "an edge does not match its steps",
      ].filter((problem) => problem !== false);
      if (problems.length > 0)
        comparison.disagreements.push(`${level}: ${problems.join(", ")}: ${JSON.stringify(history)}`);
      if (verdict === "violated") count(level);
      for (const { kind } of anomalies) count(kind);
    }
  }
  return comparison;
}

function hasTrueEdges({ cycle = [], operations }: Anomaly): boolean {
  return cycle.every(({ kind, from, to, fromStep, toStep, key }) => {
    const first = operations[from]!;
    const second = operations[to]!;
    if (kind === "process") return first.process === second.process && first.call < second.call;
    if (kind === "realtime") return first.outcome === "ok" && first.return! < second.call;
    const steps = [(first.value as Datum[][])[fromStep!]!, (second.value as Datum[][])[toStep!]!];
    return steps.every((step) => step[1] === key) && steps.map(([f]) => (f === "r" ? "r" : "w")).join("") === kind;
  });
}
