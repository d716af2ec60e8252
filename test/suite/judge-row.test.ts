// What a change of a row comes to, from its timings through the file of accepted results.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { formatAccepted, parseAccepted } from "../../src/suite/accepted-file.ts";
import { countNeededTimings, judgeRow } from "../../src/suite/judge-row.ts";
import { REVISIONS } from "../../src/suite/revisions.ts";
import { updateCost } from "../../src/suite/row-cost.ts";
import type { Accepted, TimingOutcome } from "../../src/suite/suite.ts";
import { measureByWork } from "../../src/results/metrics.ts";
import { groupByCause } from "../../src/suite/causes.ts";
import { linkTimelines } from "../../src/suite/timelines.ts";
import { RowRun } from "../../src/suite/run-rows.ts";

const STALL = "work-resumes: w -> billing POST /usage";
const MARGINS = { own: {}, requestRate: 10 };
const ROW = { name: "billing is down", title: "billing is down", target: "billing", timings: 8 };

/** A timing with the seconds of downtime of each kind of work. */
function timing(down: Record<string, number>, more: object = {}): TimingOutcome {
  const parts = Object.entries(down).map(([work, seconds]) => [work, { value: seconds * 1e6, gap: 1e6 }] as const);
  const metrics = parts.length === 0 ? {} : { downtime: measureByWork("us", parts) };
  return { verdict: "passed", seed: "1", failures: [], judged: [], metrics, ...more };
}

const stalled = (known = [STALL]) =>
  timing(
    {},
    {
      verdict: "failed",
      failures: [{ rule: "work-resumes", id: STALL, known }],
      metrics: { downtime: measureByWork("us", [["POST /usage to billing", { value: 1_300e6, isOpen: true }]]) },
    },
  );
const usage = (seconds: number) => timing({ "POST /usage to billing": seconds });
const eight = (outcome: TimingOutcome, first: TimingOutcome[] = []) => [
  ...first,
  ...Array<TimingOutcome>(8 - first.length).fill(outcome),
];

function judge(outcomes: TimingOutcome[], accepted?: Accepted, { row = {}, context = {} } = {}) {
  return judgeRow({ ...ROW, ...row }, outcomes, {
    accepted,
    margins: MARGINS,
    isStrict: false,
    isUpdate: false,
    ...context,
  });
}

function accept(outcomes: TimingOutcome[], row = {}): Accepted {
  const cost = updateCost(undefined, judge(outcomes, undefined, { row }).cost!, { hasMoved: true, margins: MARGINS });
  return parseAccepted(formatAccepted(new Map([[ROW.name, cost]])), "a.accepted");
}

describe("the row of storms", () => {
  const row = { isStorm: true, length: 1e6, lengthMax: 5e6 };
  const failed = (known: string[]) => ({ ...stalled(known), metrics: {} });
  const judgeStorms = (outcomes: TimingOutcome[], accepted: Accepted) => judge(outcomes, accepted, { row });
  const once = accept(eight(timing({}), [failed([])]), row);

  it.each([
    ["in another storm", eight(timing({}), [timing({}), failed([STALL])])],
    ["in every storm", eight(failed([STALL]))],
    ["in no storm", eight(timing({}))],
  ])("is unchanged with a known failure %s", (_, outcomes) => {
    expect(judgeStorms(outcomes, once)).toMatchObject({ change: "same", exitCode: 0 });
  });

  it("passes with a failure that only another row has accepted", () => {
    const result = judgeStorms(eight(failed([STALL])), accept(eight(timing({})), row));
    expect(result).toMatchObject({ change: "same", exitCode: 0, known: [STALL] });
  });

  it("is worse with a failure that no row has accepted", () => {
    const result = judgeStorms(eight(timing({}), [failed([])]), accept(eight(timing({})), row));
    expect(result).toMatchObject({ change: "worse", exitCode: 1 });
  });

  it("stores in one line that it has none of the other rows' costs", () => {
    const accepted = new Map([...accept(eight(usage(3))), ["storms", once.get(ROW.name)!]]);
    const text = formatAccepted(accepted);
    expect(text).toContain("    unmeasured: all\n");
    expect(parseAccepted(text, "a.accepted").get("storms")).toMatchObject({ metrics: {}, fails: [STALL] });
  });
});

