/** The page of each entry point as text, by path. */
export function apiPages(root: string, faultKinds: unknown): Promise<Record<string, string>>;
