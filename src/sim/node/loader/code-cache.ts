// Keeps the work of the loader on disk between commands: files without their types, rewritten modules, and V8's bytecode.
//
// The key of an entry is a hash of all that the work depends on: the file's name and text, the code that rewrites it, and V8 with its
// flags. No entry is ever out of date, and a run is the same with and without it.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { cachedDataVersionTag, deserialize, serialize } from "node:v8";
import { Script } from "node:vm";
import { isPrivateFolder, listCacheFolders } from "../../../cache/cache-folder.ts";
import { outsideNodes as outside, sandbox } from "../patches/sandbox.ts";
import { SealedStore } from "../../../cache/sealed-store.ts";
import { adaptVitestCoverage } from "./vitest-coverage.ts";

const STORE_BYTES_MAX = 256 * 1_024 * 1_024;
/** Less new JavaScript is compiled faster than it is saved, in characters. */
const WORTH_SAVING = 50_000;
/** Stripping the types of a character takes about as long as compiling this many. */
const TRANSLATION_WEIGHT = 100;

interface Unsaved {
  readonly key: Buffer;
  readonly weight: number;
  readonly createEntry: () => unknown;
}

interface CodeCache {
  readonly store: SealedStore;
  /** Hash of the loader and of V8. */
  readonly version: Buffer;
  readonly unsaved: Unsaved[];
}

/** @returns `undefined` if there is no cache. Saved bytecode lacks the counters that coverage needs. */
function openCodeCache(): CodeCache | undefined {
  const { FAULTLINE_CODE_CACHE, NODE_V8_COVERAGE } = process.env;
  if (adaptVitestCoverage() || FAULTLINE_CODE_CACHE === "off" || NODE_V8_COVERAGE) return undefined;
  const parent = listCacheFolders().find(isPrivateFolder);
  if (parent === undefined || !isPrivateFolder(join(parent, "code"))) return undefined;
  try {
    const hash = createHash("sha256").update(`${process.version} ${process.arch} ${cachedDataVersionTag()}`);
    const { url } = import.meta;
    // The code in this folder and the compiler of TypeScript decide what a file becomes.
    for (const name of readdirSync(new URL(".", url)).sort())
      if (/(?<!\.d)\.c?[jt]s$/.test(name)) hash.update(readFileSync(new URL(name, url)));
    hash.update(readFileSync(createRequire(url).resolve("jiti/package.json")));
    return { store: new SealedStore(join(parent, "code"), STORE_BYTES_MAX), version: hash.digest(), unsaved: [] };
  } catch {
    // A bundler has moved these files.
    return undefined;
  }
}

/** @returns the entry for these inputs, and a function that saves another one after the run. */
function lookUp(inputs: readonly string[]): { entry?: unknown; replace?: (next: Omit<Unsaved, "key">) => void } {
  return outside(() => {
    const cache = sandbox.cached(openCodeCache);
    if (cache === undefined) return {};
    const hash = createHash("sha256").update(cache.version);
    for (const input of inputs) {
      // UTF-8 has one replacement for all lone surrogates.
      const encoding = /\p{Surrogate}/u.test(input) ? "utf16le" : "utf8";
      hash.update(`${encoding} ${input.length}:`).update(input, encoding);
    }
    const key = hash.digest();
    const content = cache.store.read(key);
    return {
      entry: content && (deserialize(content) as unknown),
      replace: (next) => void cache.unsaved.push({ ...next, key }),
    };
  });
}

/** The result of `translate`, which must depend on `inputs` alone. */
export function translateCached(inputs: readonly string[], translate: () => string): string {
  const { entry, replace } = lookUp(["text", ...inputs]);
  if (entry !== undefined) return entry as string;
  const text = translate();
  replace?.({ weight: TRANSLATION_WEIGHT * text.length, createEntry: () => text });
  return text;
}

export interface Compilation<Rewritten> {
  readonly format: string;
  readonly filename: string;
  readonly text: string;
  /** The slow work before V8's. Its result depends on the text alone, and `v8.serialize` accepts it. */
  readonly rewrite: () => Rewritten;
  /** The code of the script; `before` is on the first line, and does not count for columns. */
  readonly wrap: (rewritten: Rewritten) => { readonly before: string; readonly rest: string };
}

/** Rewrites and compiles a file. @throws {SyntaxError} */
export function compileCached<Rewritten>(work: Compilation<Rewritten>): { script: Script; rewritten: Rewritten } {
  const { format, filename, text } = work;
  const { entry, replace } = lookUp([format, filename, text]);
  const { rewritten, cachedData } = (entry ?? { rewritten: work.rewrite() }) as {
    rewritten: Rewritten;
    cachedData?: Buffer;
  };
  const { before, rest } = work.wrap(rewritten);
  const script = new Script(before + rest, { filename, columnOffset: -before.length, cachedData });
  // After the run, the bytecode also has the functions that were called.
  if (cachedData === undefined || script.cachedDataRejected === true)
    replace?.({ weight: text.length, createEntry: () => ({ rewritten, cachedData: script.createCachedData() }) });
  return { script, rewritten };
}

/** Saves what was compiled since the last call. Call it after a run. */
export function saveCompiledCode(): void {
  const cache = sandbox.cached(openCodeCache);
  const unsaved = cache?.unsaved.splice(0) ?? [];
  if (cache === undefined || unsaved.reduce((sum, { weight }) => sum + weight, 0) < WORTH_SAVING) return;
  try {
    try {
      for (const { key, createEntry } of unsaved) cache.store.write(key, serialize(createEntry()));
    } finally {
      cache.store.trim();
    }
  } catch {
    // With a full disk or a removed folder, the next command compiles again.
  }
}