describe("kinds of work", () => {
  const accepted = accept(eight(timing({ "POST /usage to billing": 3, "GET /plans to billing": 0 })));

  it("lists a new job, and still compares the old work", () => {
    const withJob = (seconds: number) =>
      judge(
        eight(timing({ "POST /usage to billing": seconds, "GET /plans to billing": 0, "PUT /report to mail": 60 })),
        accepted,
      );
    expect(withJob(3)).toMatchObject({ exitCode: 0, notices: [expect.stringMatching(/^New work.*PUT \/report/)] });
    expect(withJob(9).differences).toEqual(["downtime 3 s → 9 s (+200%) for POST /usage to billing"]);
  });

  it("knows that work which the file does not list in a row has cost nothing there", () => {
    expect(formatAccepted(accepted).split("rows:")[1]).not.toContain("/plans");
    const row = judge(eight(timing({ "POST /usage to billing": 3, "GET /plans to billing": 2 })), accepted);
    expect(row.regressions).toMatchObject([{ metric: "downtime", work: "GET /plans to billing" }]);
  });

  it("gives a slower job no wider margin, and names both intervals", () => {
    const at = (seconds: number, gap: number) =>
      eight(
        timing(
          {},
          { metrics: { downtime: measureByWork("us", [["POST /a", { value: seconds * 1e6, gap: gap * 1e6 }]]) } },
        ),
      );
    const notices = ["POST /a comes every 120 s instead of every 2 s."];
    expect(judge(at(121, 120), accept(at(15, 2)))).toMatchObject({ change: "worse", notices });
    expect(judge(at(15, 120), accept(at(15, 2)))).toMatchObject({ change: "same", notices });
  });

  it("lets the time of a step move by one gap if a further step has slowed its round, and says so", () => {
    const step = (value: number, gap: number) => ({
      downtime: measureByWork("us", [["POST /a", { value: value * 1e6, gap: gap * 1e6 }]]),
      unserved: measureByWork("requests", [["POST /a", { value: 1 }]]),
    });
    const at = (seconds: number, gap: number) => eight(timing({}, { metrics: step(seconds, gap) }));
    expect(judge(at(6, 4), accept(at(2, 4))).change).toBe("worse");
    expect(judge(at(6, 5), accept(at(2, 4)))).toMatchObject({
      change: "same",
      notices: [expect.stringMatching(/^Each step/)],
    });
    expect(judge(at(9, 5), accept(at(2, 4))).change).toBe("worse");
  });

  it("does not take another call for a renamed one, because both are a POST", () => {
    const row = judge(eight(timing({ "POST /metrics to statsd": 9, "GET /plans to billing": 0 })), accepted);
    expect(row).toMatchObject({
      exitCode: 3,
      notices: [expect.stringMatching(/^New work/)],
      differences: ["POST /usage to billing is no longer measured"],
    });
  });

  it("follows a rename", () => {
    const row = judge(eight(timing({ "POST /v2/usage to billing": 9, "GET /plans to billing": 0 })), accepted);
    expect(row).toMatchObject({ change: "worse", notices: [expect.stringMatching(/taken to be the renamed/)] });
  });

  it("is inconclusive if accepted work is gone", () => {
    expect(judge(eight(usage(3)), accepted)).toMatchObject({
      exitCode: 3,
      differences: ["GET /plans to billing is no longer measured"],
    });
    expect(judge(eight(timing({})), accepted)).toMatchObject({ change: "incomparable", exitCode: 3 });
  });

  it("only names work that is gone if a later release runs the row in another way", () => {
    const older = new Map([...accepted].map(([name, row]) => [name, { ...row, revision: 2 }]));
    expect(judge(eight(usage(3)), older)).toMatchObject({
      exitCode: 0,
      notices: expect.arrayContaining(["GET /plans to billing is no longer measured."]),
    });
  });

  it("still compares a row whose workload has another step", () => {
    const before = accept(eight(usage(3)), { load: "http 2/s, 1 client, POST, retries 2" });
    expect(judge(eight(usage(9)), before, { row: { load: "http 2/s, 1 client, GET POST×2, retries 2" } }).change).toBe(
      "worse",
    );
    expect(judge(eight(usage(9)), before, { row: { load: "http 4/s, 1 client, POST, retries 2" } }).change).toBe(
      "incomparable",
    );
  });
});

