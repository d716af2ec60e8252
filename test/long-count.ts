/** How often a long test repeats something. `FULL_COUNTS=1` selects the full count, as the weekly workflow does. */
export function longCount({ release, full }: { readonly release: number; readonly full: number }): number {
  return process.env["FULL_COUNTS"] === "1" ? full : release;
}
