import { join } from "node:path";
import { FileSystem } from "../api/files/file-system.ts";
import type { Place } from "../api/files/file-tree.ts";
import { ProcessShims } from "../api/shims.ts";
import { sandbox } from "../patches/sandbox.ts";

/** Endings that `require` tries. */
const ENDINGS = ["", ".js", ".json", "/index.js", "/index.json"];

/** Searches a path on the disk of the running node. Packages are always the real ones. */
function search(path: string): { system: FileSystem; place: Place } | undefined {
  const { shims } = sandbox;
  if (!(shims instanceof ProcessShims) || path.includes("/node_modules/") || !FileSystem.hasFiles(shims.process))
    return undefined;
  const system = FileSystem.of(shims.process);
  const place = system.tree.search(path);
  return typeof place === "string" || place.kind !== "file" ? undefined : { system, place };
}

/** The bytes of a file that the node has written; `undefined` for a real or missing file. */
export function readWrittenFile(path: string): Buffer | undefined {
  const bytes = search(path)?.place.file?.read();
  return bytes && Buffer.from(bytes);
}

/** The file that a relative or absolute name means, if the node has written it or a link to it. */
export function resolveWrittenFile(request: string, folder: string, endings = ENDINGS): string | undefined {
  if (!/^(?:\.{0,2}\/|\.{1,2}$)/.test(request)) return undefined;
  const base = request.startsWith("/") ? request : join(folder, request);
  for (const ending of endings) {
    const found = search(base + ending);
    if (found === undefined) continue;
    const { system, place } = found;
    return place.file === undefined && place.path === base + ending ? undefined : system.tree.resolveLinks(place);
  }
  return undefined;
}