it("counts a longer recovery, also where the downtime stays within its margin", () => {
  const cost = (seconds: number) => measureByWork("us", [["POST /a", { value: seconds * 1e6 }]]);
  const at = (downtime: number, recovery: number) =>
    eight(timing({}, { metrics: { downtime: cost(downtime), recovery: cost(recovery) } }));
  expect(judge(at(64, 4), accept(at(60, 0))).regressions).toMatchObject([{ metric: "recovery" }]);
});

it("reports rows with the same work and metric together, from the worst", () => {
  const accepted = accept(eight(timing({ "POST /a": 1, "POST /b": 1 })));
  const row = (name: string, a: number, b: number) => ({
    ...judge(eight(timing({ "POST /a": a, "POST /b": b })), accepted),
    name,
  });
  const rows = [row("mild", 9, 1), row("same", 1, 1), row("other", 1, 20), row("worst", 50, 1)];
  expect(groupByCause(rows).map((group) => group.map(({ name }) => name))).toEqual([["worst", "mild"], ["other"]]);
});

describe("the rule", () => {
  const seconds = (...values: number[]) => values.map((value, i) => ({ ...usage(value), seed: String(i + 1) }));
  const lock = (ttl: number) => seconds(ttl, 0, ttl, 0, ttl, 0, 0, 0);
  const accepted = accept(lock(30));
  const context = { accepted, margins: MARGINS, isStrict: false, isUpdate: false };
  const cheap = eight(usage(0));

  it("finds a doubled lock that only some timings hit, and shows the figure of the table", () => {
    const row = judge(lock(60), accepted);
    expect(row.differences).toEqual(["downtime 30 s → 60 s (+100%) for POST /usage to billing"]);
    expect(row.highest?.downtime?.value).toBe(60e6);
  });

  it("puts the limit at the highest accepted value plus the margin", () => {
    expect([31, 31.1].map((ttl) => judge(lock(ttl), accepted).change)).toEqual(["same", "worse"]);
  });

  it("finds an outage that now comes at every timing", () => {
    expect(judge(eight(usage(30)), accepted).differences).toEqual([
      "downtime 10 s → 30 s (+200%) at a typical timing for POST /usage to billing",
    ]);
  });

  it("warns of one timing above the limit, with its seed", () => {
    expect(judge(seconds(30, 0, 60, 0, 30, 0, 0, 0), accepted)).toMatchObject({
      exitCode: 0,
      warnings: [expect.stringMatching(/^Only 1 of 8 timings.*30 s → 60 s.*--seed 3$/)],
    });
  });

  it("finds an outage that no longer ends", () => {
    const open = [stalled(), ...eight(stalled())].slice(1);
    const known = accept(eight({ ...stalled([]), metrics: usage(1_250).metrics! }));
    expect(judge(open, known).differences).toEqual([expect.stringMatching(/→ without end for POST/)]);
  });

  it("lets a step fail for one more second, and no longer", () => {
    const at = (value: number) => eight(timing({}, { metrics: { unserved: { value, unit: "requests" } } }));
    expect([15, 16].map((value) => judge(at(value), accept(at(5))).change)).toEqual(["same", "worse"]);
  });

  it("never passes more under a stricter margin", async () => {
    const values = fc.array(fc.nat(6), { minLength: 8, maxLength: 8 });
    const lost = (counts: number[]) =>
      counts.map((value) => timing({}, { metrics: { lost: { value, unit: "count" } } }));
    await fc.assert(
      fc.property(values, values, fc.nat(6), fc.boolean(), (before, after, margin, isNew) => {
        const old = accept(lost(isNew ? before.map(() => 0) : before));
        const isRed = (own: object) => {
          const margins = { ...MARGINS, own, neverSeen: isNew ? ["lost"] : [] };
          return judge(lost(after), old, { context: { margins } }).change === "worse";
        };
        expect(isRed({ lost: margin }) || !isRed({ lost: margin + 1 })).toBe(true);
        expect(isRed({ lost: 0 }) || !isRed({})).toBe(true);
      }),
      { seed: 1, numRuns: 60 },
    );
    const margins = { ...MARGINS, own: { lost: 0 }, neverSeen: ["lost"] };
    const once = lost([0, 1, 0, 0, 0, 0, 0, 0]);
    expect(judge(once, accept(lost(Array<number>(8).fill(0))), { context: { margins } }).change).toBe("worse");
  });

  it("spends further timings only on costs that vary, and are accepted anew or close to their limit", () => {
    const update = { ...context, isUpdate: true };
    expect([lock(30), lock(60), eight(usage(60))].map((own) => countNeededTimings(ROW, own, context))).toEqual([
      8, 24, 8,
    ]);
    expect([lock(30), lock(15), cheap].map((own) => countNeededTimings(ROW, own, update))).toEqual([8, 24, 8]);
    expect(countNeededTimings(ROW, lock(30), { ...update, accepted: undefined })).toBe(24);
  });

  it("gets further timings if all the planned ones have met the expensive case that it was accepted with", () => {
    expect(countNeededTimings(ROW, eight(usage(30)), context)).toBe(24);
  });

  it("is not better if only its first timings are cheap, as they were when it was accepted", () => {
    const unchanged = [...cheap, ...lock(30), ...eight(usage(30))];
    const own = { ...context, accepted: accept(unchanged) };
    expect(countNeededTimings(ROW, cheap, own)).toBe(24);
    expect(judge(unchanged, own.accepted).change).toBe("same");
    expect(judge([...cheap, ...cheap, ...cheap], own.accepted).change).toBe("better");
  });

  it("shows the higher cost in a warning about one timing, although the typical cost has fallen", () => {
    const { warnings } = judge(eight(usage(2), [usage(9)]), accept(eight(usage(3.4))));
    expect(warnings).toEqual([expect.stringContaining("downtime 3.4 s → 9 s (+165%)")]);
  });

  it("is worse only if the further timings confirm it", () => {
    expect(judge([...lock(60), ...lock(60), ...cheap], accepted).change).toBe("worse");
    expect(judge([...lock(60), ...cheap, ...cheap], accepted).change).toBe("same");
  });

  it("warns of the failures of its further timings, with their seeds", () => {
    const failures = [{ rule: "no-uncaught-exception", id: "no-uncaught-exception: w", known: [] }];
    const crashes = ["9", "10", "11"].map((seed) => ({ ...usage(3), verdict: "failed" as const, failures, seed }));
    expect(judge([...lock(30), ...eight(usage(3), crashes)], accepted)).toMatchObject({
      exitCode: 0,
      warnings: [expect.stringMatching(/3 further timings: no-uncaught-exception: w\..*9, 10, 11$/)],
    });
  });
});

