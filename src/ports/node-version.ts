/** The oldest major version of Node.js that Faultline runs on; `engines` in package.json says the same. */
export const NODE_MAJOR_MIN = 26;

/** @returns Why this Node cannot run the package; `undefined` when it can. */
export function nodeProblem(): string | undefined {
  // Other runtimes claim some version of Node.js, and are refused only for what they cannot do.
  if (findOtherRuntime() !== undefined || Number.parseInt(process.versions.node, 10) >= NODE_MAJOR_MIN)
    return undefined;
  return `Faultline needs Node.js ${NODE_MAJOR_MIN} or later; this is ${process.versions.node} (${process.execPath}). Install it from nodejs.org, or with your version manager.`;
}

/** The name of a runtime that only imitates Node.js; `undefined` on Node.js itself. */
export function findOtherRuntime(): "Bun" | "Deno" | undefined {
  if ("bun" in process.versions) return "Bun";
  return "deno" in process.versions ? "Deno" : undefined;
}
