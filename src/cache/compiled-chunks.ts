// Keeps V8's bytecode of Faultline's own large chunks between commands, because compiling them is a third of a small run.
//
// Node.js accepts bytecode only for scripts, and not for modules. So scripts/bundle/cached-chunks.mjs turns the code of each large
// chunk into the text of a function, which the chunk passes to `compileChunk`. This file must not import such a chunk.
import { createHash } from "node:crypto";
import { cachedDataVersionTag } from "node:v8";
import { runInThisContext, Script } from "node:vm";
import { openSealedStore, type SealedStore } from "./sealed-store.ts";

/** One version of Faultline needs about 3 MB for each version of Node.js. */
const STORE_BYTES_MAX = 64 * 1_024 * 1_024;

export interface ChunkPlace {
  readonly url: string;
  /** The line of the chunk's file on which the text begins, from 0. Stack traces and source maps then fit that file. */
  readonly line: number;
  /** A hash of the text. */
  readonly hash: string;
}

let opened: { readonly store: SealedStore | undefined } | undefined;
const unsaved: { readonly key: Buffer; readonly script: Script }[] = [];

/** @returns the function that the text defines. */
export function compileChunk({ url, line, hash }: ChunkPlace, text: string): unknown {
  // A test runner may load Faultline into a vm context, whose globals a script of the main context would not see.
  if (runInThisContext("globalThis") !== globalThis)
    // oxlint-disable-next-line no-eval -- The text is the package's own code, and only eval runs it in this context.
    return (0, eval)(`${"\n".repeat(line)}${text}\n//# sourceURL=${url}`);
  const { store } = (opened ??= { store: openStore() });
  const key = createHash("sha256")
    .update(`${process.version} ${process.arch} ${cachedDataVersionTag()} ${url} ${hash}`)
    .digest();
  const cachedData = store?.read(key);
  const script = new Script(text, { filename: url, lineOffset: line, cachedData });
  if (store !== undefined && (cachedData === undefined || script.cachedDataRejected === true))
    unsaved.push({ key, script });
  return script.runInThisContext();
}

/** Saves the chunks that had no bytecode. Call it after their work: only functions that have been called are compiled. */
export function saveCompiledChunks(): void {
  const store = opened?.store;
  if (store === undefined || unsaved.length === 0) return;
  try {
    for (const { key, script } of unsaved.splice(0)) store.write(key, script.createCachedData());
    store.trim();
  } catch {
    // With a full disk or a removed folder, the next command compiles again.
  }
}

/** @returns `undefined` if there is no cache. Saved bytecode lacks the counters that coverage needs. */
function openStore(): SealedStore | undefined {
  const { FAULTLINE_CODE_CACHE, NODE_V8_COVERAGE } = process.env;
  if (FAULTLINE_CODE_CACHE === "off" || NODE_V8_COVERAGE) return undefined;
  return openSealedStore("chunks", STORE_BYTES_MAX);
}
