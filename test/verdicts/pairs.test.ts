// The table of the metamorphic test is complete. `metamorphic.real.test.ts` runs it.
import { createRequire } from "node:module";
import { describe, expect, it } from "vitest";
import { createCatalog } from "../../src/catalog/catalog.ts";
import { UNLISTED_RULES } from "../../src/catalog/catalog.ts";
import { checkSchema } from "../../src/lab/scenario/check-schema.ts";
import { finallyHolds } from "../../src/lab/checkers/stack/finally-holds.ts";

interface Pair {
  readonly rule: string;
}

const require = createRequire(import.meta.url);
const { pairs, nameOf } = require("./metamorphic/pairs.mjs") as { pairs: Pair[]; nameOf: (pair: Pair) => string };
const { FAULTS } = require("./metamorphic/faults.mjs") as { FAULTS: object };
const { PAIRED, probeSources } = require("../mutants/catalogue.mjs") as {
  PAIRED: string;
  probeSources: (build: string) => Map<string, string>;
};

/** The rules that a scenario writes as a map, such as `{ never: … }`. */
function listWrittenRules(): string[] {
  const { anyOf } = checkSchema.toJSONSchema({ io: "input", unrepresentable: "any" });
  return (anyOf ?? []).flatMap(({ properties = {} }) => Object.keys(properties));
}

describe("the metamorphic test", () => {
  const { checkers, workloads, faultKinds } = createCatalog();
  const names = pairs.map(nameOf);

  it("has a broken and a fixed program for each built-in rule", () => {
    const defined = [...checkers, ...workloads.flatMap(({ rules = [] }) => rules), ...UNLISTED_RULES, finallyHolds];
    const rules = new Set([...defined.map(({ name }) => name), ...listWrittenRules()]);
    expect(new Set(pairs.map(({ rule }) => rule))).toEqual(rules);
  });

  it("gives each pair a name of its own", () => {
    expect(names).toEqual([...new Set(names)]);
  });

  it("uses each kind of fault, or says why not", () => {
    expect(Object.keys(FAULTS).sort()).toEqual(faultKinds.all.map(({ kind }) => kind).sort());
  });

  it("finds the place of each bug in the sources", () => {
    expect(probeSources(PAIRED).size).toBeGreaterThan(0);
  });
});
