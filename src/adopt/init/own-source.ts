// How a project gets Faultline, which no registry has.
import { join } from "node:path";
import { shellWord } from "../../results/replay-line.ts";
import { readCode } from "./files.ts";
import type { PackageManager } from "./workflow-template.ts";

/** An address that works on every machine, and has no password or token. */
const PUBLIC_ADDRESS = /^(?:git\+)?(?:https:\/\/|ssh:\/\/git@)[^@?\s]+$/;

/** The address from which npm has installed Faultline into the project. */
export function findOwnSource(project: string): string | undefined {
  try {
    const { packages } = JSON.parse(readCode(join(project, "node_modules/.package-lock.json"))) as {
      packages: Record<string, { resolved?: string } | undefined>;
    };
    return PUBLIC_ADDRESS.exec(packages["node_modules/faultline"]?.resolved ?? "")?.[0];
  } catch {
    return undefined;
  }
}

/** It writes only `node_modules`, where `npx faultline` looks first. npm 12 refuses git addresses without the flag. */
export function formatOwnInstall(source = "git+URL"): string {
  return `npm install --no-save --allow-git=root --prefix . ${shellWord(source)}`;
}

/** The command that adds Faultline to a package.json. With npm 12, `npm ci` needs the permission too, so it goes into `.npmrc`. */
export function formatOwnAddition(manager: PackageManager): string {
  if (manager === "npm") return "npm config set allow-git=root --location=project && npm install -D git+URL";
  return `${manager} add -D ${manager === "yarn" ? "faultline@" : ""}git+URL`;
}
