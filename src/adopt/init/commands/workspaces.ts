import { basename, dirname, join, resolve } from "node:path";
import { readYaml } from "../../../lab/scenario/load-yaml.ts";
import { listAncestors, readPackage, readText } from "../files.ts";
import { globFiles } from "../../../runner/files/glob-files.ts";

/** The folders of the workspaces that a folder declares, in the order of their paths. */
export function listWorkspaces(folder: string): string[] {
  const { workspaces = [] } = readPackage(folder);
  const { packages } = (readYaml(readText(join(folder, "pnpm-workspace.yaml")) ?? "").value ?? {}) as {
    packages?: unknown;
  };
  const patterns = [packages, Array.isArray(workspaces) ? workspaces : (workspaces as { packages?: unknown }).packages]
    .flat()
    .filter((pattern) => typeof pattern === "string")
    .map((pattern) => `${pattern.replace(/\/$/, "")}/package.json`);
  if (patterns.length === 0) return [];
  return globFiles(patterns, folder).map((path) => resolve(folder, dirname(path)));
}

/** The workspace that a package manager's filter names, by its package's name or its path. */
export function findWorkspace(filter: string, from: string): string | undefined {
  const name = filter.replace(/^\.{3}|\.{3}$|[{}]/g, "");
  const all =
    listAncestors(from)
      .map(listWorkspaces)
      .find((list) => list.length > 0) ?? [];
  return (
    all.find((folder) => readPackage(folder).name === name || folder === resolve(from, name)) ??
    all.find((folder) => readPackage(folder).name?.endsWith(`/${name}`) === true || basename(folder) === name)
  );
}
