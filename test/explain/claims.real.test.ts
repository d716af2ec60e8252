// The claims of explanations against the truth of the eight clusters, under random faults. `CLAIM_RUNS` raises the runs of each.
import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { ClusterRun } from "../../src/explain/cluster/cluster-run.ts";
import { explainCluster } from "../../src/explain/cluster/explain-cluster.ts";
import { listInferredLeaders } from "../../src/explain/cluster/roles.ts";
import { checkHistory } from "../../src/history/check-history.ts";
import { RecordedOperations } from "../../src/lab/checkers/history/recorded-operations.ts";
import type { ScenarioInput } from "../../src/lab/scenario/model.ts";
import { createCatalog } from "../../src/catalog/catalog.ts";
import { checkScenario } from "../../src/lab/scenario/validate.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { isInference, type ClusterExplanation } from "../../src/results/cluster-explanation.ts";
import { IS_SUPPORTED } from "../hosts/threaded/installed.ts";
import { listMarks } from "./first-screen.ts";

const FOLDER = "./test/clusters";
const RUNS = Number(process.env["CLAIM_RUNS"] ?? 1);

/** The line by which each cluster announces a leader. Its group names the leader, if that is not the node that prints it. */
const ANNOUNCEMENTS: Readonly<Record<string, RegExp | undefined>> = {
  "counted-twice": undefined,
  "early-ack": /^leader of term/,
  "stale-backup": /^view \d+: primary (\w+)/,
  "unsynced-decision": undefined,
  "wall-clock-lease": /^leading with ballot/,
  "zombie-delete": undefined,
  ...(IS_SUPPORTED && { "lagging-successor": /^primary of view/, "partial-write": undefined }),
};

interface ExtraFault {
  readonly kind: string;
  readonly victim: number;
  readonly atMs: number;
  readonly forMs: number;
}

const extraFault = fc.record<ExtraFault>({
  kind: fc.constantFrom("kill", "crash", "pause", "partition"),
  victim: fc.nat(2),
  atMs: fc.integer({ min: 1_500, max: 2_900 }),
  forMs: fc.integer({ min: 50, max: 3_000 }),
});

/** The faults that show a cluster's bug make violations frequent. Random ones and a random seed vary how they come about. */
async function runWithFaults(name: string, seed: number, extras: readonly ExtraFault[]) {
  const text = readFileSync(`${FOLDER}/shown/${name}.yaml`, "utf8").replaceAll("../", `${FOLDER}/`);
  const written = parse(text) as { nodes: { name: string; count?: number }[]; faults: object[] };
  const members = written.nodes.flatMap(({ name: group, count }) =>
    count === undefined ? [group] : Array.from({ length: count }, (_, i) => `${group}${i + 1}`),
  );
  const added = extras.map(({ kind, victim, atMs, forMs }) => {
    const node = members[victim]!;
    const groups = [[node], members.filter((one) => one !== node)];
    return {
      kind,
      at: `${atMs}ms`,
      for: `${forMs}ms`,
      ...(kind === "partition" ? { shape: "split", groups } : { node }),
    };
  });
  const faults = [...written.faults, ...added].map((fault) => ({ ...fault, optional: true }));
  const scenario = { ...written, faults } as unknown as ScenarioInput;
  // A node cannot be stopped twice at once.
  fc.pre(!checkScenario(scenario, createCatalog()).problems.some(({ code }) => code === "SCENARIO_CONTRADICTION"));
  const { result, trace } = await runScenario(scenario, { seed: `${seed}`, keepTrace: true });
  expect(result.error).toBeUndefined();
  expect([...trace!].some((record) => record.kind === "complete" && record.outcome === "ok")).toBe(true);
  return new ClusterRun(result, trace!);
}

