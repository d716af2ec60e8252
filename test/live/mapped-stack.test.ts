import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import ts from "typescript";
import { mappedStack } from "../../src/live/process-end.ts";

const SOURCE = `interface Till { readonly receipts: number }

export function count(till: Till | undefined): number {
  // The place that people look for.
  return (till as Till).receipts;
}
`;

let folder = "";
beforeAll(() => (folder = mkdtempSync(join(tmpdir(), "faultline-stack-"))));
afterAll(() => rmSync(folder, { recursive: true }));

/** Compiles the source, and returns the location that Node.js reports for its line 5. */
function compiled(name: string, options: ts.CompilerOptions): string {
  const compilerOptions = {
    module: ts.ModuleKind.ESNext,
    target: ts.ScriptTarget.ES2022,
    removeComments: true,
    ...options,
  };
  const { outputText, sourceMapText } = ts.transpileModule(SOURCE, { fileName: `${name}.ts`, compilerOptions });
  const file = join(folder, `${name}.js`);
  writeFileSync(file, outputText);
  if (sourceMapText !== undefined) writeFileSync(`${file}.map`, sourceMapText);
  expect(outputText.split("\n")[1]?.indexOf("receipts")).toBe(16);
  return `${file}:2:17`;
}

/** An error whose stack is in compiled code. */
function errorAt(place: string): Error {
  const error = new TypeError("no till");
  error.stack = `TypeError: no till\n    at count (${place})\n    at file://${place}\n    at process.tick (node:internal/tick:95:5)`;
  return error;
}

describe("the stack of an error", () => {
  it.each([
    ["beside", { sourceMap: true }],
    ["inline", { inlineSourceMap: true }],
    ["rooted", { sourceMap: true, sourceRoot: "../src" }],
  ])("names the place in the source with a map that is %s", (name, options) => {
    const place = `${name === "rooted" ? join(folder, "../src/rooted.ts") : join(folder, `${name}.ts`)}:5:25`;
    expect(mappedStack(errorAt(compiled(name, options)))).toBe(
      `TypeError: no till\n    at count (${place})\n    at ${place}\n    at process.tick (node:internal/tick:95:5)`,
    );
  });

  it("names the compiled place without a map, with one that cannot be read, and of a file that is gone", () => {
    const broken = compiled("broken", { sourceMap: true });
    writeFileSync(join(folder, "broken.js.map"), "{");
    for (const place of [compiled("plain", {}), broken, join(folder, "gone.js:1:1")]) {
      const error = errorAt(place);
      expect(mappedStack(error)).toBe(error.stack);
    }
  });

  it("has those of its causes, and ends where they go in a circle", () => {
    const inner: Error & { cause?: unknown } = new Error("no room");
    inner.cause = inner;
    const text = mappedStack(new Error("not written", { cause: inner }));
    expect(text).toMatch(/^Error: not written\n {4}at /);
    expect(text.match(/\ncaused by Error: no room\n {4}at /g)).toHaveLength(4);
    expect(mappedStack("a text")).toBe("a text");
  });
});
