import assert from "node:assert/strict";
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { SYSTEMS } from "./cases.mjs";

/** Copies a system, plants the mistake if there is one, and adds `storms.yaml` and `aimed.yaml`. Returns the folder of those. */
export function writeCase(parent, { system, name, file, from, to, also = [], aimed }) {
  const { folder, home, scenario, edits = [] } = SYSTEMS[system];
  const copy = join(parent, `${system}-${name}`);
  rmSync(copy, { recursive: true, force: true });
  cpSync(folder, copy, { recursive: true });
  const ofMistake = file === undefined ? [] : [...also, { from, to }].map((edit) => ({ file, ...edit }));
  for (const edit of [...edits, ...ofMistake]) {
    const path = join(copy, home, edit.file);
    const parts = readFileSync(path, "utf8").split(edit.from);
    assert.equal(parts.length, 2, `${system}/${edit.file} must contain this text once: ${edit.from}`);
    writeFileSync(path, parts.join(edit.to));
  }
  const write = (target, keys) =>
    writeFileSync(join(copy, home, target), JSON.stringify({ name: system, ...scenario, ...keys }, null, 2));
  write("storms.yaml", { plan: {} });
  if (aimed !== undefined)
    write("aimed.yaml", { incidents: { only: ["aimed"], add: [{ name: "aimed", faults: aimed }] } });
  return join(copy, home);
}
