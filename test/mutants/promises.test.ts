// Reads the list of promises and its measurement. `node test/mutants/promises.mjs` runs the bugs.
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { createCatalog } from "../../src/catalog/catalog.ts";

interface Promised {
  readonly id: string;
  readonly rule?: string;
  readonly reason?: string;
  readonly catalogued?: boolean;
}
type Counts = Readonly<Record<string, { readonly acted: number; readonly reported: number; readonly seed?: number }>>;

const load = <T>(name: string): Promise<T> => import(new URL(name, import.meta.url).href) as Promise<T>;
const { promises, probed, tested } =
  await load<Record<"promises" | "probed" | "tested", Promised[]>>("promises/list.mjs");
const { catalogue, probeSources } = await load<{ catalogue: Promised[]; probeSources: () => Map<string, string> }>(
  "catalogue.mjs",
);
const measured = JSON.parse(readFileSync(new URL("promises/measured.json", import.meta.url), "utf8")) as Counts;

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

it("reports each bug in at least half of the runs in which it acts, or says why not", () => {
  const unnoticed = probed.filter(({ id, reason }) => {
    const { acted = 0, reported = 0, seed } = measured[id] ?? {};
    return reason === undefined && (seed === undefined || 2 * reported < acted);
  });
  expect(unnoticed.map(({ id }) => id)).toEqual([]);
});

it("has seen each bug act, so that no reason excuses one that was never reached", () => {
  expect(probed.filter(({ id }) => (measured[id]?.acted ?? 0) === 0).map(({ id }) => id)).toEqual([]);
});
