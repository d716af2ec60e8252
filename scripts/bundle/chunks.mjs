// Assigns modules to chunks. Two modules share a chunk if the same entry points load them, so an import loads little that it does not use.
import { createHash } from "node:crypto";
import { posix } from "node:path";

/** Compiling this many characters costs less than loading a file. */
const SMALL = 5_000;

/**
 * @typedef {object} Module
 * @property {string} path  Path in dist if it were a file of its own.
 * @property {string} side  Modules of different sides never share a chunk.
 * @property {number} size  Characters of its code.
 * @property {boolean} isLight  True if as an entry point it must not load the core.
 * @property {boolean} isShareable  True if any entry point of its side may load it without need.
 * @property {readonly string[]} imports  Ids of the modules that it imports statically.
 * @property {readonly string[]} lazyImports  Ids of those that it imports dynamically.
 */

/**
 * @param {Map<string, Module>} modules  By id.
 * @param {readonly string[]} roots  Ids of the modules at which a process can begin to load the package.
 * @param {readonly string[]} bases.common  Ids of the entry points that every run loads. Their modules are the core.
 * @param {string} bases.allPacks  Id of the module that loads all packs, as every other verb and entry point does.
 * @returns {Map<string, string>} The path of each module's chunk, without extension, by id.
 */
export function assignChunks(modules, roots, { common, allPacks }) {
  const core = new Set(common.flatMap((id) => [...reachFrom(id, modules)]));
  const loadedBy = findLoaders(modules, roots, { core, allPacks });
  for (const id of findFragments(modules, loadedBy)) loadedBy.set(id, new Set(["fragments"]));
  const chunks = new Map();
  for (const ids of Map.groupBy(modules.keys(), (id) => [...loadedBy.get(id)].sort().join()).values()) {
    const levels = assignLevels(ids, modules);
    for (const members of Map.groupBy(ids, (id) => `${modules.get(id).side} ${levels.get(id)}`).values()) {
      const name = nameChunk(members.map((id) => modules.get(id)));
      for (const id of members) chunks.set(id, name);
    }
  }
  return chunks;
}

/**
 * The entry points that load each module. Only a light one counts for the modules of the core, and only one that can come before
 * the import of all packs counts for theirs. Any other may load more than it uses, and so splits none of those chunks.
 */
function findLoaders(modules, roots, { core, allPacks }) {
  const packs = reachFrom(allPacks, modules);
  const findBase = (id) => (core.has(id) ? ["core"] : packs.has(id) ? ["packs"] : []);
  const loadedBy = new Map([...modules.keys()].map((id) => [id, new Set(findBase(id))]));
  const seen = new Set();
  const visit = (entry, had) => {
    const key = `${entry} ${had.core} ${had.packs}`;
    if (seen.has(key)) return;
    seen.add(key);
    const reached = [...reachFrom(entry, modules)];
    const has = {
      core: had.core || !modules.get(entry).isLight,
      packs: had.packs || reached.includes(allPacks),
    };
    for (const id of reached) {
      if (!has[findBase(id)[0]]) loadedBy.get(id).add(entry);
      for (const lazy of modules.get(id).lazyImports) visit(lazy, has);
    }
  };
  for (const root of roots) visit(root, { core: false, packs: false });
  return loadedBy;
}

/** Small modules that many entry points share. Each would be a file of its own, so they share one. */
function findFragments(modules, loadedBy) {
  const isSmall = (id) => modules.get(id).isShareable && modules.get(id).size < SMALL && loadedBy.get(id).size > 4;
  return [...modules.keys()].filter((id) => isSmall(id) && [...reachFrom(id, modules)].every(isSmall));
}

function reachFrom(entry, modules) {
  const reached = new Set([entry]);
  for (const id of reached) for (const next of modules.get(id).imports) reached.add(next);
  return reached;
}

/** An import of another side raises the level. Chunks of one side and level then import each other in one direction only. */
function assignLevels(ids, modules) {
  const levels = new Map(ids.map((id) => [id, 0]));
  for (let isChanged = true; isChanged;) {
    isChanged = false;
    for (const id of ids) {
      const { side, imports, path } = modules.get(id);
      for (const imported of imports.filter((one) => levels.has(one))) {
        const level = levels.get(imported) + (modules.get(imported).side === side ? 0 : 1);
        if (level <= levels.get(id)) continue;
        if (level > ids.length) throw new Error(`${path} depends on an import cycle between programs and the engine.`);
        levels.set(id, level);
        isChanged = true;
      }
    }
  }
  return levels;
}

/** A chunk lies in the innermost folder that has all its modules. Its name is its side and a hash of their paths. */
function nameChunk(members) {
  const paths = members.map(({ path }) => path);
  let folder = posix.dirname(paths[0]);
  while (folder !== "." && !paths.every((path) => path.startsWith(`${folder}/`))) folder = posix.dirname(folder);
  // Frames of programs and components are recognised by their top folder, also if a chunk has modules of both.
  if (folder === "." && members[0].side === "program") folder = "programs";
  return posix.join(
    folder,
    `${members[0].side}-${createHash("sha256").update(paths.toSorted().join()).digest("hex").slice(0, 8)}`,
  );
}
