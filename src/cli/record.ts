import { recordRequests } from "../adopt/record/record.ts";
import { findStackScenario } from "../adopt/record/stack-scenario.ts";
import { settingsFor } from "./config/settings.ts";
import type { FlagsOf, RECORD } from "./flags.ts";
import { loadFile, scenarioFiles } from "./scenario-files.ts";
import { TERMINAL } from "./terminal.ts";
import { UsageError } from "./usage.ts";

export async function run({ command, har, host, idle, scenario, config }: FlagsOf<typeof RECORD>): Promise<number> {
  if ((command.length === 0) === (har === undefined))
    throw new UsageError("Expected either a command after --, as in faultline record -- npm test, or --har FILE.");
  const { scenarios = ["scenarios"] } = await settingsFor({ config });
  const paths = scenario === undefined ? scenarios : [scenario];
  const stack = await findStackScenario(paths, { list: scenarioFiles, load: loadFile });
  const isWritten = await recordRequests({ stack, command, har, host, idleMs: idle }, TERMINAL);
  return isWritten ? 0 : 1;
}
