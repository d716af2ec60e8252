import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";

/**
 * The flags that Node.js needs to run one of Faultline's own scripts. A script is TypeScript when Faultline runs from its sources.
 * The loader is given by its URL, because Node.js looks for a package name from the working directory, which is the user's.
 */
export function listScriptFlags(script: string): string[] {
  if (!script.endsWith(".ts")) return [];
  // `jiti/register` is exported only for `import`, and test runners do not all have `import.meta.resolve`.
  const manifest = pathToFileURL(createRequire(import.meta.url).resolve("jiti/package.json"));
  return ["--import", new URL("lib/jiti-register.mjs", manifest).href];
}
