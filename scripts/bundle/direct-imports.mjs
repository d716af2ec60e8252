// A dynamic import leads to the small file at its source's own path, which re-exports from a chunk. This sends it straight to that
// chunk, so that a command loads one file less, and the package does without the small one.
import { posix } from "node:path";

const REEXPORT = /^import \{ ([^}]*) \} from "(\.[^"]*)";\s*export \{ ([^}]*) \};\s*$/;

/**
 * @param {readonly object[]} output  The files of the bundler.
 * @param {readonly string[]} roots  Paths of the files that the package has anyway.
 * @returns {object[]} The files, with `code` and `dynamicImports` changed. No line moves, so their source maps still fit.
 */
export function withDirectImports(output, roots) {
  const reexports = new Map(
    output.filter(({ fileName }) => !roots.includes(fileName)).map((file) => [file.fileName, readReexport(file)]),
  );
  return output.map((file) => {
    const { fileName, source, imports, moduleIds } = file;
    let { code } = file;
    const dynamicImports = (file.dynamicImports ?? []).map((target) => {
      const reexport = reexports.get(target);
      if (reexport === undefined) return target;
      const direct = `${formatImport(fileName, reexport.chunk)}.then((chunk) => ({ ${reexport.members.join(", ")} }))`;
      const parts = code.split(formatImport(fileName, target));
      if (parts.length === 1) throw new Error(`${fileName} imports ${target} in an unknown way.`);
      code = parts.join(direct);
      return reexport.chunk;
    });
    return { fileName, source, imports, moduleIds, code, dynamicImports };
  });
}

/** @returns `undefined` unless the file only re-exports from one chunk. */
function readReexport({ fileName, code = "" }) {
  const [, imported, from, exported] = REEXPORT.exec(code) ?? [];
  if (imported === undefined) return undefined;
  const inChunk = new Map(splitNames(imported).map(([name, local]) => [local, name]));
  const members = splitNames(exported).map(([local, name]) => `${name}: chunk.${inChunk.get(local)}`);
  return { chunk: posix.join(posix.dirname(fileName), from), members };
}

/** `a, b as c` gives `[[a, a], [b, c]]`. */
function splitNames(list) {
  return list.split(", ").map((entry) => {
    const [name, alias = name] = entry.split(" as ");
    return [name, alias];
  });
}

function formatImport(importer, target) {
  const path = posix.relative(posix.dirname(importer), target);
  return `import("${path.startsWith("../") ? path : `./${path}`}")`;
}
