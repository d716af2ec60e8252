import { posix } from "node:path";
import ts from "typescript";
import { PROTOCOLS, FOLDERS, type Folder } from "./architecture-table.ts";

/** The folder of a file under `src/`, or `undefined` if the table has none for it. */
export function folderOf(file: string): Folder | undefined {
  if (PROTOCOLS.files.test(file)) return PROTOCOLS;
  const folders = FOLDERS.filter(({ path }) => file === path || file.startsWith(`${path}/`));
  return folders.sort((a, b) => b.path.length - a.path.length)[0];
}

/** Several tests read all sources, and parsing is most of their time. */
function remember<Result>(parse: (text: string) => Result): (text: string) => Result {
  const results = new Map<string, Result>();
  return (text) => results.get(text) ?? (results.set(text, parse(text)).get(text) as Result);
}

/** Every module a file imports: by statement, for types only, or by a call. */
export const importsOf = remember((text) =>
  ts.preProcessFile(text, true, true).importedFiles.map(({ fileName }) => fileName),
);

/**
 * Judges imports by the table.
 *
 * @param files  Path under `src/` → source text.
 * @returns One line for each import that may not be, and for each file without a folder.
 */
export function forbiddenImports(files: ReadonlyMap<string, string>): string[] {
  const found: string[] = [];
  for (const [file, text] of files) {
    const folder = folderOf(file);
    if (folder === undefined) {
      found.push(`${file} is in no folder of the table.`);
      continue;
    }
    for (const imported of importsOf(text)) {
      if (!imported.startsWith(".")) {
        if (folder.packages !== undefined && !folder.packages.includes(imported))
          found.push(`${file} (${folder.path}) imports the package ${imported}.`);
        continue;
      }
      const target = posix.join(posix.dirname(file), imported);
      const other = folderOf(target);
      const isAllowed =
        other !== undefined &&
        (other.path === folder.path || folder.mayImport.includes("*") || folder.mayImport.includes(other.path));
      if (!isAllowed) found.push(`${file} (${folder.path}) imports ${target} (${other?.path ?? "no folder"}).`);
    }
  }
  return found;
}

/** The first cycle of imports, as the files on it; empty when there is none. */
export function findCycle(files: ReadonlyMap<string, string>): string[] {
  const done = new Set<string>();
  const path: string[] = [];
  const visit = (file: string): string[] => {
    const place = path.indexOf(file);
    if (place >= 0) return [...path.slice(place), file];
    const text = files.get(file);
    if (done.has(file) || text === undefined) return [];
    path.push(file);
    for (const imported of importsOf(text)) {
      if (!imported.startsWith(".")) continue;
      const cycle = visit(posix.join(posix.dirname(file), imported));
      if (cycle.length > 0) return cycle;
    }
    path.pop();
    done.add(file);
    return [];
  };
  for (const file of files.keys()) {
    const cycle = visit(file);
    if (cycle.length > 0) return cycle;
  }
  return [];
}

/** The texts in a source file: every string, and the fixed parts of templates. */
export function textsOf(text: string, hasPatterns = false): string[] {
  const { texts, patterns } = readLiterals(text);
  return hasPatterns ? [...texts, ...patterns] : texts;
}

const readLiterals = remember((text) => {
  const texts: string[] = [];
  const patterns: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isRegularExpressionLiteral(node)) patterns.push(node.text);
    if (ts.isStringLiteralLike(node) || ts.isTemplateHead(node) || ts.isTemplateMiddleOrTemplateTail(node))
      texts.push(node.text);
    ts.forEachChild(node, visit);
  };
  const options = { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone };
  visit(ts.createSourceFile("file.ts", text, options));
  return { texts, patterns };
});

/** The names that a file imports or exports from other files of ours, each with that file. A namespace has the name `*`. */
export function namesFrom(file: string, text: string): { name: string; from: string }[] {
  return [...text.matchAll(/(?:import|export) (?:type )?(\{[^}]*\}|\* as \w+) from "(\.[^"]*)"/g)].flatMap(
    ([, list, path]) => {
      const names = list!.startsWith("*")
        ? ["*"]
        : [...list!.matchAll(/[{,]\s*(?:type )?(\w+)/g)].map(([, name]) => name!);
      return names.map((name) => ({ name, from: posix.join(posix.dirname(file), path!) }));
    },
  );
}

/** The lines of a file and of all that it imports statically, without imports of types and without packs. */
export function countImportedLines(files: ReadonlyMap<string, string>, entry: string): number {
  const reached = new Set([entry]);
  let lines = 0;
  for (const file of reached) {
    const text = files.get(file) ?? "";
    lines += text.split("\n").length - 1;
    for (const [, path] of text.matchAll(/^(?:import|export) (?!type )(?:[^;]*? from )?"(\.[^"]+)"/gm)) {
      const imported = posix.join(posix.dirname(file), path!);
      if (!imported.startsWith("packs/")) reached.add(imported);
    }
  }
  return lines;
}