it("a further replica may add its share to the metric of a component, and no more", () => {
  const calls = (value: number) => eight(timing({}, { metrics: { "failed-calls": { value, unit: "count" } } }));
  const accepted = accept(calls(34), { nodes: { w: 2 } });
  const at = (value: number, w: number) => judge(calls(value), accepted, { row: { nodes: { w } } });
  expect(at(51, 2).change).toBe("worse");
  expect(at(51, 3)).toMatchObject({ change: "same", notices: ["The replicas of w changed from 2 to 3."] });
  expect(at(90, 3).differences).toEqual(["failed-calls 34 → 90 (+165%)"]);
});

it("a further replica may move the wait to another step, but may not double it", () => {
  const steps = (get: number, put: number) => {
    const parts = (values: number[]) => values.map((value, i) => [["GET /", "PUT /"][i]!, { value }] as const);
    const metrics = {
      unserved: measureByWork("requests", parts([0, 0])),
      wait: measureByWork("us", parts([get * 1e6, put * 1e6])),
    };
    return eight(timing({}, { metrics }));
  };
  const accepted = accept(steps(3, 10), { nodes: { w: 2 } });
  const at = (get: number, w: number) => judge(steps(get, 10), accepted, { row: { nodes: { w } } }).change;
  expect([at(10, 2), at(10, 3), at(20, 3)]).toEqual(["worse", "same", "worse"]);
});

