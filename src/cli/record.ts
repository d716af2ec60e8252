import "../catalog/all-packs.ts";
import { recordArchive, recordTests } from "../adopt/record/record.ts";
import { findStackScenario } from "../adopt/record/stack-scenario.ts";
import { settingsFor } from "./config/settings.ts";
import type { FlagsOf, RECORD } from "./flags.ts";
import { loadFile, scenarioFiles } from "./scenario-files.ts";
import { TERMINAL } from "./terminal.ts";
import { UsageError } from "./usage.ts";

export async function run(flags: FlagsOf<typeof RECORD>): Promise<number> {
  const { command, har, replay, entry, host, idle, scenario, config, "store-host": storeHosts = [] } = flags;
  if ([command.length > 0, har !== undefined, replay].filter(Boolean).length !== 1)
    throw new UsageError(
      "Expected either a command after --, as in faultline record -- npm test, or --har FILE, or --replay.",
    );
  const { scenarios = ["scenarios"] } = await settingsFor({ config });
  const isIntoStack = scenario !== undefined;
  const loadStack = async (): ReturnType<typeof findStackScenario> => {
    const stack = await findStackScenario(isIntoStack ? [scenario] : scenarios, {
      list: scenarioFiles,
      load: loadFile,
    });
    if (stack !== undefined || !isIntoStack) return stack;
    throw new UsageError(
      `Invalid --scenario "${scenario}"; expected a YAML file with an http workload, as faultline init writes one.`,
    );
  };
  const options = { command, entry, host, storeHosts, idleMs: idle, loadStack, isIntoStack };
  const isEnough = await (har === undefined ? recordTests(options, TERMINAL) : recordArchive(har, options, TERMINAL));
  return isEnough ? 0 : 1;
}
