// A later Node.js may export a function that reaches the real world. Calling one that nobody has reviewed ends the run.

import type { PatchRow } from "./patch-row.ts";
import { REVIEWED_EXPORTS } from "./reviewed-exports.ts";

/** The modules in which {@link createNewExportsRow} looks for new functions. */
export const REVIEWED_MODULES: readonly string[] = Object.keys(REVIEWED_EXPORTS);

/** @param name  Without `node:`. */
export function createNewExportsRow(name: string, module: object): PatchRow {
  const reviewed = new Set(REVIEWED_EXPORTS[name]?.split(/\s+/));
  const members = Object.getOwnPropertyNames(module).filter((key) => {
    if (reviewed.has(key)) return false;
    const member = Object.getOwnPropertyDescriptor(module, key);
    return typeof member?.value === "function" || member?.get !== undefined;
  });
  return { owner: module, name: `node:${name}`, members, kind: "act" };
}
