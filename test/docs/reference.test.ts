import { describe, expect, it } from "vitest";
import { cliPage, referencePages } from "../../scripts/build-docs.mjs";
import * as help from "../../src/cli/help.ts";
import { VERB_GROUPS } from "../../src/cli/verbs.ts";
import { buildCatalog, UNLISTED_RULES } from "../../src/catalog/catalog.ts";
import { scenarioSchemaOf } from "../../src/lab/scenario/model.ts";
import { shapeSchema } from "../../src/sim/faults/network/partition.ts";
import { exampleConnectivity } from "../../src/sim/faults/network/connectivity.ts";
import { describeKeyDefaults, scenarioJsonSchema } from "../../src/catalog/json-schema.ts";
import { FAULT_KINDS } from "../sim/faults/built-in.ts";
import { PACKS } from "../../src/packs/list.ts";
import { readText } from "../read-text.mjs";
import { configSchema } from "../../src/cli/config/config-schema.ts";
import { DEFAULTS } from "../../src/cli/config/defaults.ts";
import { variableOf } from "../../src/cli/config/env.ts";
import { PACKAGED_PAGES } from "./packaged-pages.ts";

// Tests of the same process may have registered code of theirs.
const catalog = buildCatalog(PACKS);
const scenarioSchema = scenarioSchemaOf(catalog.faultKinds);
const pages = referencePages({
  known: catalog.names,
  faultKinds: FAULT_KINDS,
  scenarioSchema,
  checkers: catalog.checkers,
  otherRules: UNLISTED_RULES,
  describeConnectivity: exampleConnectivity,
  packs: PACKS,
  keyDefaults: describeKeyDefaults(catalog.names.workloads),
});
Object.assign(pages, cliPage({ VERB_GROUPS, ...help, configSchema, DEFAULTS, variableOf }));

describe("the reference", () => {
  it.each(Object.keys(pages))("%s is what the code says now (node scripts/build-docs.mjs writes it)", (path) => {
    expect(readText(path)).toBe(pages[path]);
  });

  it("tells of every kind of fault what it does and what it touches, and of every field what it means", () => {
    const text = pages["docs/reference/faults.md"] ?? "";
    for (const { kind, about, touches } of FAULT_KINDS) {
      const row = text.split("\n").find((line) => line.startsWith(`| **${kind}** | `));
      expect(row, kind).toContain(about);
      const touched = text.split("\n").find((line) => line.endsWith(` | ${touches} |`));
      expect(touched, kind).toContain(`\`${kind}\``);
    }
    const empty = [
      ...Object.values({ ...pages, ...PACKAGED_PAGES })
        .join("\n")
        .matchAll(/^\| .*\| +\|$/gm),
    ];
    expect(empty.map(([row]) => row)).toEqual([]);
  });

  it("lists every rule, and has no gap left in a template", () => {
    const text = Object.values({ ...pages, ...PACKAGED_PAGES }).join("\n");
    expect(text.match(/(?<!`)\{\{.*\}\}/g)).toBeNull();
    for (const { name } of catalog.checkers) expect(text).toContain(`\n#### \`${name}\`\n`);
  });

  it("begins each rule with a promise of one sentence", () => {
    const longer = catalog.checkers.filter(({ rule }) => /\. [A-Z]/.test(rule));
    expect(longer.map(({ name }) => name)).toEqual([]);
  });

  it("prints who hears whom for every shape of partition", () => {
    const text = pages["docs/reference/faults.md"] ?? "";
    const shapes = shapeSchema.options.map((option) => option.shape.shape.value);
    const printed = [...text.matchAll(/^([a-z-]+)(?: +[x.]{5}){5}$/gm)].map(([, shape]) => shape);
    expect(printed.toSorted()).toEqual(shapes.toSorted());
    expect(text).toMatch(/^bridge +xxx\.\. {2}xxx\.\. {2}xxxxx {2}\.\.xxx {2}\.\.xxx$/m);
  });

  it("has a JSON Schema for editors that is what the code says now (npm run schema writes it)", () => {
    expect(JSON.parse(readText("schema/scenario.json"))).toEqual(scenarioJsonSchema(catalog));
  });
});
