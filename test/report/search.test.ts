import { describe, expect, it } from "vitest";
import { buildModel } from "../../src/report/model/build-model.ts";
import { searchModel } from "./search-model.ts";
import { syntheticRun } from "./synthetic.ts";

const { result, trace } = syntheticRun({ isFailing: true, seconds: 20 });
const model = buildModel(result, trace);
const { messages, messageTypes, names } = model;
const countRows = (wanted: (row: number) => boolean): number =>
  Array.from(messages.sent, (_, row) => row).filter(wanted).length;
const typeOf = (row: number): string => messageTypes[messages.type[row] as number]?.name ?? "";
const link = (row: number): string =>
  `${names[messages.from[row] as number] ?? ""}>${names[messages.to[row] as number] ?? ""}`;

describe("a search", () => {
  it("finds messages by link, type and fate, and words narrow each other", () => {
    expect(searchModel(model, "n1->n3").messages.rows.length).toBe(countRows((row) => link(row) === "n1>n3"));
    expect(searchModel(model, "type:vote n3->n4").messages.rows.length).toBe(
      countRows((row) => link(row) === "n3>n4" && typeOf(row) === "raft.vote"),
    );
    const dropped = searchModel(model, "dropped cause:cut");
    expect(dropped.count).toBe(result.counts.dropped);
    expect(dropped.messages.rows.length).toBe(result.counts.dropped);
  });

  it("takes a link as the page prints it, and only the whole id of a fault", () => {
    const { count } = searchModel(model, "n1->n3");
    for (const query of ["n1 → n3", "n1 -> n3"]) expect(searchModel(model, query).count).toBe(count);
    expect(searchModel(model, "dropped cause:cu").count).toBe(0);
  });

  it("finds states, calls, faults and violations by what they say", () => {
    const term = searchModel(model, "kind:state term:2 leader").found;
    expect(term.map(({ who, title }) => `${who} ${title}`)).toEqual(["n3 role: leader, term 2"]);
    expect(searchModel(model, "violation").found.map(({ record }) => record)).toEqual([model.findings[0]?.record]);
    expect(searchModel(model, "kind:fault cut").found.map(({ kind }) => kind)).toEqual(["fault"]);
    expect(searchModel(model, "client:c1 kind:call key:x").count).toBe(model.clients[0]?.operations.call.length);
  });

  it("finds each row by each word that it shows", () => {
    const all = searchModel(model, "9.9s..11s").found;
    const kinds = new Map(
      all.map((event) => [`${event.kind} ${event.title.split(" ", 1).join()} ${event.isDropped}`, event]),
    );
    expect(kinds.size).toBeGreaterThan(10);
    for (const { key, who, title, text, end } of kinds.values()) {
      // Punctuation, and the words of a relation, belong to the grammar.
      const words = `${who} ${title} ${text} ${end}`.match(/[\p{L}\d][\p{L}\d.]*/gu) ?? [];
      const query = words.filter((word) => !/^(within|preceded|followed)$/.test(word)).join(" ");
      expect(
        searchModel(model, `9.9s..11s ${query}`).found.map((event) => event.key),
        query,
      ).toContain(key);
    }
  });

  it("takes a type whole, with or without its prefix", () => {
    const typesOf = (query: string): string[] =>
      [...new Set(searchModel(model, query).found.map(({ title }) => title))].sort();
    expect(typesOf("type:vote")).toEqual(["raft.vote"]);
    expect(typesOf("type:raft.vote*")).toEqual(["raft.vote", "raft.vote-reply"]);
  });

  it("reads the units of a range, and an open end", () => {
    const { count } = searchModel(model, "2s..20s");
    expect(searchModel(model, "2000ms..").count).toBe(count);
    expect(searchModel(model, "-..1999999us").count).toBe(count);
  });

  it("leaves out what a word with a minus names, and what lies outside a range", () => {
    const all = searchModel(model, "kind:message").count;
    const votes = searchModel(model, "type:vote").count;
    expect(all).toBe(messages.sent.length);
    expect(searchModel(model, "kind:message -type:vote").count).toBe(all - votes);
    const inRange = searchModel(model, "kind:message 10s..10.5s").found;
    expect(inRange.length).toBeGreaterThan(0);
    for (const { time } of inRange) expect(time >= 10_000_000 && time <= 10_500_000).toBe(true);
  });

  it("lists all matches in order of time, and finds nothing for nonsense", () => {
    const every = searchModel(model, "n1");
    expect(every.count).toBe(every.found.length);
    expect(every.found.map(({ time }) => time)).toEqual(every.found.map(({ time }) => time).sort((a, b) => a - b));
    expect(searchModel(model, "no-such-thing").count).toBe(0);
  });
});
