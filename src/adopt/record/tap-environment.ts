// The variables that load the tap into every Node.js process of a command.
import { existsSync, mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { delimiter, extname, join } from "node:path";
import { joinWords } from "../../text/shell-words.ts";
import { FOLDER_VARIABLE, HOSTS_VARIABLE } from "./events.ts";

/** The module that the processes of a command import. */
const RECORDER = new URL(`tap/preload${extname(import.meta.url)}`, import.meta.url).href;
const OPTION = `--import=${RECORDER}`;

/** The subfolder with the script that stands in for `node`. */
export const BIN = "bin";

/**
 * @param folder  The folder of the recording.
 * @param storeHosts  The hosts beside this machine whose stores may be copied.
 */
export function createTapEnvironment(folder: string, storeHosts: readonly string[]): NodeJS.ProcessEnv {
  const { NODE_OPTIONS: options = "", PATH: path = "" } = process.env;
  const env = {
    ...process.env,
    NODE_OPTIONS: `${options} ${OPTION}`.trim(),
    [FOLDER_VARIABLE]: folder,
    [HOSTS_VARIABLE]: storeHosts.join(),
  };
  const usual = path
    .split(delimiter)
    .map((one) => join(one, "node"))
    .find(existsSync);
  // The launcher of a version manager may look `node` up again, and would find the script below.
  if (process.platform === "win32" || usual === undefined || realpathSync(usual) !== realpathSync(process.execPath))
    return env;
  // A script such as `NODE_OPTIONS=--experimental-vm-modules jest` drops the option, so `node` itself adds it again.
  const bin = join(folder, BIN);
  const script = [
    "#!/bin/sh",
    `option=${joinWords([OPTION])}`,
    'case "$NODE_OPTIONS" in *"$option"*) ;; *) export NODE_OPTIONS="$NODE_OPTIONS $option" ;; esac',
    `exec ${joinWords([process.execPath])} "$@"`,
  ];
  mkdirSync(bin);
  writeFileSync(join(bin, "node"), `${script.join("\n")}\n`, { mode: 0o755 });
  return { ...env, PATH: `${bin}${delimiter}${path}` };
}
