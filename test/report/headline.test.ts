import { describe, expect, it } from "vitest";
import { buildModel } from "../../src/report/model/build-model.ts";
import { createHeadline } from "../../src/report/model/headline.ts";
import type { SummaryRow } from "../../src/trace/result.ts";
import type { Verdict } from "../../src/trace/verdict.ts";
import { syntheticRun } from "./synthetic.ts";
import { TraceWriter } from "../../src/trace/trace-writer.ts";

const { result, trace } = syntheticRun();
const { names, writers, acknowledged } = buildModel(result, trace);
const facts = { names, writers, acknowledged, trace, firstFault: 10_000_000 };

/** The sentence for a run with these points, each as epoch, transactions and name. */
function ledeWith(...points: [number, string, string?][]): string {
  const writer = new TraceWriter({ keep: true });
  for (const [epoch, txids, name = "lost-found"] of points) writer.point(0, "n1", name, { epoch, txids });
  return createHeadline(result, { ...facts, trace: writer.trace ?? trace }).lede;
}

describe("the sentences under the headline", () => {
  it("say that nothing was lost when nothing was", () => {
    expect(ledeWith()).toContain("and no acknowledged write was lost.");
  });

  it("say how much never reached the cluster, and not that nothing was lost", () => {
    const lede = ledeWith([2, "1-17"]);
    expect(lede).toContain("before n3 began. 17 transactions never reached the cluster: listed, and kept.");
    expect(lede).not.toContain("no acknowledged write was lost");
    expect(ledeWith([2, "1"])).toContain("1 transaction never reached");
  });
});

describe("the sentence under the headline of a run of receipts", () => {
  const row = (name: string, value: string): SummaryRow => ({ name, value, isGood: true });
  const ledeOf = (...summary: readonly SummaryRow[]): string =>
    createHeadline({ ...result, summary }, { ...facts, writers: undefined }).lede;

  it("says that all of them arrived, and how", () => {
    const arrived = [
      row("receipts created", "10"),
      row("receipts synced", "10"),
      row("OFD received", "10 in 11 attempts"),
    ];
    expect(ledeOf(...arrived, row("duplicates", "0"))).toMatch(
      /^All 10 receipts reached the OFD, none twice\. \d+ rules made/,
    );
    expect(ledeOf(...arrived, row("duplicates", "1"))).toMatch(/^\d+ rules made/);
  });
});

describe("the sentence under the headline of two who write", () => {
  it("is about them, though another rule was broken before", () => {
    const broken = syntheticRun({ isFailing: true });
    const model = buildModel(broken.result, broken.trace);
    const verdict = broken.result.verdicts.find(({ violation }) => violation !== undefined);
    const before = verdict?.violation && {
      ...verdict.violation,
      time: 9_000_000,
      message: "Something else was wrong.",
    };
    const verdicts = [{ ...verdict, violation: before } as Verdict, ...broken.result.verdicts];
    const { headline, lede } = createHeadline(
      { ...broken.result, verdicts },
      { ...model, firstFault: 10_000_000, trace },
    );
    expect(headline).toBe(model.headline);
    expect(lede).toContain(verdict?.violation?.message ?? "a violation");
    expect(lede).not.toContain("Something else");
  });
});

describe("what was left behind", () => {
  it("is counted once, however many nodes name it", () => {
    const lede = ledeWith([2, "1460"], [2, "1460-1476"], [2, "1460-1476"], [3, "1476"], [2, "1-9", "divergence"]);
    expect(lede).toContain("18 transactions never reached");
  });
});
