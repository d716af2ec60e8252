import { describe, expect, it } from "vitest";
import { readYaml } from "../../../src/lab/scenario/load-yaml.ts";
import { verdictsOf } from "../../../src/lab/scenario/check-schema.ts";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import { createCatalog } from "../../../src/catalog/catalog.ts";

const BASE = `name: rules
nodes: [{ program: ha-node, count: 3 }]
faults: [{ id: cut, kind: partition, shape: isolate, node: leader, at: 1s }]
duration: 9s
`;

function check(entry: string) {
  return checkScenario(readYaml(`${BASE}checks:\n  - ${entry}\n`).value, createCatalog(), "file");
}

/** What is wrong with an entry of `checks`: code, place and what was most likely meant. */
function complaints(entry: string): string[] {
  return check(entry).problems.map(({ code, path, nearest = "–" }) => `${code} ${path.slice(2).join(".")} ${nearest}`);
}

describe("a rule about states", () => {
  it.each([
    ["{ at-most-one: { role: leader } }", "at-most-one role=leader"],
    ["{ at-most-one: { role: leader, of: [n1, n2] } }", "at-most-one role=leader of=n1|n2"],
    ["{ never: { role: leader, node: n3 } }", "never role=leader node=n3"],
    ["{ always: { all-of: n1, state: { role: [leader, follower] } } }", "always role=leader|follower all-of=n1"],
    [
      "{ eventually: { role: leader, within: 5000ms, after: cut.stop } }",
      "eventually role=leader within=5s after=cut.stop",
    ],
    [
      "{ eventually: { role: leader, within: 5s, after: role=candidate } }",
      "eventually role=leader within=5s after=role=candidate",
    ],
    [
      "{ at-most-one: { fence: fenced, lasting: 1s, survives: kill } }",
      "at-most-one fence=fenced lasting=1s survives=kill",
    ],
  ])("%s is called as it reads, and may be written so", (entry, name) => {
    const { loaded } = check(entry);
    expect(loaded?.input.checks).toHaveLength(1);
    expect(verdictsOf((loaded!.input.checks as unknown[])[0])).toEqual([name]);
    expect(check(name).loaded?.scenario.checks).toEqual(loaded?.scenario.checks);
  });

  it.each([
    ["{ at-most-one: { role: Leader } }", "SCENARIO_UNKNOWN_STATE at-most-one.role leader"],
    ["{ at-most-one: { rolle: leader } }", "SCENARIO_UNKNOWN_STATE at-most-one.rolle role"],
    ["{ never: { role: leader, latsing: 5s } }", "SCENARIO_UNKNOWN_STATE never.latsing lasting"],
    ["{ at-most-on: { role: leader } }", "SCENARIO_UNKNOWN_CHECK at-most-on at-most-one"],
    ["{ never: { role: leader, node: n9 } }", "SCENARIO_UNKNOWN_NODE never.node n1"],
    ["{ never: { role: leader, node: cut.leader } }", "SCENARIO_RULE never.node –"],
    ["{ never: { role: leader, within: 5s } }", "SCENARIO_TYPE never.within –"],
    ["{ never: { role: leader, node: n1, some-of: n2 } }", "SCENARIO_VALUE never –"],
    ["{ at-most-one: {} }", "SCENARIO_VALUE at-most-one –"],
    ["{ eventually: { role: leader } }", "SCENARIO_MISSING_KEY eventually –"],
    ["{ eventually: { role: leader, within: 5 } }", "SCENARIO_DURATION eventually.within 5ms"],
    ["{ eventually: { role: leader, within: 5s, after: cat.stop } }", "SCENARIO_UNKNOWN_FAULT eventually.after cut"],
    [
      "{ eventually: { role: leader, within: 5s, after: role=candidte } }",
      "SCENARIO_UNKNOWN_STATE eventually.after.role candidate",
    ],
    ["at-most-one", "SCENARIO_VALUE  –"],
  ])("%s is refused with what was meant", (entry, said) => {
    expect(complaints(entry)).toEqual([said]);
  });
});
