import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { formatWithOptions } from "node:util";
import { createJiti } from "jiti";
import { afterAll, expect, it, vi } from "vitest";
import { exampleOf } from "./component-examples.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-linearizability-"));
afterAll(() => rmSync(folder, { recursive: true }));

it.each(["stale-read.ts", "write-skew.ts"])("%s prints what its last lines say", async (example) => {
  const { file: name, text, printed } = exampleOf(`examples/checkers/${example}`);
  const file = join(folder, name);
  writeFileSync(file, text);
  const lines: string[] = [];
  const log = vi.spyOn(console, "log").mockImplementation((...values: unknown[]) => {
    lines.push(formatWithOptions({ colors: false }, ...values));
  });
  // The current sources stand for the package: those exports of its index that come from this folder.
  const door = join(folder, "faultline.ts");
  const exports = readFileSync("src/index.ts", "utf8").match(/^export [^;]*"\.\/history\/[^;]*;$/gm) ?? [];
  writeFileSync(door, exports.join("\n").replaceAll('"./', `"${resolve("src")}/`));
  await createJiti(import.meta.url, { alias: { faultline: door }, fsCache: false }).import(file);
  log.mockRestore();
  expect(`${lines.join("\n")}\n`).toBe(printed);
});
