import { describe, expect, it } from "vitest";
import { CutLog } from "../../../src/service/serving/cuts.ts";
import { listServingOutages } from "../../../src/service/serving/outages.ts";
import { listOverlaps } from "../../../src/service/serving/overlaps.ts";
import type { Answer } from "../../../src/model/answers.ts";

const SECOND = 1_000_000;

/** One letter for each second: `+` is served at once, `-` is refused, `x` gets a conflict, and a blank is no request. */
function ask(node: string, letters: string, more: Partial<Answer> = {}): Answer[] {
  return letters.split("").flatMap((letter, second) => {
    const outcome = { isServed: letter === "+", isAcknowledged: letter === "+", text: letter };
    const times = { begunAt: second * SECOND, time: second * SECOND };
    const answer = {
      step: "write",
      isWrite: true,
      isProbe: false,
      record: -1,
      asked: node,
      server: node,
      called: [],
      consulted: [],
      ...times,
      ...outcome,
    };
    return letter === " " ? [] : { ...answer, ...more };
  });
}

const inSeconds = (spans: readonly { from: number; to: number }[]) =>
  spans.map(({ from, to }) => `${from / SECOND}-${to / SECOND}`);

function listOutages(answers: Answer[][], { faultAt = 2, standIns = [] as Answer[], errors = [] as string[] } = {}) {
  const from = faultAt * SECOND;
  return inSeconds(listServingOutages(answers.flat(), { usual: { write: { latency: 0, errors } }, from, standIns }));
}

describe("outages", () => {
  it("last from the leader's first refusal to its successor's first answer", () => {
    expect(listOutages([ask("n1", "+++-----"), ask("n2", "------++")])).toEqual(["3-6"]);
  });

  it("do not include the refusals of a standby", () => {
    expect(listOutages([ask("n1", "++++++++"), ask("n2", "--------")])).toEqual([]);
  });

  it("do not include a standby that has lost its leader", () => {
    expect(listOutages([ask("n1", "++++++++"), ask("n2", "+++---++")])).toEqual([]);
  });

  it("are open if nobody serves again", () => {
    const [outage] = listServingOutages(ask("n1", "+++---"), { usual: {}, from: 0, standIns: [] });
    expect(outage).toEqual({ from: 3 * SECOND, to: 5 * SECOND, isOpen: true });
  });

  it("include the wait for a node that hangs", () => {
    const late = ask("n1", "   +", { time: 7 * SECOND });
    expect(listOutages([ask("n1", "+++"), late])).toEqual(["3-7"]);
  });

  it("include the wait in a queue that answers its last request first", () => {
    const queued = [ask("n1", "   +", { time: 7 * SECOND }), ask("n1", "      +", { time: 7 * SECOND - 1 })];
    expect(listOutages([ask("n1", "+++"), ...queued])).toEqual(["3-7"]);
  });

  it("ignore an error that is usual without faults", () => {
    expect(listOutages([ask("n1", "+x+x++xx+")], { faultAt: 5, errors: ["x"] })).toEqual([]);
    expect(listOutages([ask("n1", "+--+++--+")], { faultAt: 5, errors: ["x"] })).toEqual(["6-8"]);
  });

  it("of rare reads end when a probe shows the new leader, unless reads fail there too", () => {
    const standIns = [ask("n1", "+++-------"), ask("n2", "-----+++++")].flat();
    expect(listOutages([ask("n1", "+  -  -"), ask("n2", "         +")], { standIns })).toEqual(["3-5"]);
    expect(listOutages([ask("n1", "+  -  -"), ask("n2", "      -  +")], { standIns })).toEqual(["3-7"]);
  });
});

function createCuts(changes: [second: number, from: string, to: string, value: string][]): CutLog {
  const cuts = new CutLog(["n1", "n2", "n3"]);
  for (const [second, node, to, value] of changes)
    cuts.on({
      kind: "state",
      node,
      key: to === "" ? "process" : `link>${to}`,
      value,
      time: second * SECOND,
      origin: "world",
    } as never);
  return cuts;
}

