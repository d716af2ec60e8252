// The programs of this machine, as a command finds them by their names.
import { existsSync, statSync } from "node:fs";
import { basename, delimiter, isAbsolute, join, resolve } from "node:path";

export const SYSTEM_PATH = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

/** The words of a shell that may stand before the program of a command. */
const BEFORE_PROGRAM = /^(?:exec|env|nohup|if|then|elif|else|while|until|do|!|\{|\w+=.*)$/;

/** The real file of a program with a bare name. */
export function findInstalled(name: string): string | undefined {
  // The shims of pyenv, asdf and the like choose a version by files in the real home, which the guest does not see.
  const isUsable = (folder: string): boolean => isAbsolute(folder) && basename(folder) !== "shims";
  const own = (process.env["PATH"] ?? "").split(delimiter).filter(isUsable);
  return [...listNamedFolders(), ...own, ...SYSTEM_PATH]
    .map((folder) => join(folder, name))
    .find((path) => existsSync(path) && statSync(path).isFile());
}

/** The folders of FAULTLINE_COMMANDS. Each may also be the folder above a `bin`. */
export function listNamedFolders(): string[] {
  const named = (process.env["FAULTLINE_COMMANDS"] ?? "").split(delimiter).filter((folder) => folder !== "");
  return named.flatMap((folder) => [resolve(folder, "bin"), resolve(folder)].find((one) => existsSync(one)) ?? []);
}

/** The bare names with which the commands of `sh -c TEXT` begin. Empty for any other command. */
export function listShellPrograms([shell = "", ...args]: readonly string[]): string[] {
  const flag = args.findIndex((word) => /^-\w*c$/.test(word));
  if (!/^(?:ba|da|a|z)?sh$/.test(basename(shell)) || flag < 0) return [];
  const unquoted = (args[flag + 1] ?? "").replace(/'[^']*'|"(?:[^"\\]|\\.)*"/g, '""');
  const programs = unquoted.split(/[;&|()`\n]/).map((command) => {
    const words = command.trim().split(/\s+/);
    return words.find((word) => !BEFORE_PROGRAM.test(word)) ?? "";
  });
  return [...new Set(programs)].filter((name) => /^\w[\w.+-]*$/.test(name));
}
