import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { SourceLine } from "./origins.ts";

/** Many projects have a `src/components` of their own, so only the whole path identifies ours. */
const COMPONENTS = ["dist", "src"].map((name) => fileURLToPath(new URL(`../../${name}/components/`, import.meta.url)));
/** The ports of the components. In the stored runs of 0.11.0 and earlier, the components themselves are there too. */
const IN_SYSTEM = /(^|[\\/])(src|dist)[\\/]system[\\/](components|defaults|ports)[\\/]/;

/** In a project that links to a checkout of Faultline, the files of the components count as its own. */
export function isComponentLine({ file }: SourceLine): boolean {
  return IN_SYSTEM.test(file) || COMPONENTS.some((folder) => resolve(file).startsWith(folder));
}
