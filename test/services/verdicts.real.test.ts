// A sample of `npm run bench:verdicts`. It asserts the truth of the audit, and those verdicts that are right. It pins no wrong one.
import { spawnSync } from "node:child_process";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { faultline, testFolder } from "../e2e/run-cli.ts";
import { createService, plant } from "./generate.mjs";
import { Bench } from "./measure.mjs";
import { longCount } from "../long-count.ts";

const bench = new Bench(resolve("."));
afterAll(() => bench.close());

const LONG = { timeout: 1_800_000 };

/** The values are those of shape, coordination and effect, and then any surroundings. */
function createSample(values: string) {
  const [shape = "", coordination = "", effect = "", ...surroundings] = values.split(" ");
  return createService(effect, [shape, coordination, "second", "one", effect, "endless", ...surroundings], "ids");
}

/** Each misuse of our components that the rules report, with a service that it fits. */
const REPORTED = [
  { mistake: "ignores-lost-lock", values: "worker ours redis" },
  { mistake: "lock-leak", values: "worker ours redis" },
  { mistake: "leader-flag", values: "leader ours redis" },
  { mistake: "fallback-bypasses-breaker", values: "leader none http-breaker" },
];

const REPORTED_IN_RELEASE = [
  { mistake: "works-without-lock", values: "subscriber ours sql" },
  { mistake: "no-token-check", values: "leader ours-fenced redis" },
  { mistake: "highest-token-expires", values: "leader ours-fenced redis" },
  { mistake: "closes-election-on-error", values: "leader ours redis" },
  { mistake: "loop-ends-at-error", values: "worker ours sql" },
  { mistake: "breaker-per-call", values: "leader none http-breaker" },
  { mistake: "retries-inside-breaker", values: "leader none http-breaker" },
  { mistake: "retries-outside-breaker", values: "leader none http-breaker" },
];

/** With those above, they have each kind of harm and each store. */
const HARMFUL = [
  { mistake: "blind-renewal", values: "leader lease-row sql" },
  { mistake: "no-retries", values: "worker bullmq redis" },
];

async function expectHarm({ mistake, values }: { mistake: string; values: string }) {
  const planted = plant(createSample(values), mistake);
  const aimed = await bench.aim(planted);
  expect(aimed.wrong.harms).toContain(planted.mistake.harm);
  expect(aimed.correct.harms).toEqual([]);
  expect(aimed.calm?.harms).toEqual([]);
  expect(aimed.correct.failures).toEqual({});
  expect(aimed.correct.outcome).not.toBe("inconclusive");
  return aimed;
}

async function expectReport(sample: { mistake: string; values: string }) {
  expect((await expectHarm(sample)).outcome).toBe("fail");
}

describe("an aimed fault harms the mistake, and spares the correct form", () => {
  it.each(HARMFUL)("$mistake", LONG, async (sample) => {
    await expectHarm(sample);
  });
  it.each(REPORTED)("$mistake, which fails a rule", expectReport);
  it.each(REPORTED_IN_RELEASE)("$mistake, which fails a rule", LONG, expectReport);
});

it("counts a search that is refused as inconclusive, with the reason", () => {
  const { outcome, reason } = bench.explore({ service: createSample("leader ours-fenced redis") }, -1);
  expect(outcome).toBe("inconclusive");
  expect(reason).toContain("--runs");
});

describe.each(["worker ours-fenced sql", "leader ours-fenced redis"])("the correct service %s", (values) => {
  async function expectNoFailure(plans: number) {
    const runs = await bench.runPlans(createSample(values), plans);
    expect(runs).toHaveLength(plans);
    expect(runs.filter(({ outcome }) => outcome === "fail" || outcome === "inconclusive")).toEqual([]);
  }

  it("does not fail a random plan", () => expectNoFailure(1));
  const plans = longCount({ release: 4, full: 20 });
  it(`fails none of ${plans} random plans`, LONG, () => expectNoFailure(plans));
});

describe("the command", () => {
  const folder = testFolder();
  const run = (...args: string[]) => spawnSync(process.execPath, ["bench/verdicts.mjs", ...args], { encoding: "utf8" });

  it("writes a folder in which the mistake shows its harm", () => {
    const out = join(folder.path, "written");
    expect(run("--write", "03+lock-leak", "--out", out).status).toBe(0);
    const { stderr } = faultline(out, [
      "run",
      "mistake/aimed.yaml",
      "--logs",
      "--no-report",
      "--checks",
      "no-uncaught-exception",
    ]);
    expect(stderr).toContain('harm: ["stopped"]');
  });

  it.each([
    { args: ["--plans", "few"], message: '--plans must be a whole number; got "few".' },
    { args: ["--checkout", "docs"], message: "is no built checkout." },
  ])("refuses $args", ({ args, message }) => {
    expect(run(...args)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) as string });
  });
});
