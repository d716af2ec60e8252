import { expect, it } from "vitest";
import { findDeclarations } from "../../../src/lab/run/declared-properties.ts";

const list = (source: string) =>
  findDeclarations("a.ts", source).properties.map(({ kind, name, place }) => `${place} ${kind} ${name}`);

it("reads the assertions of a file, and none in a comment or a text", () => {
  const source = [
    `import { always, agree, sometimes } from "faultline/components";`,
    `// always(x, "in a comment")`,
    `log("sometimes(x, 'in a text')");`,
    `always(f(a, ")") && [1, 2].includes(b), 'it\\'s so', { a });`,
    "agree(`the leader of term ${term}`, id);",
    `sometimes(\n  a,\n  "on several lines",\n);`,
    `sometimes(a, message);`,
  ].join("\n");
  expect(list(source)).toEqual([
    "a.ts:4 always it's so",
    "a.ts:5 agree the leader of term #",
    "a.ts:6 sometimes on several lines",
  ]);
});

it("ignores functions of those names in a file without the components", () => {
  expect(list(`always(x, "of another library")`)).toEqual([]);
});
