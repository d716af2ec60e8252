import { cpSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { installCopy } from "./installed-copy.ts";
import { INSTALL, pages, snippetsOf, TUTORIALS, type Snippet } from "./snippets.ts";

/** A page shows this file. It is not copied, because it would change every command. */
export const CONFIG_FILE = "faultline.config.yaml";

/** Where a snippet stands: `docs/extend/ports.md:12`. */
export function placeOf(snippet: Snippet): string {
  return `${snippet.page}:${String(snippet.line)}`;
}

export interface ReadersFolder {
  readonly folder: string;
  readonly snippets: readonly Snippet[];
  /** Snippets in some languages, each after its place. */
  of(...languages: string[]): [string, Snippet][];
}

/** What a reader has who copies everything: the files of the pages, and the package installed beside them. */
export function readersFolder(): ReadersFolder {
  const folder = mkdtempSync(join(tmpdir(), "faultline-docs-"));
  installCopy(folder);
  for (const name of ["vitest", "fast-check", "@types", "ioredis", "express", "pg"])
    symlinkSync(resolve("node_modules", name), join(folder, "node_modules", name));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }\n');
  for (const name of ["docs", "examples"]) symlinkSync(resolve(name), join(folder, name));
  // A page keeps a regression case there.
  cpSync("scenarios", join(folder, "scenarios"), { recursive: true });
  // The last is the template of the only packaged page with a snippet.
  const snippets = [...pages(), "scripts/reference/programs.md"]
    .filter((page) => page !== INSTALL && !TUTORIALS.includes(page))
    .flatMap(snippetsOf);
  for (const { file, text } of snippets)
    if (file !== undefined && file !== CONFIG_FILE) writeFileSync(join(folder, file), text);
  return {
    folder,
    snippets,
    of: (...languages) =>
      snippets.filter(({ language }) => languages.includes(language)).map((snippet) => [placeOf(snippet), snippet]),
  };
}
