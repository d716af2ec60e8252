/** The entry points of the package, each with its source file. */
export function listEntryPoints(root: string): { name: string; source: string }[];
