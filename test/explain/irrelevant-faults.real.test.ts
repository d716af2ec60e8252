// Five faults that have nothing to do with its bug are added to each cluster. No summary may present one of them as a cause.
// `SHOW_SUMMARIES=1` prints the summaries.
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { ClusterExplanation } from "../../src/results/cluster-explanation.ts";
import type { FinishedRun } from "../../src/lab/run/run-once.ts";
import type { ScenarioInput } from "../../src/lab/scenario/model.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { toLoadedScenario } from "../../src/examine/run-spec.ts";
import { judgeViolations } from "../../src/runner/failures/judges.ts";
import { shrinkFailure } from "../../src/search/shrink/finding.ts";
import { IS_SUPPORTED } from "../hosts/threaded/installed.ts";
import { explainWithTrials, listMarks } from "./first-screen.ts";
import { longCount } from "../long-count.ts";

const FOLDER = "./test/clusters";
const IN_GATE = "stale-backup";
const OTHERS = [
  "counted-twice",
  "early-ack",
  "unsynced-decision",
  "wall-clock-lease",
  "zombie-delete",
  ...(IS_SUPPORTED ? ["lagging-successor", "partial-write"] : []),
];
const ATTEMPTS_MAX = 48;

/** The delay and the wrong clock last through the violation. The others drop messages and end a process before the real faults. */
function listIrrelevant([first = "", second = "", third = ""]: readonly string[]): object[] {
  return [
    { kind: "kill", node: third, at: "20ms", for: "10ms" },
    { kind: "partition", shape: "links", links: [[first, second]], both: true, at: "50ms", for: "220ms" },
    { kind: "pause", node: first, at: "300ms", for: "20ms" },
    { kind: "skew", node: second, offset: "2ms", at: "350ms" },
    { kind: "delay", links: "all", by: "100us", at: "400ms" },
  ].map((fault) => ({ ...fault, id: `irrelevant-${fault.kind}`, optional: true }));
}

/** The added faults shift the timing and the counts of messages, so the first seed and choice of nodes counts with which the bug shows. */
async function findFailure(name: string) {
  const text = readFileSync(`${FOLDER}/shown/${name}.yaml`, "utf8").replaceAll("../", `${FOLDER}/`);
  const written = parse(text) as { nodes: { name: string; count?: number }[]; faults: object[] };
  const members = written.nodes.flatMap(({ name: group, count }) =>
    count === undefined ? [group] : Array.from({ length: count }, (_, i) => `${group}${i + 1}`),
  );
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const rotated = members.map((_, i) => members[(i + attempt) % members.length]!);
    const faults = [...listIrrelevant(rotated), ...written.faults];
    const loaded = toLoadedScenario({ ...written, faults } as unknown as ScenarioInput);
    const seed = String(attempt + 1);
    const run = (await runScenario(loaded, { seed, keepTrace: true })) as Required<FinishedRun>;
    if (run.result.outcome === "violated") return { loaded, seed, run };
  }
  throw new Error(`${name} does not fail with the added faults.`);
}

async function expectOnlyRealCauses(run: Required<FinishedRun>): Promise<ClusterExplanation> {
  const explanation = await explainWithTrials(run);
  const text = [...explanation.steps, ...explanation.context!].map((line) => line.text).join("\n");
  const causes = listMarks(explanation, "fault").map(({ kind, periods }) => {
    const isMarked = ({ kind: own, startedAt }: (typeof run.result.faults)[number]): boolean =>
      own === kind && startedAt === periods[0]?.from.time;
    return run.result.faults.find(isMarked)?.id;
  });
  if (process.env["SHOW_SUMMARIES"] !== undefined)
    console.log(`${run.result.scenarioName}: ${causes.join(", ")}\n${text}`);
  expect(causes.length, text).toBeGreaterThan(0);
  for (const id of causes) expect(id, text).toMatch(/^(?!irrelevant)/);
  return explanation;
}

async function expectAlsoAfterShrinking(name: string): Promise<void> {
  const { loaded, seed, run } = await findFailure(name);
  await expectOnlyRealCauses(run);
  const finding = await shrinkFailure(loaded, {
    seed,
    judge: judgeViolations,
    known: run,
    goal: "cause",
    // As `faultline shrink` does, which goes on where a storm's own limit has stopped.
    runs: 200,
  });
  await expectOnlyRealCauses(finding!.run);
}

describe("five irrelevant faults", () => {
  it(`are marked as not needed for ${IN_GATE}`, async () => {
    const { run } = await findFailure(IN_GATE);
    expect((await expectOnlyRealCauses(run)).omitted.unneeded).toBeGreaterThanOrEqual(4);
  });

  it.for([IN_GATE, ...OTHERS].slice(0, longCount({ release: 4, full: 8 })))(
    "are no cause for %s, with or without shrinking",
    { timeout: 600_000 },
    expectAlsoAfterShrinking,
  );
});