describe("failures", () => {
  it("that only another row has accepted warn at one timing, and are worse at two", () => {
    const accepted = accept(eight(usage(3)));
    expect(judge(eight(usage(3), [stalled()]), accepted)).toMatchObject({
      exitCode: 0,
      warnings: [expect.stringContaining(STALL)],
    });
    expect(judge(eight(usage(3), [stalled(), stalled()]), accepted)).toMatchObject({ exitCode: 1, change: "worse" });
  });

  it("are worse once they have spread to half of the timings more", () => {
    const accepted = accept(eight(usage(3), [stalled([])]));
    const at = (count: number) => judge(eight(usage(3), Array<TimingOutcome>(count).fill(stalled())), accepted);
    expect(at(4).change).toBe("same");
    expect(at(5).differences).toEqual([`known failure at 5 of 8 timings, and at 1 of 8 before: ${STALL}`]);
  });

  it("never make a cost look lower", () => {
    const accepted = accept(eight(usage(0), [usage(60), usage(60), usage(60), usage(60)]));
    const row = judge(eight(usage(0), Array<TimingOutcome>(4).fill(stalled([]))), accepted);
    expect(row.differences).toEqual([`new failure: ${STALL}`]);
  });
});

it("a row shows the failing timing that has lost most", () => {
  const losing = (value: number) => ({ ...stalled([]), metrics: { lost: { value, unit: "count" as const } } });
  expect(judge(eight(losing(1), [losing(1), losing(10)])).worst).toMatchObject({ timing: 2 });
});

it.each([
  [{ margin: "downtime 1h" }, "The margins changed from the default to downtime 1h."],
  [{ checks: "all" }, "The checks changed from the default to all."],
  [{ timings: 2 }, "The timings changed from 8 to 2."],
  [{ faults: "reset at 1s" }, 'The faults changed from "none" to "reset at 1s".'],
])("says that %j is new", (row, notice) => {
  const outcomes = eight(usage(3)).slice(0, "timings" in row ? 2 : 8);
  expect(judge(outcomes, accept(eight(usage(3))), { row }).notices).toEqual([notice]);
});

it("a row without an accepted result is inconclusive if those are required", () => {
  const context = { requiresAccepted: true };
  expect(judge(eight(usage(3)), undefined, { context }).exitCode).toBe(3);
  expect(judge(eight(usage(3)), new Map(), { context }).exitCode).toBe(3);
  expect(judge(eight(usage(3)), accept(eight(usage(3))), { context }).exitCode).toBe(0);
});

