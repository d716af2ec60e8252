import { describe, expect, it } from "vitest";
import { buildModel } from "../../src/report/model/build-model.ts";
import { createHeadline } from "../../src/report/model/headline.ts";
import type { SummaryRow } from "../../src/results/result.ts";
import type { Verdict } from "../../src/results/verdict.ts";
import { syntheticRun } from "./synthetic.ts";

const { result, trace } = syntheticRun();
const { names, writers, acknowledged } = buildModel(result, trace);
const facts = { names, writers, acknowledged, trace, firstFault: 10_000_000 };

function ledeWithLosses(value: number): string {
  const metrics = { "no-writer": { value: 428_000, unit: "us" }, "lost-writes": { value, unit: "count" } } as const;
  return createHeadline({ ...result, metrics }, facts).lede;
}

it("names the metric whose limit was exceeded", () => {
  const expects = [{ text: "overlap is at most 0s", held: false, at: 1, reason: "It was 6 s.", exceeded: "overlap" }];
  const failed = { ...result, verdicts: [], outcome: "violated", exitCode: 1, expects } as const;
  expect(createHeadline(failed, facts)).toMatchObject({
    headline: "Above its limit: time with two leaders",
    lede: "It was 6 s.",
  });
});

describe("the sentences under the headline", () => {
  it("say that nothing was lost when nothing was", () => {
    expect(ledeWithLosses(0)).toContain("0.428 s before n3 began, and no acknowledged write was lost.");
  });

  it("lead with the writes that were lost, and do not say that nothing was", () => {
    const lede = ledeWithLosses(17);
    expect(lede).toMatch(/^17 acknowledged writes were lost\. The old leader/);
    expect(lede).not.toContain("no acknowledged write was lost");
    expect(ledeWithLosses(1)).toContain("1 acknowledged write was lost.");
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
      /^All 10 receipts reached the tax service \(OFD\), none twice\. \d+ rules made/,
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
      nodes: ["n1"],
      message: "Something else was wrong.",
    };
    const verdicts = [{ ...verdict, checker: "another", violation: before } as Verdict, ...broken.result.verdicts];
    const { headline, lede } = createHeadline(
      { ...broken.result, verdicts },
      { ...model, firstFault: 10_000_000, trace: broken.trace },
    );
    expect(headline).toBe(model.headline);
    expect(lede).toContain(verdict?.violation?.message ?? "a violation");
    expect(lede).not.toContain("Something else");
  });
});
