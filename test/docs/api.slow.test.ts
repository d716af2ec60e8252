// The doc comments are the reference of the API, so each exported value and each option of a component needs one.
import { expect, it } from "vitest";
import { apiPage } from "../../scripts/build-docs.mjs";
import { formatApi, readApi, type Member } from "../../scripts/reference/api.mjs";
import { readText } from "../read-text.mjs";

const FILLERS = new Set("a an the of for to is it its this that and or with".split(" "));
/** docs/components/index.md describes these options once, for all components. */
const PORTS = new Set(["clock", "timers", "random", "observer", "caches"]);
const CORE_COMPONENTS = /\/components\/(circuit-breaker|hlc|lock|split-brain|failure-detector|raft|failover)$/;

const api = readApi(process.cwd());

function listWords(text: string): string[] {
  const spaced = text.replace(/([a-z])([A-Z])/g, "$1 $2");
  return spaced.toLowerCase().match(/[a-z]+/g) ?? [];
}

/** True if the first paragraph of the comment has at least three words that the name lacks. */
function isDescribed({ name, comment }: Member): boolean {
  const known = new Set([...FILLERS, ...listWords(name)]);
  return listWords(comment.split("\n\n")[0]!).filter((word) => !known.has(word)).length >= 3;
}

it("docs/reference/api.md has the exports of now (npm run docs writes it)", () => {
  expect(readText("docs/reference/api.md")).toBe(apiPage(formatApi(api))["docs/reference/api.md"]);
});

it.each(api)("describes every value of $name", ({ exports }) => {
  const values = exports.filter(({ isValue, isFault }) => isValue && !isFault);
  expect(values.filter((value) => !isDescribed(value)).map(({ name }) => name)).toEqual([]);
});

it.each(["", "Parses a mark."])("does not count %j as a description", (comment) => {
  expect(isDescribed({ name: "parseMark", comment })).toBe(false);
});

it("describes every option of the components", () => {
  const types = api
    .filter(({ name }) => CORE_COMPONENTS.test(name))
    .flatMap(({ exports }) =>
      exports.filter(({ name }) => /Options$|^(SlidingWindow|Election|RaftConfig)$/.test(name)),
    );
  const missing = types.flatMap((type) =>
    type
      .listMembers()
      .filter(({ name, comment }) => comment === "" && !PORTS.has(name))
      .map(({ name }) => `${type.name}.${name}`),
  );
  expect(types.length).toBeGreaterThan(20);
  expect(missing).toEqual([]);
});
