// Node.js on this machine, on Windows in Wine, and on arm64 in QEMU. `.ci/install.sh` installs the last two, and sets their variables.
import { spawnSync } from "node:child_process";
import { closeSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** A bound on hangs. */
const COMMAND_MS = 900_000;
/** Wine cannot read this machine's certificates, and Node.js would warn of that. */
const QUIET = { NO_COLOR: "1", NODE_EXTRA_CA_CERTS: undefined, WINEDEBUG: "-all", WINEDLLOVERRIDES: "mscoree,mshtml=" };

/** The output goes to a file, since a Wine server that outlives the command would keep a pipe open. */
function run(cwd, [command, ...args], variables) {
  const file = `${cwd}.out`;
  const out = openSync(file, "w");
  const env = { ...process.env, ...QUIET, ...variables };
  const { status, error } = spawnSync(command, args, { cwd, env, stdio: ["ignore", out, out], timeout: COMMAND_MS });
  closeSync(out);
  if (error !== undefined) throw error;
  const text = readFileSync(file, "utf8").replaceAll("\r\n", "\n");
  rmSync(file);
  return { code: status, text };
}

function readVariable(name) {
  if (!process.env[name]) throw new Error(`${name} is not set. Run this check with .ci/run wine or .ci/run arm64.`);
  return process.env[name];
}

/** Stands in for npx, which only starts the installed command. */
function withoutNpx(line) {
  return line.replace(/^(?:npx )?faultline /, "node node_modules/faultline/dist/cli/start.js ");
}

/** Each host runs `node` with arguments, and `paste` runs a printed line in its shell. */
export const HOSTS = {
  linux: {
    node: (cwd, args, variables) => run(cwd, [process.execPath, ...args], variables),
    paste: (cwd, line) => run(cwd, ["sh", "-c", withoutNpx(line)]),
  },
  wine: {
    node: (cwd, args, variables) => run(cwd, ["wine", readVariable("WINDOWS_NODE"), ...args], variables),
    paste(cwd, line) {
      // Wine would quote the line again if it were an argument of cmd.
      writeFileSync(join(cwd, "pasted.cmd"), `@${withoutNpx(line)}\r\n@exit %errorlevel%\r\n`);
      return run(cwd, ["wine", "cmd", "/c", "pasted.cmd"], { WINEPATH: `Z:${dirname(readVariable("WINDOWS_NODE"))}` });
    },
  },
  arm64: {
    node: (cwd, args, variables) =>
      run(cwd, ["qemu-aarch64", "-L", "/usr/aarch64-linux-gnu", readVariable("ARM64_NODE"), ...args], variables),
  },
};
