import type { runScenario } from "../../src/index.ts";

export interface ScoredRun {
  readonly index: number;
  readonly family: string;
  readonly metrics: Readonly<Record<string, { truth: number; measured: number | undefined; isRight: boolean }>>;
}

export interface Share {
  readonly count: number;
  readonly of: number;
}

export function scoreRun(
  run: typeof runScenario,
  program: { set: string; index: number; isUneven?: boolean },
): Promise<ScoredRun>;

export function sumScores(runs: readonly ScoredRun[]): {
  readonly right: Readonly<Record<string, Share>>;
  readonly falseZeros: Share;
  readonly falseOutages: Share;
};
