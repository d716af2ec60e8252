// Files that a scenario gives to a node under other names, as a Dockerfile's COPY or a mount does.
import { posix } from "node:path";
import { FileSystem } from "../api/files/file-system.ts";
import type { NodeProcess } from "../api/node-process.ts";

/** Contents by path, which is absolute or starts at the working directory. */
export type GivenFiles = Readonly<Record<string, Uint8Array>>;

/** Puts the files on the node's disk. One that an earlier process of the node changed or removed stays so. */
export function placeFiles(process: NodeProcess, files: GivenFiles): void {
  const system = FileSystem.of(process);
  for (const [given, bytes] of Object.entries(files)) {
    const names = posix.resolve(process.cwd, given).split("/");
    for (let length = 2; length <= names.length; length++) {
      const place = system.tree.search(names.slice(0, length).join("/"));
      if (typeof place === "string" || system.volume.get(place.key) !== undefined) continue;
      if (length === names.length) system.adopt(place, "file", bytes);
      else if (place.kind === undefined) system.adopt(place, "directory", new Uint8Array(0));
    }
  }
}
