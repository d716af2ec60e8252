import { describe, expect, it } from "vitest";
import { buildModel } from "../../src/report/model/build-model.ts";
import { RunEvents, type RunEvent } from "../../src/report/viewer/run-events.ts";
import { searchModel } from "./search-model.ts";
import { syntheticRun } from "./synthetic.ts";

const { result, trace } = syntheticRun({ isFailing: true, seconds: 20 });
const model = buildModel(result, trace);
const events = new RunEvents(model);
const all: readonly RunEvent[] = [
  ...Array.from(model.messages.sent, (_, row) => events.ofKey(row)),
  ...events.entries.map((_, place) => events.ofKey(~place)),
];
const recordsOf = (query: string): readonly number[] => searchModel(model, query).found.map(({ record }) => record);
const isVote = ({ kind, title }: RunEvent): boolean => kind === "message" && title === "raft.vote";
const isLeader = ({ kind, title }: RunEvent): boolean => kind === "state" && title.includes("leader");
const comesBefore = (a: RunEvent, b: RunEvent): boolean =>
  a.time < b.time || (a.time === b.time && a.record < b.record);

/** How many of one sort have another before or after them: every pair is looked at. */
function pairs(
  one: (found: RunEvent) => boolean,
  other: (found: RunEvent) => boolean,
  stands: (a: RunEvent, b: RunEvent) => boolean,
): number {
  const others = all.filter(other);
  return all.filter(one).filter((a) => others.some((b) => stands(a, b))).length;
}

describe("a search for what stands before or after something", () => {
  it.each([
    ["type:raft.vote preceded by kind:state candidate", isVote, "candidate", Infinity],
    ["type:raft.vote preceded by kind:state candidate within 5ms", isVote, "candidate", 5_000],
    ["kind:state leader preceded by type:raft.vote", isLeader, "vote", Infinity],
    ["kind:state leader preceded by type:raft.vote within 10ms", isLeader, "vote", 10_000],
  ] as const)("finds with %s what a look at every pair finds", (query, one, word, within) => {
    const other = (found: RunEvent): boolean =>
      word === "vote" ? isVote(found) : found.kind === "state" && found.title.includes(word);
    const wanted = pairs(one, other, (a, b) => comesBefore(b, a) && a.time - b.time <= within);
    const { count } = searchModel(model, query);
    expect(count).toBe(wanted);
    expect(searchModel(model, query.replace("preceded", "not preceded")).count).toBe(all.filter(one).length - wanted);
  });

  it("looks the other way with followed by", () => {
    const wanted = pairs(isVote, isLeader, (a, b) => comesBefore(a, b) && b.time - a.time <= 20_000);
    expect(wanted).toBeGreaterThan(0);
    const votes = searchModel(model, "type:raft.vote").count;
    expect(searchModel(model, "type:raft.vote followed by kind:state leader within 20ms").count).toBe(wanted);
    expect(searchModel(model, "type:raft.vote not followed by kind:state leader within 20ms").count).toBe(
      votes - wanted,
    );
  });

  it("names the moment that the other was, and how far away", () => {
    const { found, describeRelation } = searchModel(
      model,
      "kind:state n3 leader preceded by type:raft.vote-reply n4->n3",
    );
    const leader = found[0] as RunEvent;
    const reply = all.filter(({ title, who }) => title === "raft.vote-reply" && who === "n4 → n3").pop() as RunEvent;
    expect(describeRelation(leader)).toContain(`after e${String(reply.record)}`);
    expect(recordsOf("kind:state n3 leader preceded by type:raft.vote-reply n4->n3")).toEqual([leader.record]);
  });

  it("takes a record for one before or after itself never, and relations one after the other", () => {
    const states = searchModel(model, "kind:state").count;
    expect(searchModel(model, "kind:state preceded by kind:state").count).toBe(states - 1);
    expect(searchModel(model, "kind:state followed by kind:state").count).toBe(states - 1);
    // A vote behind a candidate that came after the cut.
    const chain = "type:raft.vote preceded by kind:state candidate preceded by kind:fault cut";
    expect(searchModel(model, chain).count).toBe(
      searchModel(model, "type:raft.vote preceded by kind:state candidate").count,
    );
    expect(searchModel(model, `${chain} within 1ms`).count).toBe(0);
  });

  it("narrows both sides by time", () => {
    const { found } = searchModel(model, "kind:state 10s..11s preceded by dropped 10s..10.3s within 300ms");
    expect(found.length).toBeGreaterThan(0);
    for (const { time } of found) expect(time > 10_000_000 && time <= 10_600_000).toBe(true);
  });
});

