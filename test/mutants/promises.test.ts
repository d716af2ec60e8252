// Reads the list of promises and their cases. `node test/mutants/promises.mjs` runs the bugs.
import { expect, it } from "vitest";
import { parse } from "yaml";
import { createCatalog } from "../../src/catalog/catalog.ts";
import { readText } from "../read-text.mjs";

interface Promised {
  readonly id: string;
  readonly rule?: string;
  readonly reason?: string;
  readonly isHidden?: boolean;
  readonly catalogued?: boolean;
}

const load = <T>(name: string): Promise<T> => import(new URL(name, import.meta.url).href) as Promise<T>;
const { promises, probed, tested } =
  await load<Record<"promises" | "probed" | "tested", Promised[]>>("promises/list.mjs");
const { catalogue, probeSources } = await load<{ catalogue: Promised[]; probeSources: () => Map<string, string> }>(
  "catalogue.mjs",
);

it("has a bug of its own for each promise", () => {
  const planted = [...probed, ...tested, ...catalogue].map(({ id }) => id);
  const ids = promises.map(({ id }) => id);
  expect(ids.filter((id) => !planted.includes(id))).toEqual([]);
  expect(new Set(ids).size).toBe(ids.length);
});

it("plants all bugs with probes in one build", () => {
  const sources = [...probeSources().values()].join("\n");
  expect(probed.filter(({ id }) => !sources.includes(`probe("${id}", `))).toEqual([]);
});

it("names a rule that exists for each of them", () => {
  const rules = createCatalog().checkers.map(({ name }) => name);
  expect(probed.filter(({ rule = "" }) => !rules.includes(rule))).toEqual([]);
});

it("has written faults for each of them, and for nothing else", () => {
  const cases = parse(readText(new URL("promises/cases.yaml", import.meta.url))) as object;
  expect(Object.keys(cases).toSorted()).toEqual(probed.map(({ id }) => id).toSorted());
});

it("says why a bug is hidden from the rules", () => {
  expect(probed.filter(({ isHidden, reason }) => isHidden && reason === undefined)).toEqual([]);
});