describe("an upgrade", () => {
  const version1 = (name: string) =>
    parseAccepted(
      `version: 1\nrows:\n  ${name}:\n    fails: ["${STALL}"]\n    metrics: { downtime: [1s, 1s, 1s] }`,
      "a",
    );

  it("keeps the known failures of version 1, and passes a cost within its limit", () => {
    expect(judge(eight(usage(1), [stalled(), stalled()]), version1(ROW.name))).toMatchObject({
      exitCode: 0,
      known: [STALL],
    });
  });

  it("is not comparable above the limit of a row that runs differently now", () => {
    expect(judge(eight(usage(20)), version1(ROW.name))).toMatchObject({
      exitCode: 3,
      change: "incomparable",
      differences: [
        expect.stringMatching(/^downtime 1 s → 20 s/),
        expect.stringContaining("--base"),
        `no longer fails: ${STALL}`,
      ],
    });
  });

  it("lets the base decide such a row", () => {
    const onBase = (value: number) => ({ context: { onBase: judge(eight(usage(value))).cost } });
    expect(judge(eight(usage(20)), version1(ROW.name), onBase(3))).toMatchObject({ exitCode: 1, change: "worse" });
    expect(judge(eight(usage(20)), version1(ROW.name), onBase(20))).toMatchObject({ exitCode: 0, change: "same" });
  });

  it.each([
    [{ metrics: ["downtime"] }, 3],
    [{ rows: ["* is down"] }, 3],
    [{ metrics: ["wait"], rows: ["* is paused"] }, 1],
  ])("after the change %j, a grown downtime gives exit code %i", (change, exitCode) => {
    const older = new Map([[ROW.name, { ...accept(eight(usage(3))).get(ROW.name)!, revision: 0 }]]);
    const context = { revisions: [{ metrics: [], rows: [], incidents: [], ...change }] };
    expect(judge(eight(usage(9)), older, { context }).exitCode).toBe(exitCode);
    expect(judge(eight(usage(3)), older, { context })).toMatchObject({ exitCode: 0, change: "same" });
  });

  it("only warns of an incident that was added since", () => {
    const failing = eight(stalled([]));
    const revisions = [{ ...REVISIONS[0]!, incidents: ["* is down"] }];
    expect(judge(failing, version1("other")).exitCode).toBe(1);
    expect(judge(failing, version1("other"), { context: { revisions } })).toMatchObject({
      exitCode: 0,
      warnings: [expect.any(String)],
    });
    expect(judge(failing, accept(eight(usage(3))), { context: { revisions } }).exitCode).toBe(1);
  });

  it("fails a row that the older version had, whatever its name", () => {
    const revisions = [{ ...REVISIONS[0]!, incidents: ["* is down"] }];
    const failures = [{ rule: "no-uncaught-exception", id: "no-uncaught-exception: w", known: [] }];
    const crashed = eight(timing({}, { verdict: "failed", failures }));
    expect(judge(crashed, version1(ROW.name), { context: { revisions } }).exitCode).toBe(1);
  });
});

it("the file gives each row back its work, its zeros and its settings, whatever the other rows have", async () => {
  const work = fc.constantFrom("POST /a", "007", "a: b #c", "fails", "x".repeat(1_100), 'SELECT "a" FROM b to db');
  const row = fc.tuple(
    fc.dictionary(work, fc.nat(3), { minKeys: 1 }),
    fc.constantFrom({}, { margin: "lost 1" }, { checks: "all" }),
  );
  await fc.assert(
    fc.property(fc.array(row, { minLength: 1, maxLength: 4 }), (rows) => {
      const costs = rows.map(([down, settings]) => judge(eight(timing(down)), undefined, { row: settings }).cost!);
      const text = formatAccepted(new Map(costs.map((cost, i) => [`row ${i}`, cost])));
      const read = [...parseAccepted(text, "a").values()];
      expect(read).toEqual(costs.map((cost) => ({ ...cost, metrics: {} })));
      expect(formatAccepted(parseAccepted(text, "a"))).toBe(text);
    }),
    { numRuns: 30 },
  );
});

