import * as zlib from "node:zlib";

/** Versions of Node that everything here works on; `engines` in package.json says the same. */
export const NODE_VERSIONS = "^20.19.0 || ^22.12.0 || >=23.0.0";

/** @returns Why this Node cannot run the package; `undefined` when it can. */
export function nodeProblem(): string | undefined {
  // The newest thing that is needed: Node 18, 21, 22.0 and 22.1 lack it.
  if ("crc32" in zlib) return undefined;
  return `Faultline needs Node ${NODE_VERSIONS}; this is ${process.versions.node} (${process.execPath}). Install one of those, such as the newest LTS.`;
}

/** The name of a runtime that only imitates Node.js; `undefined` on Node.js itself. */
export function findOtherRuntime(): "Bun" | "Deno" | undefined {
  if ("bun" in process.versions) return "Bun";
  return "deno" in process.versions ? "Deno" : undefined;
}
