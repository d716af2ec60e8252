import { spawnSync } from "node:child_process";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

export const SYSTEMS = fileURLToPath(new URL("../../examples/systems", import.meta.url));

/** Installs the system of a scenario. @returns the variables with which it runs, or `undefined` after the installer's message. */
export function installSystem({ scenario, system = dirname(scenario), version = "default" }) {
  const { status, stdout } = spawnSync(process.execPath, [join(SYSTEMS, "install.mjs"), system, version], {
    stdio: ["ignore", "pipe", "inherit"],
    encoding: "utf8",
  });
  if (status !== 0) return undefined;
  const folder = stdout.trim();
  return {
    ...process.env,
    FAULTLINE_COMMANDS: folder,
    PATH: [folder, process.env.PATH].filter(Boolean).join(delimiter),
  };
}
