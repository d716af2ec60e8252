// How far a known failure excuses a row, from its timings through the file of accepted results.
import { describe, expect, it } from "vitest";
import type { IdentifiedFailure } from "../../src/examine/failure/failure-ids.ts";
import type { FaultClass } from "../../src/examine/failure/fault-needs.ts";
import { formatAccepted, parseAccepted } from "../../src/suite/accepted-file.ts";
import { judgeRow } from "../../src/suite/judge-row.ts";
import type { Accepted, PlannedRow, TimingOutcome } from "../../src/suite/suite.ts";

const LOSS = "data-survives-restart: a missing write in GET /kv";
const POWER = { name: "kv loses power", title: "", target: "kv", timings: 2 };
const KILL = { ...POWER, name: "kv is killed" };
const STORMS = { ...POWER, name: "storms", isStorm: true } as const;

function fail(cause: FaultClass, more: Partial<IdentifiedFailure> & { faults?: number } = {}): IdentifiedFailure {
  const { faults = 1, id = LOSS, ...rest } = more;
  const rule = id.split(":")[0]!;
  return { rule, id, identity: id, known: [LOSS], amount: 5, needs: { causes: [[cause]], faults }, ...rest };
}

/** The first timing has these failures, and the second passes. */
function judge(row: PlannedRow, failures: IdentifiedFailure[], accepted?: Accepted) {
  const passed: TimingOutcome = { verdict: "passed", seed: "2", failures: [], judged: [] };
  const first: TimingOutcome = failures.length === 0 ? passed : { ...passed, verdict: "failed", failures };
  const context = { accepted, margins: { own: {}, requestRate: 1 }, isStrict: false, isUpdate: accepted === undefined };
  return judgeRow(row, [first, passed], context);
}

function accept(cause: FaultClass, edit = (text: string) => text): Accepted {
  const costs = [POWER, KILL, STORMS].map(
    (row) => [row.name, judge(row, row === POWER ? [fail(cause, { known: [] })] : []).cost!] as const,
  );
  return parseAccepted(edit(formatAccepted(new Map(costs))), "kv.accepted");
}

describe("a known failure", () => {
  it.each([
    ["its own row", POWER, fail("power-loss"), 0],
    ["about its amount", POWER, fail("power-loss", { amount: 12 }), 0],
    ["a far larger amount", POWER, fail("power-loss", { amount: 13 }), 1],
    ["one timing of a row with a milder fault", KILL, fail("restart"), 1],
    ["a storm with its fault", STORMS, fail("power-loss"), 0],
    ["a storm with a harsher fault", STORMS, fail("wipe"), 0],
    ["a storm that needs only a milder fault", STORMS, fail("restart"), 1],
    ["a storm in which each of its faults does that damage", STORMS, fail("power-loss", { amount: 40, faults: 4 }), 0],
    ["a storm in which one fault does far more", STORMS, fail("power-loss", { amount: 40 }), 1],
  ])("in %s has the exit code that it deserves", (_, row, failure, exitCode) => {
    expect(judge(row, [failure], accept("power-loss")).exitCode).toBe(exitCode);
  });

  it("only warns at one timing of a row whose fault includes its own", () => {
    const { exitCode, warnings } = judge(KILL, [fail("restart")], accept("outage"));
    expect(exitCode).toBe(0);
    expect(warnings).toEqual([expect.stringContaining("only another row has accepted")]);
  });

  it("leaves the row to a new failure beside it", () => {
    const fresh = fail("power-loss", { id: "assertions-hold: it holds", known: [], headline: "It broke" });
    expect(judge(POWER, [fail("power-loss"), fresh], accept("power-loss"))).toMatchObject({
      exitCode: 1,
      reason: "It broke",
      worst: { focus: fresh.id },
    });
  });
});

describe("a failure that an older release has accepted", () => {
  const RULE = "data-survives-restart";
  const older = accept("power-loss", (text) =>
    text
      .replace(/revision: \d+/, "revision: 6")
      .replace(`"${LOSS}"`, RULE)
      .replace(/ +(under|amount): .*\n/g, ""),
  );
  const fitting = fail("power-loss", { known: [RULE], amount: 1_000 });

  it("stays known while its row shows only one identity", () => {
    expect(judge(POWER, [fitting], older)).toMatchObject({ change: "same", exitCode: 0 });
  });

  it.each([
    [
      "another one that fits",
      [fitting, fail("power-loss", { id: `${RULE}: a wrong count in GET /sum`, known: [RULE] })],
    ],
    ["one that it may have hidden", [fitting, fail("power-loss", { id: "recovers: a -> b GET /", known: [] })]],
  ])("is not comparable beside %s", (_, failures) => {
    const { change, exitCode, differences } = judge(POWER, failures, older);
    expect(change).toBe("incomparable");
    expect(exitCode).toBe(3);
    expect(differences.join()).toContain("--update");
  });

  it("does not keep a new crash from being worse", () => {
    const crash = fail("power-loss", { id: "no-uncaught-exception: kv throws Error", known: [] });
    expect(judge(POWER, [fitting, crash], older)).toMatchObject({ change: "worse", exitCode: 1 });
  });
});
