// Small C programs in place of a server.
import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Software } from "../../../src/hosts/threaded/server-kind.ts";

/** Compiles a program into `FOLDER/bin`. */
export function buildProbe(name: string, folder: string, flags: readonly string[] = []): Software {
  mkdirSync(join(folder, "bin"), { recursive: true });
  // Root runs the server as another user.
  chmodSync(folder, 0o755);
  const source = join(import.meta.dirname, "programs", `${name}.c`);
  execFileSync("cc", [
    "-O1",
    "-Wall",
    "-Wextra",
    "-Werror",
    "-o",
    join(folder, "bin", name),
    source,
    "-pthread",
    "-lrt",
    ...flags,
  ]);
  return {
    program: `probe-${name}`,
    title: "Probe",
    commands: [name],
    variable: "FAULTLINE_PROBE",
    install: "build it",
    versionMin: "1",
    parseVersion: (output) => /^probe (\S+)/.exec(output)?.[1],
  };
}
