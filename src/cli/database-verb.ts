import type { SettingsSource } from "../live/database-node/read-settings.ts";
import { FaultlineError, LiteFSConfigError } from "../ports/errors.ts";
import { stderr, stdout } from "../output/console/output.ts";

/** The settings of this machine's node: a file if there is one, and the environment. */
export function settingsOf(file: string | undefined): { readonly settings: readonly SettingsSource[] } {
  return { settings: file === undefined ? [process.env] : [file, process.env] };
}

/** Prints the result of a verb for a database. @returns 0, 2 for wrong settings, or 1 for any other failure. */
export async function reportOutcome(work: () => Promise<string>): Promise<number> {
  try {
    stdout.write(`${await work()}\n`);
    return 0;
  } catch (error) {
    const isOfSystem = error instanceof Error && "syscall" in error;
    if (!(error instanceof FaultlineError) && !isOfSystem) throw error;
    const isSettings = error instanceof LiteFSConfigError;
    const advice = isSettings ? "\nGive the node's LITEFS_ variables or --settings, or its folders with --data." : "";
    stderr.write(`${error.message}${advice}\n`);
    return isSettings ? 2 : 1;
  }
}
