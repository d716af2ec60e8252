// A lack of disk space, descriptors or memory on the real machine. It says nothing about a program, so it ends the run as an error.
import { dirname } from "node:path";
import { getSystemErrorName } from "node:util";
import { onRealMachine } from "../sim/real-processes.ts";

/** Ends the run for the report of a real process. @param folder  That of its fork server. */
export function failForShortage(errno: number, folder: string): never {
  return onRealMachine(() => {
    const code = getSystemErrorName(-errno);
    throw Object.assign(new Error(`A real process received ${code}`), { code, path: dirname(folder) });
  });
}
