/** The entry points of the package, each with its source file and the name of its page. */
export function listEntryPoints(root: string): { name: string; source: string; page: string }[];
