import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { SourceLine } from "./origins.ts";

/** Many projects have a `src/components` of their own, so only the whole path identifies ours. */
const COMPONENTS = ["components", "ports"].flatMap((folder) =>
  ["dist", "src"].map((root) => fileURLToPath(new URL(`../../${root}/${folder}/`, import.meta.url))),
);
/** The same files in the stored runs of 0.12.0 and earlier. */
const IN_SYSTEM = /(^|[\\/])(src|dist)[\\/]system[\\/](components|defaults|ports)[\\/]/;

/** In a project that links to a checkout of Faultline, the files of the components count as its own. */
export function isComponentLine({ file }: SourceLine): boolean {
  return IN_SYSTEM.test(file) || COMPONENTS.some((folder) => resolve(file).startsWith(folder));
}
