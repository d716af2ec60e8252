import type { RngStream } from "../kernel/rng.ts";
import type { NodeFiles, StoredFile } from "./node-files.ts";

/** In this share of the choices each file is equally likely, and otherwise each byte. Small files have the metadata, and large ones the data. */
const BY_FILE_PPM = 400_000;

/** Chooses a file that matches, and prefers those that the node has read. An empty one has nothing to damage, unless it is named. */
export function chooseFile(files: NodeFiles, pattern: string | undefined, random: RngStream): StoredFile | undefined {
  const matching = files
    .list()
    .filter(({ path, size }) => path === pattern || (size > 0 && matches(path, pattern ?? "*")));
  const read = matching.filter(({ isRead }) => isRead);
  const candidates = read.length > 0 ? read : matching;
  const total = candidates.reduce((sum, { size }) => sum + size, 0);
  if (total === 0 || random.chance(BY_FILE_PPM))
    return candidates[random.integer(0, Math.max(0, candidates.length - 1))];
  let byte = random.integer(0, total - 1);
  return candidates.find(({ size }) => (byte -= size) < 0);
}

/** False for a pattern, and for an absent path. */
export function namesFile(path: unknown): boolean {
  return typeof path === "string" && !path.includes("*");
}

function matches(path: string, pattern: string): boolean {
  const [first = "", ...parts] = pattern.split("*");
  const last = parts.pop();
  if (last === undefined || !path.startsWith(first)) return false;
  let from = first.length;
  for (const part of parts) {
    const found = path.indexOf(part, from);
    if (found < 0) return false;
    from = found + part.length;
  }
  return path.slice(from).endsWith(last);
}
