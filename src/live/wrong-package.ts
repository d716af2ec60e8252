import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { FaultlineError } from "../ports/errors.ts";

/** A package that the project brings itself, and what here uses it. */
export interface UsedPackage {
  readonly name: string;
  /** The oldest version that has everything that is used. */
  readonly from: string;
  /** As users write it: `honoGuard`. */
  readonly by: string;
  /** Missing export: `WaitingError`. */
  readonly lacks: string;
}

export function wrongPackage(used: UsedPackage): FaultlineError {
  const { name, from } = used;
  const facts = { package: name, needed: `>=${from}`, found: installedVersion(name) };
  return new FaultlineError("PACKAGE_VERSION", `${wrongPackageText(used)} Run: npm install ${name}@latest`, facts);
}

/** Describes the problem with a package, without the next step. */
export function wrongPackageText({ name, from, by, lacks }: UsedPackage): string {
  const found = installedVersion(name);
  const installed = found === undefined ? `no ${name} is` : `${name} ${found} is`;
  return `${by} needs ${name} ${from} or later: what it got has no ${lacks}, and ${installed} installed.`;
}

/** @returns The version that this package finds, or else the working directory; `undefined` when there is none. */
export function installedVersion(name: string): string | undefined {
  // Not `require("NAME/package.json")`: many packages do not export it.
  for (const place of [import.meta.url, join(process.cwd(), "package.json")])
    for (const folder of createRequire(place).resolve.paths(name) ?? []) {
      const version = versionIn(join(folder, name, "package.json"));
      if (version !== undefined) return version;
    }
  return undefined;
}

function versionIn(file: string): string | undefined {
  try {
    return (JSON.parse(readFileSync(file, "utf8")) as { readonly version?: string }).version;
  } catch {
    return undefined;
  }
}