const MUTE: Parameters<typeof createCuts>[0] = [
  [2, "n1", "n2", "cut"],
  [2, "n1", "n3", "cut"],
];

describe("overlaps", () => {
  const sides = createCuts(MUTE).listSides(20 * SECOND);
  const list = (
    answers: Answer[][],
    options: Omit<Parameters<typeof listOverlaps>[1], "breaks"> = { sides },
    breaks: number[] = [],
  ) => inSeconds(listOverlaps(answers.flat(), { ...options, breaks: breaks.map((second) => second * SECOND) }));
  const alone = { sides: [], isOwn: () => true };

  it("need acknowledgements on both sides of a cut where standbys forward", () => {
    expect(list([ask("n1", "++++++++--"), ask("n2", "++---+++++")])).toEqual(["5-7"]);
    expect(list([ask("n1", "++--------"), ask("n2", "++---+++++"), ask("n3", "++---+++++")])).toEqual([]);
  });

  it("do not count an answer that came from the other side, after a redirect", () => {
    expect(list([ask("n1", "++++++++++", { server: "n2" }), ask("n2", "++++++++++")])).toEqual([]);
  });

  it("end with the write of the leader whose claim is stale", () => {
    const findStale = (answers: Answer[][], breaks: number[]) =>
      listOverlaps(answers.flat(), { ...alone, breaks: breaks.map((second) => second * SECOND), firstLeader: "n1" })[0]!
        .writes[1].node;
    const afterPause = [ask("n1", "      ++++"), ask("n2", "  ++++++++")];
    expect(findStale(afterPause, [0])).toBe("n1");
    // A second fault has deposed n2, and n1 was elected again.
    expect(findStale(afterPause, [0, 4])).toBe("n2");
    expect(findStale([ask("n1", "++++++++++"), ask("n2", "     +++++")], [0])).toBe("n1");
  });

  it("need no cut where one node acknowledges all writes without faults", () => {
    const answers = [ask("n1", "++++++++--"), ask("n2", "-----+++++")];
    expect(list(answers, { sides: [], isOwn: () => true })).toEqual(["5-7"]);
    expect(list(answers, { sides: [] })).toEqual([]);
  });

  it("leave out the writes that a standby has forwarded", () => {
    const isOwn = ({ consulted }: Answer) => consulted.length === 0;
    const forwarded = ask("n2", "+++++", { consulted: ["n1"] });
    expect(list([ask("n1", "++++++++"), forwarded], { sides: [], isOwn })).toEqual([]);
    expect(list([ask("n1", "++++++++"), forwarded, ask("n2", "     +++++")], { sides: [], isOwn })).toEqual(["5-7"]);
  });

  it("do not take a leader that nobody asked for one that went on", () => {
    expect(list([ask("n1", "+++     ++"), ask("n2", "---++++---")], { sides: [], isOwn: () => true })).toEqual([]);
  });

  it("do not join two terms of office that pauses separate", () => {
    const answers = [ask("n1", "++    ++    "), ask("n2", "   ++    ++")];
    expect(list(answers, alone, [1.5, 4.5, 7.5])).toEqual([]);
  });

  it("include a single write of a former leader that wakes from a pause", () => {
    const answers = [ask("n1", "++    +-"), ask("n2", "   +++ +")];
    expect(list(answers, alone, [1.5])).toEqual(["3-6"]);
  });

  it("end a term of office at a redirect", () => {
    const redirected = ask("n1", "   +", { server: "n2" });
    expect(list([ask("n1", "++    ++"), redirected, ask("n2", "    +    ++")], alone)).toEqual([]);
  });
});

describe("cuts", () => {
  it("do not divide nodes that a bridge joins", () => {
    expect(createCuts(MUTE.slice(0, 1)).listSides(9 * SECOND)).toEqual([]);
  });

  it("leave a majority until one of its nodes goes down", () => {
    const cuts = createCuts([...MUTE, [6, "n2", "", "down"]]);
    expect(cuts.measureMajority(["n1", "n2", "n3"], { from: 3 * SECOND, to: 9 * SECOND })).toBe(3 * SECOND);
  });
});
