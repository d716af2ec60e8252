import { describe, expect, it } from "vitest";
import { checkScenario } from "../../../src/lab/scenario/validate.ts";
import { defineProgram } from "../../../src/programs/define-program.ts";
import { registerProgram } from "../../../src/catalog/register.ts";
import { createCatalog } from "../../../src/catalog/catalog.ts";

registerProgram(defineProgram("moody", ({ observer }) => observer.state("mood", "Good")));

const NODES = [
  { program: "ha-node", count: 3 },
  { program: "pos-adapter", prefix: "pos" },
  { program: "redis", prefix: "redis" },
];

/** What is wrong with the states that a scenario waits for: the text, and what was most likely meant. */
function complaints(state: object, { node = "n1", nodes = NODES, rest = {} } = {}): string[] {
  const expect = [{ node, state, never: true }];
  const { problems } = checkScenario({ name: "states", nodes, duration: "1s", expect, ...rest }, createCatalog());
  return problems.map(({ code, path, got = "", nearest = "–" }) => `${code} ${path.join(".")} ${got} ${nearest}`);
}

describe("a state that is waited for", () => {
  it.each([
    ["a role that is spelt otherwise", { role: "Leader" }, "role", '"Leader" leader'],
    ["true for yes", { writable: true }, "writable", '"true" yes'],
    ["one of several values", { role: ["leader", "folower"] }, "role", '"folower" follower'],
    ["a value of another state", { role: "primary" }, "role", '"primary" –'],
    ["a key that nobody has", { writeable: "yes" }, "writeable", '"writeable" writable'],
    ["a state of another program", { buffer: "full" }, "buffer", '"buffer" –'],
  ])("is refused when its node cannot be in it: %s", (_, state, key, said) => {
    expect(complaints(state)).toEqual([`SCENARIO_UNKNOWN_STATE expect.0.state.${key} ${said}`]);
  });

  it("may be any that its program records, or the simulator", () => {
    const states = {
      role: ["leader", "pre-candidate"],
      fence: "fenced",
      process: "down",
      "link>n2": "cut",
      view: "n1",
    };
    expect(complaints(states)).toEqual([]);
    expect(complaints({ "breaker>ofd": "half-open", "lock>sync": "held" }, { node: "pos1" })).toEqual([]);
  });

  it("is looked for at every program where a fault says who is meant", () => {
    const faults = [{ id: "cut", kind: "crash", node: "leader", at: "0s" }];
    expect(complaints({ buffer: "full" }, { node: "cut.leader", rest: { faults } })).toEqual([]);
    expect(complaints({ buffer: "Full" }, { node: "cut.leader", rest: { faults } })).toHaveLength(1);
  });

  it("may be anything where a program is somebody's own", () => {
    expect(complaints({ mood: "bad" }, { nodes: [{ program: "moody", count: 1 }] })).toEqual([]);
  });

  it("is held to the same in `sometimes`", () => {
    const sometimes = [{ name: "a leader", state: { role: "Leader" } }];
    expect(complaints({}, { rest: { sometimes } })).toEqual([
      'SCENARIO_UNKNOWN_STATE sometimes.0.state.role "Leader" leader',
    ]);
  });
});
