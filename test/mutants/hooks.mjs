// Module hooks for `dist/PATH.js?mutant=ID`. A module that depends on the mutant is compiled from its source. Every other
// import leads to the build, whose code is shared by all bugs and already optimised.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { transformSync } from "rolldown/utils";
import { catalogue, mutateSources, PAIRED, PROBED, probeSources, root } from "./catalogue.mjs";

const DIST = new URL("../../dist/", import.meta.url).href;
/** Relative imports of compiled code, which has no imports of types. */
const IMPORT = /(?:\bfrom |\bimport ?\(?)"(\.[^"]*\.ts)"/g;

const compiled = new Map();
const mutants = new Map();

export function resolve(specifier, context, next) {
  const id = findMutantId(specifier) ?? findMutantId(context.parentURL);
  if (id === undefined || !/^(\.|file:)/.test(specifier)) return next(specifier, context);
  const url = new URL(specifier, context.parentURL).href.replace(/\?.*/, "").replace(/\.ts$/, ".js");
  if (!url.startsWith(DIST)) return next(specifier, context);
  return { url: dependsOnBug(findSource(url), id) ? `${url}?mutant=${id}` : url, format: "module", shortCircuit: true };
}

export function load(url, context, next) {
  const id = findMutantId(url);
  if (id === undefined) return next(url, context);
  const path = findSource(url);
  const mutated = getMutant(id).sources.get(path);
  const source = mutated === undefined ? readModule(path).code : compile(path, mutated);
  return { format: "module", source, shortCircuit: true };
}

/** Makes a mutant known that is not in the catalogue. */
export function addMutant(mutant) {
  mutants.set(mutant.id, { sources: mutateSources(mutant) });
}

function findMutantId(url) {
  return /\?mutant=(\w+)$/.exec(url ?? "")?.[1];
}

function findSource(url) {
  return join(root, "src", relative(fileURLToPath(DIST), fileURLToPath(url)).replace(/\.js$/, ".ts"));
}

function getMutant(id) {
  if (!mutants.has(id)) {
    const hasSwitches = id === PROBED || id === PAIRED;
    const sources = hasSwitches ? probeSources(id) : mutateSources(catalogue.find((one) => one.id === id));
    mutants.set(id, { sources });
  }
  return mutants.get(id);
}

function dependsOnBug(path, id) {
  const { sources } = getMutant(id);
  return [...sources.keys()].some((mutated) => listDependencies(path).has(mutated));
}

/** A module and all that it imports, directly or not. */
function listDependencies(path) {
  const module = readModule(path);
  if (module.dependencies === undefined) {
    module.dependencies = new Set([path]);
    for (const one of module.dependencies) for (const next of readModule(one).imports) module.dependencies.add(next);
  }
  return module.dependencies;
}

function readModule(path) {
  if (!compiled.has(path)) {
    const code = compile(path, readFileSync(path, "utf8"));
    const imports = [...code.matchAll(IMPORT)].map(([, name]) => join(dirname(path), name)).filter(existsSync);
    compiled.set(path, { code, imports });
  }
  return compiled.get(path);
}

function compile(path, source) {
  const { code, errors } = transformSync(path, source, { typescript: { onlyRemoveTypeImports: true } });
  if (errors.length > 0) throw new Error(`${path} does not parse: ${errors[0].message}`);
  return code;
}
