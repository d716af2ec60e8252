import { closeSync, fsyncSync, openSync, renameSync, rmSync, statSync, writeFileSync, writeSync } from "node:fs";
import { join, resolve } from "node:path";
import type { DataFolder } from "../ports/data-folder.ts";
import { fsMount } from "../ports/defaults/fs-mount.ts";
import { syncFolderNow } from "../ports/defaults/sync-folder.ts";

/** {@link DataFolder} on this machine. Errors are Node's own. */
export function fsDataFolder(path: string): DataFolder {
  const folder = resolve(path);
  const withFile = (name: string, work: (file: number) => void): void => {
    const file = openSync(join(folder, name), "r+");
    try {
      work(file);
    } finally {
      closeSync(file);
    }
  };
  return {
    read: (name) => fsMount.readText(join(folder, name)),
    write: (name, text) => {
      const file = join(folder, name);
      writeFileSync(`${file}.next`, text, { flush: true });
      renameSync(`${file}.next`, file);
      syncFolderNow(folder);
    },
    overwrite: (name, text) => withFile(name, (file) => writeSync(file, text, 0)),
    sync: (name) => withFile(name, fsyncSync),
    remove: (name) => rmSync(join(folder, name), { force: true }),
    size: (name) => statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0,
  };
}
