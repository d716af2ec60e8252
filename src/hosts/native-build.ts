// Builds the C code in `native`. A packed package carries the results, and elsewhere they are built at first use.
import { hash } from "node:crypto";
import { spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { createAtomically } from "../cache/cache-folder.ts";
import { findCodeFolder } from "./cache.ts";
import { createSetupError, type Product } from "./setup-error.ts";

const SOURCES = fileURLToPath(new URL("../../native", import.meta.url));
const PACKED_FOLDER = fileURLToPath(new URL("../../dist/native", import.meta.url));

/** One file that is built from all sources in some folders of `native`. */
export interface NativeBuild {
  readonly folders: readonly string[];
  /** The start and the end of its file name. */
  readonly name: readonly [string, string];
  readonly flags: readonly string[];
  /** The only processor that it supports, as Node.js names it. */
  readonly arch?: string;
}

/** The trapping mode needs no library: undefined behaviour ends the run as a crash of the kernel, with the offset for addr2line. */
const SANITIZER_FLAGS =
  process.env["FAULTLINE_SANITIZE"] === "1" ? ["-g", "-fsanitize=undefined", "-fsanitize-undefined-trap-on-error"] : [];

export const LOCKSTEP: NativeBuild = {
  folders: ["disk", "postgres"],
  name: ["lockstep", ".so"],
  flags: ["-shared", "-fPIC", "-ldl", "-lrt", ...SANITIZER_FLAGS],
};

/** Coroutines switch the thread pointer and the stack, which stack protectors and shadow stacks would take for an attack. */
export const THREADED: NativeBuild = {
  folders: ["disk", "core", "threaded"],
  name: ["threaded", ".so"],
  flags: [
    "-shared",
    "-fPIC",
    "-fvisibility=hidden",
    "-fno-stack-protector",
    "-fcf-protection=none",
    "-Wl,-z,now,-z,initfirst,-Bsymbolic",
    "-ldl",
    ...SANITIZER_FLAGS,
  ],
  arch: "x64",
};

/** An executable without a C library, for the key `command`. Its functions for system calls leave parameters unused. */
export const COMMAND: NativeBuild = {
  folders: ["disk", "core", "command", "runtime"],
  name: ["command", ""],
  flags: [
    "-fPIE",
    "-static-pie",
    "-nostdlib",
    "-fvisibility=hidden",
    "-fno-stack-protector",
    "-fcf-protection=none",
    "-Wno-unused-parameter",
    "-Wl,-z,relro",
    ...SANITIZER_FLAGS,
  ],
  arch: "x64",
};

export const LAUNCH: NativeBuild = {
  folders: ["launch"],
  name: ["launch", ""],
  flags: ["-fPIE", "-pie", "-fno-stack-protector", ...SANITIZER_FLAGS],
  arch: "x64",
};

/** The namespaces, the links and the disks of a live run. */
export const LIVE: NativeBuild = {
  folders: ["live"],
  name: ["live", ""],
  flags: ["-fPIE", "-pie", ...SANITIZER_FLAGS],
  arch: "x64",
};

/** The file name changes with the source, so that an old build is never loaded. */
export function nameBuild(build: NativeBuild): string {
  const digest = hash(
    "sha256",
    Buffer.concat([...listFiles(build).map((path) => readFileSync(path)), Buffer.from(build.flags.join())]),
  );
  return `${build.name[0]}-${process.arch}-${digest.slice(0, 16)}${build.name[1]}`;
}

/** Paths of a build, in the order in which to try them. One that needs another libc does not load. */
export function* listBuilds(build: NativeBuild, product: Product): Generator<string> {
  const name = nameBuild(build);
  const packed = join(PACKED_FOLDER, name);
  if (existsSync(packed)) yield packed;
  const cached = join(findCodeFolder(product), name);
  if (existsSync(cached)) yield cached;
  compile(build, cached, product);
  yield cached;
}

/** Builds everything for a package that is being packed. A package without the builds works too, where there is a compiler. */
export function packBuilds(): void {
  rmSync(PACKED_FOLDER, { recursive: true, force: true });
  if (process.platform !== "linux" || spawnSync("cc", ["--version"]).status !== 0) return;
  mkdirSync(PACKED_FOLDER);
  for (const build of [LOCKSTEP, THREADED, COMMAND, LAUNCH, LIVE].filter(
    ({ arch = process.arch }) => arch === process.arch,
  ))
    compile(build, join(PACKED_FOLDER, nameBuild(build)), { program: "native", title: "The package" });
}

/** The arguments of the compiler. */
export function listCompilerArguments(build: NativeBuild, output: string): string[] {
  const sources = listFiles(build).filter((path) => path.endsWith(".c"));
  return ["-O2", "-Wall", "-Wextra", "-o", output, ...sources, ...build.flags];
}

function listFiles({ folders }: NativeBuild): string[] {
  return folders.flatMap((folder) =>
    readdirSync(join(SOURCES, folder))
      .filter((name) => /\.[ch]$/.test(name))
      .sort()
      .map((name) => join(SOURCES, folder, name)),
  );
}

/** @throws {ScenarioError} without a working C compiler. */
function compile(build: NativeBuild, path: string, product: Product): void {
  createAtomically(path, (draft) => {
    const { status, error, stderr } = spawnSync("cc", listCompilerArguments(build, draft), { encoding: "utf8" });
    if (status !== 0) {
      if (error === undefined && /No space left on device|Disk quota exceeded/.test(stderr))
        throw createSetupError(
          product,
          `${product.title} builds its C code at first use, and ${dirname(path)} or ${tmpdir()} is full. Free some space there, or set XDG_CACHE_HOME and TMPDIR.`,
        );
      const reason = error === undefined ? `failed:\n${stderr.trim().slice(0, 600)}\n ` : "was not found.";
      throw createSetupError(product, describeFailedBuild(build, product, reason));
    }
    chmodSync(draft, 0o755);
  });
}

/** @param reason  The rest of a sentence about the compiler. */
function describeFailedBuild(build: NativeBuild, { title }: Product, reason: string): string {
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } };
  const glibc = header.glibcVersionRuntime;
  if (glibc === undefined)
    return build === COMMAND
      ? `${title} needs a kernel that only the headers of glibc can build, and this machine has another C library. Install the packed package from npm, whose build runs everywhere.`
      : `${title} needs glibc, and this machine has another C library, such as musl. Use Debian or Ubuntu, or run the server as a \`command\` node.`;
  const isPacked = existsSync(join(PACKED_FOLDER, nameBuild(build)));
  const why =
    isPacked && build !== COMMAND ? `\n  The packed one does not load with this machine's glibc ${glibc}.` : "";
  return `${title} needs a small C library that is built at first use, and the compiler cc ${reason} Install one: apt install gcc libc6-dev${why}`;
}
