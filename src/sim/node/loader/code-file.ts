import { readFileSync } from "node:fs";
import { dirname, extname } from "node:path";
import { pathToFileURL } from "node:url";
import { adaptBcryptjs } from "../api/codecs/password-hashes.ts";
import { sandbox } from "../patches/sandbox.ts";
import { commonBody } from "./common-code.ts";
import { esCode } from "./es-code.ts";
import { findPackage } from "./packages.ts";
import { hasPlainNamespaces, keepsUnusedImports } from "./tsconfig-paths.ts";
import { isTypeScript, needsModule, unwrapNamespaces, withoutTypes } from "./typescript.ts";
import { hashSource } from "../../../data/source-hash.ts";

export type Format = "commonjs" | "module" | "json" | "addon";

/** A source file of a program, as first read. All nodes and runs of this process share it. */
export interface CodeFile {
  /** Its format for `import`, and as an entry file. */
  readonly format: Format;
  /** JavaScript or JSON. */
  readonly text: string;
  /** Hash of the file on disk; empty for a file that the node has written, which no other node shares. */
  readonly sha256: string;
}

/** Called for each file that a program loads. */
export type FileListener = (path: string, sha256: string) => void;

const createFileCache = (): Map<string, CodeFile> => new Map();

/** A file of the host. @throws {SyntaxError} for invalid TypeScript. */
export function codeFile(path: string): CodeFile {
  const known = sandbox.cached(createFileCache);
  let file = known.get(path);
  if (file === undefined) {
    const bytes = readFileSync(path);
    const sha256 = hashSource(bytes);
    file = { ...read(path, adaptBcryptjs(path, decode(bytes))), sha256 };
    known.set(path, file);
  }
  return file;
}

/** A file that a node has written. @throws {SyntaxError} for invalid TypeScript. */
export function writtenCodeFile(path: string, bytes: Buffer): CodeFile {
  return { ...read(path, decode(bytes)), sha256: "" };
}

/**
 * True if `require` loads the file as an ES module. The `type` of a package applies to files without an extension, and to extensions that
 * Node.js knows. For any other file the syntax decides.
 */
export function isRequiredAsModule(path: string, { format, text }: CodeFile): boolean {
  if (/\.[cm]?js$/.test(path) || extname(path) === "" || isTypeScript(path)) return format === "module";
  return !isCommon(path, text) && isModule(path, text);
}

function decode(bytes: Buffer): string {
  return bytes.toString("utf8").replace(/^\uFEFF/, "");
}

function read(path: string, source: string): Omit<CodeFile, "sha256"> {
  const named = formatByName(path);
  const textAs = (isModule: boolean): string => {
    if (!isTypeScript(path)) return source;
    const text = withoutTypes(path, source, { isModule, keepsImports: isModule && keepsUnusedImports(path) });
    const unwrapped = unwrapNamespaces(text);
    return unwrapped !== text && hasPlainNamespaces(path) ? unwrapped : text;
  };
  if (named !== undefined) return { format: named, text: textAs(named === "module") };
  const text = textAs(false);
  if (needsModule(text)) return { format: "module", text: textAs(true) };
  if (!/\b(?:import|export|await)\b/.test(source) || isCommon(path, text)) return { format: "commonjs", text };
  const asModule = textAs(true);
  return isModule(path, asModule) ? { format: "module", text: asModule } : { format: "commonjs", text };
}

/**
 * @returns `undefined` if the format depends on the file's content.
 * @see https://nodejs.org/docs/latest-v20.x/api/packages.html#determining-module-system
 */
function formatByName(path: string): Format | undefined {
  switch (extname(path)) {
    case ".mjs":
    case ".mts":
      return "module";
    case ".cjs":
    case ".cts":
      return "commonjs";
    case ".json":
      return "json";
    case ".node":
      return "addon";
    default: {
      const type = findPackage(dirname(path))?.json.type;
      return type === "module" || type === "commonjs" ? type : undefined;
    }
  }
}

function isCommon(path: string, text: string): boolean {
  try {
    commonBody(path, text);
    return true;
  } catch {
    return false;
  }
}

function isModule(path: string, text: string): boolean {
  try {
    return esCode(pathToFileURL(path).href, text).isModule;
  } catch {
    return false;
  }
}
