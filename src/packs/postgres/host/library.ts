import { spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { createAtomically } from "../../../sim/node/cache-folder.ts";
import { findCacheFolder, sha256 } from "./cache.ts";
import { createSetupError } from "./setup-error.ts";

const SOURCE = fileURLToPath(new URL("../../../../native/postgres/lockstep.c", import.meta.url));
/** The folder in which a packed package carries the library. */
const PACKED_FOLDER = fileURLToPath(new URL("../../../../dist/native", import.meta.url));

/** File name of the library. It changes with the source, so that an old build is never loaded. */
export function nameLibrary(): string {
  return `lockstep-${process.arch}-${sha256(readFileSync(SOURCE)).slice(0, 16)}.so`;
}

/** Paths of the library, in the order in which to try them. A build that needs another libc does not load. */
export function* listLibraries(): Generator<string> {
  const packed = join(PACKED_FOLDER, nameLibrary());
  if (existsSync(packed)) yield packed;
  const cached = join(findCacheFolder(), nameLibrary());
  if (existsSync(cached)) yield cached;
  compileLibrary(cached);
  yield cached;
}

/** Builds the library for a package that is being packed. A package without it works too, where there is a compiler. */
export function packLibrary(): void {
  rmSync(PACKED_FOLDER, { recursive: true, force: true });
  if (process.platform !== "linux" || spawnSync("cc", ["--version"]).status !== 0) return;
  mkdirSync(PACKED_FOLDER);
  compileLibrary(join(PACKED_FOLDER, nameLibrary()));
}

/** @throws {ScenarioError} without a working C compiler. */
function compileLibrary(path: string): void {
  createAtomically(path, (draft) => {
    const flags = ["-O2", "-Wall", "-Wextra", "-shared", "-fPIC", "-o", draft, SOURCE, "-ldl", "-lrt"];
    const { status, error, stderr } = spawnSync("cc", flags, { encoding: "utf8" });
    if (status !== 0) {
      const reason = error === undefined ? `failed:\n${stderr.trim().slice(0, 600)}\n ` : "was not found.";
      throw createSetupError(
        `PostgreSQL needs a small C library that is built at first use, and the compiler cc ${reason} Install one: apt install gcc libc6-dev`,
      );
    }
    chmodSync(draft, 0o755);
  });
}
