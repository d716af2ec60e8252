import "../catalog/all-packs.ts";
import { initProject } from "../adopt/init/init.ts";
import type { FlagsOf, INIT } from "./flags.ts";
import { TERMINAL } from "./terminal.ts";

export async function run({ folder, from, boot, deploy, "dry-run": isDryRun }: FlagsOf<typeof INIT>): Promise<number> {
  await initProject({ folder, composeFiles: from ?? [], boots: boot, hasDeployment: deploy, isDryRun }, TERMINAL);
  return 0;
}