describe("a search that cannot be asked", () => {
  it.each([
    ["type:raft.vote preceded", 'Word 2, "preceded": "by" was expected after it, as in A preceded by B within 2s.'],
    [
      "type:raft.vote not followed for",
      'Word 3, "followed": "by" was expected after it, as in A not followed by B within 2s.',
    ],
    ["preceded by dropped", 'Word 1, "preceded": it stands between two searches, as in type:vote preceded by dropped.'],
    [
      "dropped not preceded by",
      'Word 3, "preceded": what comes before was expected behind "by", as in preceded by kind:state leader.',
    ],
    [
      "n1 preceded by n2 within soon",
      'Word 6, "soon": a time above zero with its unit was expected here: within 2s, within 500ms.',
    ],
    [
      "n1 preceded by n2 within",
      'Word 5, "within": a time above zero with its unit was expected after it: within 2s, within 500ms.',
    ],
    ["n1 within 2s", 'Word 2, "within": it belongs to a relation, as in A preceded by B within 2s.'],
    [
      "n1 preceded by n2 within 2s dropped",
      'Word 7, "dropped": nothing but a relation may follow within 2s; put the word before within.',
    ],
    ["14s..9s", 'Word 1, "14s..9s": it ends before it begins; the earlier time was expected first, as in 9s..14s.'],
    [
      "kind:stat",
      'Word 1, "kind:stat": one of message, state, variable, call, fault, log, point, code and violation was expected after kind:.',
    ],
    [
      "dropped node:n9",
      'Word 2, "node:n9": "n9" is the name of no node and no client; one of them was expected: n1, n2, n3, n4, n5, c1, c2, c3.',
    ],
    ["2000x..", 'Word 1, "2000x..": a range of time was expected, as in 9s..14s, 500ms.. or ..2m.'],
    [
      "type:vote-r",
      'Word 1, "type:vote-r": no message has this type; one of these was expected: raft.pre-vote-reply, raft.vote-reply.',
    ],
    ["n1->", 'Word 1, "n1->": a link has a name at both ends, as in n1->n3.'],
    [
      "n1 preceded by n1->n7",
      'Word 4, "n1->n7": "n7" is the name of no node and no client; one of them was expected: n1, n2, n3, n4, n5, c1, c2, c3.',
    ],
  ])("says of %s which word is wrong and what was expected", (query, problem) => {
    const found = searchModel(model, query);
    expect(found.problem).toBe(problem);
    expect(found.count).toBe(0);
  });

  it("is none with a word that only looks like one", () => {
    for (const query of ["within", "by", "pre-vote", "not", "n1-n3", "role:", "-n1->n3"])
      expect(searchModel(model, query).problem).toBe("");
    expect(searchModel(model, "pre-vote").count).toBe(searchModel(model, "type:pre-vote*").count);
    expect(searchModel(model, "pre-vote").count).toBeGreaterThan(0);
    expect(searchModel(model, "n1-n3").count).toBe(searchModel(model, "n1->n3").count);
  });
});

describe("a word for what records say", () => {
  it("finds it in states and calls, whatever its name", () => {
    const ofTerm = all.filter(({ kind, title }) => kind === "state" && title.includes("term 2"));
    expect(searchModel(model, "term:2 kind:state").count).toBe(ofTerm.length);
    expect(searchModel(model, "term:2").note).toBe("");
    expect(searchModel(model, "key:x").count).toBeGreaterThan(0);
  });

  it("names the values that a field does have when nothing matches", () => {
    expect(searchModel(model, "term:9").note).toBe("The values of term are 1 and 2.");
    expect(searchModel(model, "n1 preceded by token:7").note).toBe("No event has a field named token.");
    expect(searchModel(model, "dropped").note).toBe("");
  });
});
