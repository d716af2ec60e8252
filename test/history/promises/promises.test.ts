// Audits that are written by hand, one for each trap of judging plain requests.
import { describe, expect, it } from "vitest";
import type { Audit, Exchange } from "../../../src/history/promises/audit.ts";
import { PROMISES } from "../../../src/history/promises/names.ts";
import { listBreaches } from "../../../src/history/promises/breaches.ts";
import { learn as learnWith } from "../../../src/history/promises/learn.ts";
import { prepareAudit } from "../../../src/history/promises/pages.ts";
import { nameSteps } from "../../../src/service/promises/promise-rules.ts";

const members = ["n1", "n2"];
const steps = [
  { name: "PUT /kv/{key}", isWrite: true, scope: "round", hasKey: true, hasId: false, members },
  { name: "GET /kv/{key}", isWrite: false, scope: "key", hasKey: true, hasId: false, members },
] as const;

const learn = (controls: Parameters<typeof learnWith>[0], usesFiles = false) =>
  learnWith(controls, { usesFiles, forgetful: [], hasStore: true });

type Part = Partial<Exchange>;

const put = (key: string, mark: string, more: Part = {}): Part => ({
  step: 0,
  key,
  round: Number(mark),
  marks: [mark],
  leaves: { "json.ok": true },
  ...more,
});
const get = (key: string, mark: string | undefined, more: Part = {}): Part => ({
  step: 1,
  key,
  ...(mark === undefined ? { status: 404 } : { marks: [mark], leaves: { "json.value": mark } }),
  ...more,
});
/** The final reads, one for each member. */
const ends = (key: string, ...marks: (string | undefined)[]): Part[] =>
  members.map((node, i) => get(key, marks[marks.length > 1 ? i : 0], { node, phase: "final" }));

/** Each exchange begins after the one before it has ended. */
function audit(parts: Part[], restartedAt?: number): Audit {
  const usual = {
    request: "",
    node: "n1",
    round: 0,
    status: 200,
    attempts: 1,
    marks: [],
    leaves: {},
    amounts: {},
    phase: "load",
  };
  const exchanges = parts.map(
    (part, i) => ({ ...usual, begunAt: 10 * i, time: 10 * i + 1, record: i, ...part }) as Exchange,
  );
  return { steps, exchanges, restartedAt };
}

const WRITES = [put("a", "1"), put("a", "2"), put("b", "3", { node: "n2" })];
const calm = audit([...WRITES, ...ends("a", "2"), ...ends("b", "3")]);
const lagging = audit([...WRITES, get("b", undefined), ...ends("a", "2"), ...ends("b", "3")]);
const emptied = audit([...WRITES, ...ends("a", undefined), ...ends("b", undefined)]);
const CONTROLS = { calm, slow: calm, stalled: calm, restart: calm };

function judge(run: Audit, controls: Partial<typeof CONTROLS> = {}): string[] {
  const lesson = learn({ ...CONTROLS, ...controls });
  return [...new Set(listBreaches(run, lesson, lesson.promises).map(({ promise }) => promise))];
}

describe("the controls", () => {
  it.each([
    [{}, "counted"],
    [{ slow: lagging }, "counted fresh"],
    [{ stalled: lagging }, "counted fresh"],
    [{ restart: emptied }, "counted durable"],
    [{ calm: audit([...WRITES, ...ends("a", "2", "1"), ...ends("b", undefined)]) }, "counted"],
  ])("take away only fresh reads, and the durability of a store in memory (%#)", (controls, lacking) => {
    const { promises } = learn({ ...CONTROLS, ...controls });
    expect(PROMISES.filter((name) => !promises.includes(name)).join(" ")).toBe(lacking);
  });

  it("leave the promise of durability to members that write files", () => {
    expect(learn({ ...CONTROLS, restart: emptied }, true).promises).toContain("durable");
  });

  it("tell a DELETE from the write that always comes before it", () => {
    const more = ["POST /log/{key}", "DELETE /kv/{key}"].map((name) => ({ ...steps[0], name }));
    const playRound = (key: string, mark: string, length: number) => [
      put(key, mark),
      ...[2, 3].slice(0, length).map((step) => put(key, mark, { step, marks: [key] })),
      ...ends(key, length === 2 ? undefined : mark),
    ];
    const rounds = [playRound("a", "1", 2), playRound("b", "2", 2), playRound("c", "3", 1), playRound("d", "4", 0)];
    const run = { ...audit(rounds.flat()), steps: [...steps, ...more] };
    const lesson = learn({ calm: run, slow: run, stalled: run, restart: run });
    expect(lesson.registers.map(({ effects }) => effects)).toEqual([["sets", "none", "none", "clears"]]);
    expect(lesson.promises).toContain("kept");
  });
});