function expectTrueLeaders(run: ClusterRun, announcement: RegExp | undefined): number {
  const leaders = listInferredLeaders(run);
  if (announcement === undefined) expect(leaders).toEqual([]);
  const announced = run.members
    .flatMap((node) => run.printedBy(node))
    .sort((a, b) => a.id - b.id)
    .flatMap(({ id, node, fields }) => {
      const match = announcement?.exec(String(fields["text"]));
      return match ? [{ id, node: match[1] ?? node }] : [];
    });
  // The first view is not printed.
  if (run.members.includes("views")) announced.unshift({ id: -1, node: "kv1" });
  for (const [i, { node, from, to }] of leaders.entries()) {
    expect(announced.filter(({ id }) => id < from.record).map((one) => one.node)).toContain(node);
    const process = run.statesOf(node).filter(({ key, id }) => key === "process" && id <= to.record);
    expect(process.at(-1)).toMatchObject({ value: "up" });
    expect(process.at(-1)!.id).toBeLessThan(from.record);
    expect(to.record).toBeLessThan(leaders[i + 1]?.from.record ?? Infinity);
  }
  return leaders.length;
}

function expectWitnesses({ result, trace }: ClusterRun): number {
  const recorded = new RecordedOperations();
  for (const record of trace) recorded.on(record);
  const [model = ""] = recorded.models();
  const history = recorded.list(model);
  const anomalies = result.verdicts.flatMap(({ violation }) => violation?.anomaly ?? []);
  for (const { operations, headline, lost = [] } of anomalies) {
    // An anomaly cuts long lists, so a set's reads come from the history.
    const witness = operations.map((cited) =>
      model === "set" ? history.find(({ call }) => call === cited.call)! : cited,
    );
    const options = { model: model as "set", ...(model === "bank" && { total: 400 }) };
    expect(checkHistory(witness, options).verdict, headline).toBe("violated");
    const finals = history.filter(({ isFinal, outcome }) => isFinal === true && outcome === "ok");
    for (const { value, outcome } of history.filter(({ call }) => lost.includes(call))) {
      expect(outcome).toBe("ok");
      for (const read of finals) expect(read.value).not.toContain(value);
    }
  }
  return anomalies.length;
}

function expectTrueSteps(run: ClusterRun, explanation: ClusterExplanation): void {
  expect(listMarks(explanation, "conflict")).toEqual([]);
  expect(explanation.headline).not.toMatch(/seems|leader/);
  for (const step of explanation.steps) {
    for (const claim of [step, ...step.marks]) {
      expect(claim.evidence?.records.length, claim.text).toBeGreaterThan(0);
      expect(/\bseems\b/.test(claim.text), claim.text).toBe(isInference(claim));
    }
  }
  for (const { node, at, text } of listMarks(explanation, "event")) {
    const [, claimed, file] = /^loses ([\d,]+) bytes? of (\S+)$/.exec(text) ?? [];
    const lost = run
      .diskOf(node)
      .filter(
        ({ name, time, fields }) =>
          name === "disk.lost" && time === at.time && String(fields["path"]).endsWith(file ?? ""),
      );
    if (claimed !== undefined)
      expect(Number(claimed.replaceAll(",", ""))).toBe(
        lost.reduce((sum, { fields }) => sum + Number(fields["bytes"]), 0),
      );
  }
}

it.each(Object.entries(ANNOUNCEMENTS))(
  "claims only what is true of %s",
  async (name, announcement) => {
    const seen = { runs: 0, anomalies: 0, leaders: 0 };
    const holds = fc.property(
      fc.integer({ min: 1, max: 1_000 }),
      fc.array(extraFault, { minLength: 1, maxLength: 2 }),
      async (seed, extras) => {
        const run = await runWithFaults(name, seed, extras);
        seen.runs++;
        seen.leaders += expectTrueLeaders(run, announcement);
        seen.anomalies += expectWitnesses(run);
        const explanation = explainCluster(run);
        if (explanation !== undefined) expectTrueSteps(run, explanation);
        if (RUNS > 1 && explanation !== undefined)
          console.log([explanation.headline, ...explanation.steps.map(({ text }) => `  ${text}`)].join("\n"));
      },
    );
    await fc.assert(holds, { numRuns: RUNS, endOnFailure: true, seed: 1, plugins: [fc.unbiased()] });
    if (RUNS > 1) console.log(name, seen);
  },
  RUNS * 120_000,
);