describe("--quick", () => {
  const accepted = accept(eight(usage(0), [usage(10)]));
  const FROM_TWO = Array.from({ length: 23 }, (_, i) => i + 2);

  it.each([
    ["stays within its range", [usage(0), usage(0), usage(10)], [1, 3]],
    ["leaves its range at once", [usage(30)], [1, ...FROM_TWO]],
    ["leaves its range at timing 3", [usage(0), usage(0), usage(30)], [1, 3, ...FROM_TWO]],
    ["has a known failure", [stalled()], [1, 2, 3, 4, 5, 6, 7, 8]],
    ["has a new failure", [stalled([])], [1]],
    ["has a new failure at timing 3", [usage(0), usage(0), stalled([])], [1, 3, 2, 3]],
  ])("chooses the timings of a row that %s", async (_, first, expected) => {
    const asked: number[] = [];
    const doJob = async (_type: string, job: { timing: number }) => {
      asked.push(job.timing);
      return { outcome: { ...(first[job.timing - 1] ?? usage(0)), seed: String(job.timing) } };
    };
    const row = new RowRun(ROW, { accepted, margins: MARGINS, isQuick: true, doJob } as never);
    while (!row.isDone) await row.runNext();
    expect(asked).toEqual(expected);
    expect(row.judge().worst).toMatchObject({ timing: first.length, seed: String(first.length) });
  });
});

describe("a failure before the last timing", () => {
  const context = (accepted?: Accepted, more = {}) => ({
    accepted,
    margins: MARGINS,
    isStrict: false,
    isUpdate: false,
    ...more,
  });
  const healthy = accept(eight(usage(3)));

  it("ends the row if no row has accepted it", () => {
    const outcomes = [usage(3), usage(3), stalled([])];
    expect(countNeededTimings(ROW, outcomes, context())).toBe(3);
    expect(countNeededTimings(ROW, outcomes, context(healthy))).toBe(3);
    expect(judge(outcomes, healthy)).toMatchObject({ failedAt: 3, change: "worse", exitCode: 1 });
  });

  it("leaves the row its list of failures", () => {
    expect(judge([usage(3), stalled([])], healthy)).toMatchObject({ ran: 2, failed: 1, cost: { fails: [STALL] } });
  });

  it("ends the row at an outage without an end", () => {
    expect(countNeededTimings(ROW, [stalled([])], context(healthy))).toBe(1);
  });

  it("does not end a row whose cost has grown too, so that the build says by how much", () => {
    const failed = { ...usage(20), verdict: "failed" as const, failures: stalled([]).failures };
    expect(countNeededTimings(ROW, [failed], context(healthy))).toBe(8);
    expect(judge(eight(usage(20), [failed]), healthy).differences).toEqual([
      `new failure: ${STALL}`,
      "downtime 3 s → 20 s (+567%) for POST /usage to billing",
    ]);
  });

  it("does not end the row under --update", () => {
    expect(countNeededTimings(ROW, [stalled([])], context(healthy, { isUpdate: true }))).toBe(8);
  });

  it("does not end the row if another row has accepted it, since its timings are counted", () => {
    const outcomes = [stalled(), stalled()];
    expect(judge(outcomes, healthy).exitCode).toBe(1);
    expect(countNeededTimings(ROW, outcomes, context(healthy))).toBe(8);
  });
});

it("gives one timeline to the first row with each failure", () => {
  const row = (name: string, ...ids: string[]) => {
    const failures = ids.map((id) => ({ rule: "work-resumes", id, known: [] }));
    return { ...judge([timing({}, { verdict: "failed", failures })]), name, report: `${name}.html` };
  };
  const linked = linkTimelines([row("a", "x"), row("b", "x", "y"), row("c", "y"), row("d", "x")]);
  expect(linked.map(({ report, sameFailureAs }) => report ?? sameFailureAs)).toEqual(["a.html", "b.html", "b", "a"]);
});
