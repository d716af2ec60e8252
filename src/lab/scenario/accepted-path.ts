// Where the accepted results of a scenario are. This much is needed by every `faultline run`.
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, extname } from "node:path";
import { join } from "../../text/paths.ts";
import { fileKind } from "./load-kinds.ts";
import type { LoadedScenario } from "./model.ts";

/** The file is YAML, but no glob for scenarios and no formatter should take it. */
const EXTENSION = ".accepted";

/** `shop.accepted` for `shop.yaml`. A code file may have several scenarios, so their names are added. */
export function findAcceptedPath({ source, scenario }: LoadedScenario): string | undefined {
  if (source === undefined) return undefined;
  const own = fileKind(source.path) === "data" ? "" : `.${scenario.name}`;
  return join(dirname(source.path), findStem(source.path) + own + EXTENSION);
}

export function hasAcceptedResults(loaded: LoadedScenario): boolean {
  return existsSync(findAcceptedPath(loaded) ?? "");
}

export function isAcceptedFile(path: string): boolean {
  return path.endsWith(EXTENSION);
}

/** The accepted results in a folder whose scenario file was renamed, moved or deleted. */
export function listOrphans(folder: string): string[] {
  const files = readdirSync(folder).sort();
  const belongsTo = (accepted: string, file: string): boolean =>
    fileKind(file) !== undefined &&
    findStem(file) === findStem(fileKind(file) === "data" ? accepted : findStem(accepted)) &&
    (fileKind(file) === "data" || findStem(accepted).includes("."));
  return files
    .filter((name) => isAcceptedFile(name) && !files.some((file) => belongsTo(name, file)))
    .map((name) => join(folder, name));
}

function findStem(path: string): string {
  return basename(path, extname(path));
}
