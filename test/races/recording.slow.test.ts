// The flows of one recording in one search.
import { expect, it } from "vitest";
import { withStrict } from "../../src/runner/files/load-file.ts";
import { sweep } from "../../src/index.ts";
import { decideSweep, findRouteCoverage } from "../../src/search/sweep/verdict.ts";
import { shop, tryPairs, type Settings } from "./shop.ts";

function flow(
  name: string,
  steps: readonly unknown[],
  { recording, ...settings }: Settings & { recording?: object } = {},
) {
  const checks = [{ serializable: { recording: { name: "tests", ...recording } } }];
  return shop(steps, { ...settings, name, count: 1, checks });
}

const search = (...flows: ReturnType<typeof flow>[]) => sweep(flows, { seeds: "pairs-1", plans: "search" });
const stale = flow("stale", [{ request: "POST /sales", expect: 200 }], { recording: { writing: ["POST /sales"] } });

it("finds the race of one flow although another fails in sequence, and names that one", async () => {
  const { exitCode, headline } = decideSweep(await search(stale, flow("good", ["POST /likes"])));
  expect(headline).toMatch(/1 finding.*1 of 2 writing routes paired; stale could not be searched$/);
  expect(exitCode).toBe(1);
});

it("does not pass while a flow could not be searched", async () => {
  const { exitCode, doubts } = decideSweep(await search(stale, flow("good", ["POST /likes"], { env: { FIXED: "1" } })));
  expect(doubts).toMatchObject([{ scenario: 0, nextStep: expect.stringMatching(/step 1, POST \/sales.*409/) }]);
  expect(exitCode).toBe(3);
});

it("passes the pairs of a correct service without a warning, also if it is strict", async () => {
  const result = await search(withStrict(flow("good", ["POST /likes"], { env: { FIXED: "1" } }), true));
  expect(result.tallies[0]?.warnings).toBeUndefined();
  expect(decideSweep(result)).toMatchObject({ state: "passed", exitCode: 0 });
});

it("counts routes by the patterns of the recording", async () => {
  const recording = { writing: ["POST /:what"], patterns: { "POST /likes": "POST /:what" } };
  const result = await search(flow("good", ["POST /likes"], { recording, env: { FIXED: "1" } }));
  expect(findRouteCoverage(result)).toEqual({ paired: ["POST /:what"], unpaired: [], leftOut: [] });
});

it("reports a race once, although two flows open it at different calls", async () => {
  const enrol = (isTeacher: boolean) => [{ request: "POST /enrol", json: { isTeacher } }];
  const { failures, groups } = await search(flow("pupil", enrol(false)), flow("teacher", enrol(true)));
  expect(failures).toHaveLength(2);
  expect(groups.map(({ fingerprint }) => fingerprint)).toEqual([expect.stringMatching(/shop\.mjs:\d+ pupils$/)]);
});

it("shows the doubled item of a new document, and not its version key", async () => {
  const { comparison } = await (await tryPairs(flow("basket", ["POST /basket"]))).find();
  expect(comparison.rows.slice(1)).toMatchObject([
    { label: expect.stringMatching(/^item/), values: ["…pieces: 1}", "…pieces: 2}", "…pieces: 2}"] },
  ]);
});

it("sends a long flow within the lifetime of its token", async () => {
  const steps = ["POST /pass", ...Array.from({ length: 35 }, () => ({ request: "GET /pass", expect: 200 }))];
  const { list } = await tryPairs(flow("long", steps, { recording: { tokenLifetimeMs: 60_000 } }));
  expect(list.steps).toHaveLength(steps.length);
});

it("takes a value that only the second order draws for noise", async () => {
  const { reports } = await tryPairs(shop(["POST /release", "POST /name"]));
  expect(reports).toContainEqual(expect.objectContaining({ name: "POST /release with POST /name", verdict: "holds" }));
  expect(reports.filter(({ isFresh }) => isFresh)).toEqual([]);
});

it("needs no fresh runs for a route that refuses an invalid request without a call", async () => {
  const steps = [
    { request: "POST /enrol", json: { isTeacher: "maybe" }, expect: 400 },
    { request: "POST /enrol", json: {} },
  ];
  const { reports } = await tryPairs(flow("invalid", steps));
  expect(reports).toEqual([
    { name: "POST /enrol twice", rule: "serializable", tried: expect.any(Number), verdict: "violated" },
  ]);
});

it("sends a route without a gap twice at once, beside a route that has one", async () => {
  const result = await search(flow("both", ["POST /likes", "POST /notes"], { env: { FIXED: "1" } }));
  expect(findRouteCoverage(result)).toEqual({ paired: ["POST /likes", "POST /notes"], unpaired: [], leftOut: [] });
  expect(decideSweep(result).exitCode).toBe(0);
});

it("offers to drop a route by its pattern, which the next recording has too", async () => {
  const recording = { patterns: { "POST /redeem": "POST /redeem/:code" } };
  const steps = ["POST /codes", "POST /redeem"];
  const { reports } = await tryPairs(flow("warned", steps, { recording }));
  expect(reports.flatMap(({ silencer }) => silencer ?? [])).toContain(
    '{ serializable: { ignore: ["POST /redeem/:code"] } }',
  );

  const checks = [{ serializable: { ignore: ["POST /redeem/:code"], recording: { name: "tests", ...recording } } }];
  const silenced = await tryPairs(shop(steps, { count: 1, checks }));
  expect(silenced.reports.map(({ name }) => name)).toEqual(["POST /codes twice"]);
});

it("repeats a dated flow soon enough for its dates, and late enough to learn that a value is a time", async () => {
  const steps = [{ request: "POST /coupon", expect: 200 }];
  const { list, reports } = await tryPairs(flow("dated", steps, { date: "2030-01-01T00:00:00Z" }));
  expect(list.times).toEqual(["used-at"]);
  expect(reports).toMatchObject([{ name: "POST /coupon twice", verdict: "holds" }]);
});
