import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { joinOutages, listLateStarts, listWorkOutages } from "../../../src/service/downtime/downtime.ts";
import { Candidates } from "../../../src/service/downtime/takeover.ts";
import { WorkLog } from "../../../src/service/downtime/work-log.ts";

const MS = 1_000;

/** A worker makes a call every 100 ms. `choose` names its server, and whether the call fails. */
function follow(turns: number, choose: (turn: number) => { server: string; fails?: boolean } | undefined) {
  const log = new WorkLog();
  let rhythm = log.readRhythm("rows");
  for (let turn = 0; turn < turns; turn++) {
    if (turn === 50) {
      rhythm = log.readRhythm("rows");
      log.onFault();
    }
    const call = choose(turn);
    if (call === undefined) continue;
    const attempt = { route: log.findRoute("rows", { caller: "w", server: call.server }), begunAt: turn * 100 * MS };
    log.begin(attempt, { connectsOnDemand: true });
    if (call.fails === true) log.fail(attempt, "503", attempt.begunAt + MS);
    else log.succeed(attempt, attempt.begunAt + MS);
  }
  const history = log.read(turns * 100 * MS, []).get("rows")!;
  const outages = joinOutages(listWorkOutages(history, { rhythm, firstAt: 0, rests: [] }), []);
  const seconds = outages.reduce((sum, { from, to }) => sum + to - from, 0) / 1e6;
  return { history, rhythm, outages, seconds };
}

describe("the log of regular work", () => {
  it("adds up short outages", () => {
    const { outages, seconds } = follow(300, (turn) => ({ server: "a", fails: turn >= 100 && turn % 10 < 3 }));
    expect(outages).toHaveLength(20);
    expect(seconds).toBeCloseTo(6, 1);
  });

  it("counts a shard in full, and names it", () => {
    const { outages, seconds } = follow(500, (turn) => {
      const server = turn % 2 === 0 ? "a" : "b";
      return server === "b" && turn > 101 && turn < 401 ? undefined : { server, fails: turn === 101 };
    });
    expect(Math.abs(seconds - 30)).toBeLessThan(0.2);
    expect(outages).toMatchObject([{ server: "b" }]);
  });

  it("ends an outage when another server has taken the work over", () => {
    const { seconds } = follow(500, (turn) => {
      const server = turn % 2 === 0 || turn > 101 ? "a" : "b";
      return { server, fails: turn === 101 };
    });
    expect(seconds).toBeLessThan(0.2);
  });

  it("counts nothing for an idle replica that got only the backlog of the start", () => {
    const measure = (isSecondDue: (second: number) => boolean): number => {
      const log = new WorkLog();
      let rhythm = log.readRhythm("rows");
      const succeed = (caller: string, time: number): void =>
        log.succeed({ route: log.findRoute("rows", { caller, server: "store" }), begunAt: time }, time);
      for (let second = 0; second < 100; second++) {
        if (second === 20) {
          rhythm = log.readRhythm("rows");
          log.onFault();
        }
        if (second === 40) log.endBlock({ since: 20_000 * MS, isBetween: ({ caller }) => caller === "w2" });
        succeed("w1", second * 1_000 * MS);
        if (isSecondDue(second) && (second < 20 || second >= 40)) succeed("w2", (second * 1_000 + 100) * MS);
      }
      const history = log.read(100_000 * MS, []).get("rows")!;
      const outages = joinOutages(listWorkOutages(history, { rhythm, firstAt: 0, rests: [] }), []);
      return outages.reduce((sum, { from, to }) => sum + to - from, 0) / 1e6;
    };
    expect(measure((second) => second < 3)).toBe(0);
    // A shard with a fifth of the work is down for the 20 s in which it does not run.
    expect(measure((second) => second % 4 === 0)).toBeCloseTo(20, 0);
  });

  it.for([
    ["store", 9],
    ["another node", 0],
  ] as const)("counts a late first success after a reset of the link to %s as %i s", ([reset, seconds]) => {
    const { rhythm } = follow(60, () => ({ server: "store" }));
    const log = new WorkLog();
    log.onFault();
    log.endBlock({ since: 1_000 * MS, isBetween: ({ server }) => server === reset });
    log.succeed({ route: log.findRoute("rows", { caller: "w", server: "store" }), begunAt: 9_999 * MS }, 10_000 * MS);
    const history = log.read(10_050 * MS, []).get("rows")!;
    const outages = listLateStarts(history, { rhythm, firstAt: 900 * MS, rests: [] });
    expect(outages.reduce((sum, { from, to }) => sum + to - from, 0) / 1e6).toBe(seconds);
  });

  it("keeps as little of a long run as of a short one", () => {
    const measureSize = (turns: number) => {
      const { history } = follow(turns, (turn) => ({
        server: turn % 2 ? "a" : "b",
        fails: turn % 2 === 1 && turn > 99,
      }));
      return JSON.stringify([[...history.routes], history.silences]).length;
    };
    expect(measureSize(20_000)).toBeLessThan(1.1 * measureSize(1_000));
  });
});

it("keeps the likeliest moment of a takeover among its candidates", async () => {
  const gaps = fc.array(fc.integer({ min: 0, max: 1_000 }), { minLength: 1, maxLength: 60 });
  await fc.assert(
    fc.property(gaps, fc.integer({ min: 1, max: 2_000 }), (all, costOfSuccess) => {
      const candidates = new Candidates();
      let time = 0;
      const points = all.map((gap, count) => [(time += gap), count] as const);
      for (const [at] of points) candidates.add(at);
      const findBest = (some: readonly (readonly [number, number])[]) =>
        Math.max(...some.map(([at, count]) => at - costOfSuccess * count));
      expect(findBest(candidates.read(time))).toBe(findBest(points));
    }),
  );
});