describe("an audit", () => {
  it.each<[string, Part[], string[]]>([
    ["a lost write", [put("a", "1"), ...ends("a", undefined)], ["kept"]],
    ["an older value", [put("a", "1"), put("a", "2"), ...ends("a", "1")], ["kept"]],
    ["members that differ", [put("a", "1"), ...ends("a", "1", undefined)], ["agree"]],
    ["a stale read", [put("a", "1"), get("a", undefined), ...ends("a", "1")], ["fresh"]],
    [
      "a member without an answer",
      [put("a", "1"), get("a", "1", { phase: "final" }), get("a", "1", { node: "n2", phase: "final", status: 0 })],
      ["agree"],
    ],
    ["a 200 that refuses in its body", [put("a", "1", { leaves: { "json.ok": false } }), ...ends("a", undefined)], []],
    [
      "a write without an answer that takes effect late",
      [put("a", "1", { status: 0 }), put("a", "2"), ...ends("a", "1")],
      [],
    ],
    [
      "an earlier attempt that takes effect late",
      [put("a", "1", { attempts: 2 }), put("a", "2"), ...ends("a", "1")],
      [],
    ],
  ])("is judged rightly with %s", (_, parts, expected) => {
    expect(judge(audit(parts))).toEqual(expected);
  });

  it("orders the writes at two members only if reads are fresh", () => {
    const run = audit([put("a", "1"), put("a", "2", { node: "n2" }), ...ends("a", "1")]);
    expect(judge(run)).toEqual(["kept"]);
    expect(judge(run, { slow: lagging })).toEqual([]);
  });

  it("may lose the writes before a restart only if the data is not durable", () => {
    const parts = [put("a", "1"), ...ends("a", undefined)];
    expect(judge(audit(parts, 5))).toEqual(["durable"]);
    expect(judge(audit(parts, 5), { restart: emptied })).toEqual([]);
    expect(judge(audit(parts, -5), { restart: emptied })).toEqual(["kept"]);
  });

  it("ignores a field that differs without faults, and no other", () => {
    const withField = (path: string) =>
      audit([
        ...WRITES,
        ...ends("b", "3"),
        ...members.map((node) =>
          get("a", "2", {
            node,
            phase: "final",
            leaves: { "json.value": "2", [path]: node === "n1" ? "east" : "west" },
          }),
        ),
      ]);
    expect(judge(withField("json.via"), { calm: withField("json.via") })).toEqual([]);
    expect(judge(withField("json.title"), { calm: withField("json.via") })).toEqual(["agree"]);
  });
});

it("reads a list by the step that has the key, if two steps of a round send one mark", () => {
  const own = [
    { name: "PUT /docs/draft-{n}", isWrite: true, scope: "round", hasKey: false, hasId: false, members },
    { name: "PUT /docs/{key}", isWrite: true, scope: "round", hasKey: true, hasId: false, members },
    { name: "GET /docs", isWrite: false, scope: "all", hasKey: false, hasId: false, members },
  ] as const;
  const writes = ["a1", "a2", "b3"].flatMap(([key, mark]) => [put(key!, mark!), put(key!, mark!, { step: 1 })]);
  const lists = members.map((node): Part => ({ step: 2, key: "", node, phase: "final", marks: ["2", "3"] }));
  const run = { ...audit([...writes, ...lists]), steps: own };
  const { registers } = learn({ calm: run, slow: run, stalled: run, restart: run });
  expect(registers).toMatchObject([{ cell: "key", effects: ["none", "sets", "none"] }]);
});

it("still knows a counter that slow links make too high, and still promises that additions count once", () => {
  const own = [
    { name: "POST /likes", isWrite: true, scope: "round", hasKey: false, hasId: false, members },
    { name: "GET /likes", isWrite: false, scope: "all", hasKey: false, hasId: false, members },
  ] as const;
  const count = (...totals: number[]) => {
    const reads = members.map((node, i): Part => ({ step: 1, node, phase: "final", leaves: { total: totals[i]! } }));
    return { ...audit([{ step: 0 }, { step: 0 }, ...reads].map((part) => ({ key: "", ...part }))), steps: own };
  };
  const right = count(2, 2);
  const lesson = learn({ calm: right, slow: count(3, 4), stalled: right, restart: right });
  expect(lesson.judgeable).toContain("counted");
  expect(lesson.promises).toEqual(["agree", "kept", "counted", "durable", "fresh"]);
  expect(listBreaches(count(3, 3), lesson, ["counted"]).map(({ promise }) => promise)).toEqual(["counted"]);
});

describe("a list", () => {
  /** Each write is followed by a read that shows so many of the latest entries. */
  const isPaged = (lengths: number[]) => {
    const written = lengths.map((_, i) => String(101 + i));
    const parts = lengths.flatMap((entries, i) => [
      put("", written[i]!),
      get("", "", { marks: written.slice(i + 1 - entries, i + 1), entries }),
    ]);
    return prepareAudit(audit(parts)).exchanges.some(({ isPage }) => isPage);
  };

  it("is a page if it keeps its length while entries are added", () => {
    expect(isPaged([1, 2, 3, 3, 3, 3])).toBe(true);
  });

  it("is no page if it is lost, and grows to the same length again", () => {
    expect(isPaged([1, 2, 3, 1, 2, 3])).toBe(false);
  });
});

it("tells steps with one request line apart by their numbers", () => {
  const graphql = [steps[0], steps[1], steps[1]].map((step) => ({ ...step, name: "POST /graphql" }));
  expect(nameSteps(graphql, [2])).toBe("POST /graphql (step 3)");
  expect(nameSteps(steps, [1])).toBe("GET /kv/{key}");
});
