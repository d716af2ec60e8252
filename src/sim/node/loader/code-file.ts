import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { dirname, extname } from "node:path";
import { pathToFileURL } from "node:url";
import { commonBody } from "./common-code.ts";
import { esCode } from "./es-code.ts";
import { packageOf } from "./packages.ts";
import { isTypeScript, withoutTypes } from "./typescript.ts";

export type Format = "commonjs" | "module" | "json" | "addon";

/** A file of a program, as it was when this process first read it: all nodes and runs of a process see the same. */
export interface CodeFile {
  readonly format: Format;
  /** JavaScript, or data. */
  readonly text: string;
  /** Of the file itself. */
  readonly sha256: string;
}

/** Hears of each file that a program loads. */
export type FileListener = (path: string, sha256: string) => void;

const known = new Map<string, CodeFile>();

/** @throws {SyntaxError} for TypeScript that is none. */
export function codeFile(path: string): CodeFile {
  let file = known.get(path);
  if (file === undefined) {
    const bytes = readFileSync(path);
    const source = bytes.toString("utf8").replace(/^\uFEFF/, "");
    const sha256 = createHash("sha256").update(bytes).digest("hex");
    file = { ...read(path, source), sha256 };
    known.set(path, file);
  }
  return file;
}

function read(path: string, source: string): Omit<CodeFile, "sha256"> {
  const named = formatByName(path);
  const textAs = (isModule: boolean): string => (isTypeScript(path) ? withoutTypes(path, source, isModule) : source);
  if (named !== undefined) return { format: named, text: textAs(named === "module") };
  const text = textAs(false);
  if (!/\b(?:import|export|await)\b/.test(source) || isCommon(path, text)) return { format: "commonjs", text };
  const asModule = textAs(true);
  return isModule(path, asModule) ? { format: "module", text: asModule } : { format: "commonjs", text };
}

/**
 * @returns nothing where only the file's text tells.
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
      const type = packageOf(dirname(path))?.json.type;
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
