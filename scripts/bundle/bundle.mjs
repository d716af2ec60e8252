// Bundles src into chunks that the command line and all entry points share: Node.js needs about 1 ms for each file that it loads.
// Each source also gets a small file at its own path that re-exports it, so every import of dist reaches the same module.
// Most of those serve only tests, and the package leaves them out.
import { readdirSync, readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join, posix, relative } from "node:path";
import { rolldown } from "rolldown";
import { minify, transformSync } from "rolldown/utils";
import { toCachedChunk } from "./cached-chunks.mjs";
import { assignChunks } from "./chunks.mjs";
import { withDirectImports } from "./direct-imports.mjs";
import { leanD3Node } from "./lean-d3-node.mjs";
import { leanYargs } from "./lean-yargs.mjs";
import { formatLicences } from "./licences.mjs";
import { listRequireEntries } from "./require-entries.mjs";
import { failOnWarning } from "./warnings.mjs";

/** Packages that most commands load, or of which we use a small part. All others stay imports. */
const BUNDLED = /^(d3-scale|d3-shape|diff|dockerfile-ast|pure-rand|seedrandom|tar|yaml|yargs|zod)(\/|$)/;
/** Code of programs and components. It has chunks of its own, so that `stack-frames.ts` can recognise a frame by its file. */
const PROGRAM = /^(components|ports|live|programs)\/(?!define-program\.)/;
/** Entry points that every run loads. */
const COMMON =
  /^(cli\/run|output\/console\/story|lab\/scenario\/load-yaml|packs\/component-rules\/ha\/story\/cluster-stories)\.js$/;
/** Entry points that must load without the simulator: the help of the command line, and production code. */
const LIGHT = /^(cli\/(start|main)\.js$|(components|ports|live|programs)\/)/;
/** The module that loads the other packs. `built-in-packs.ts` requires it by its path, so it is a root. */
const ALL_PACKS = "packs/list.js";
/** Modules that the import of any component may load. The check of Node's version must load alone. */
const SHAREABLE = /^(components|ports)\/(?!defaults|node-version|.*index\.js)/;
/** The modules that keep the bytecode of large chunks, and so are in none of them. The first one exports `compileChunk`. */
const CHUNK_LOADER = ["compiled-chunks", "cache-folder", "sealed-store"].map((name) => `cache/${name}.js`);
/** From this many characters on, a chunk compiles more slowly than its bytecode loads. */
const CACHED_SIZE_MIN = 80_000;
/**
 * Modules whose chunks stay plain. Production code, with the zod of its settings, must write no cache. The simulated Node.js needs
 * live imports, because it calls the built-in functions that the sandbox replaces.
 */
const NEVER_CACHED =
  /^((components|ports|live|programs)\/(?!define-program)|packages\/zod\/|sim\/node\/(api\/|loader\/hosted-program))/;
/** A CommonJS file that a module loads by its path when it first needs the packages behind it. */
const LIBRARY = /-library\.cjs$/;
/** Stands for the path from a chunk to dist until the chunk is known. */
const DIST = "__DIST__";

/**
 * @param {string} root  Folder of the package.
 * @param {Map<string, string>} [replaced]  Texts that replace source files, by absolute path.
 * @returns {Promise<Map<string, string>>} The files, by their path in dist.
 */
export async function bundlePackage(root, replaced = new Map()) {
  const src = join(root, "src");
  const paths = readdirSync(src, { recursive: true }).map(withSlashes).toSorted();
  const sources = paths.filter((path) => /(?<!\.d)\.ts$/.test(path) && !path.startsWith("report/viewer/"));
  const pathInDist = (id) =>
    id.startsWith(src)
      ? withSlashes(relative(src, id)).replace(/\.ts$/, ".js")
      : `packages/${withSlashes(id).replace(/^.*\/node_modules\/|^\0/, "")}`;
  const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const exported = new Set(Object.values(exports).map((entry) => entry.default?.replace("./dist/", "")));
  let plan;
  const bundle = await rolldown({
    cwd: root,
    input: Object.fromEntries(sources.map((path) => [path.replace(/\.ts$/, ""), join(src, path)])),
    platform: "node",
    tsconfig: join(root, "tsconfig.json"),
    external: (name, importer, isResolved) =>
      !isResolved && importer?.startsWith(src) === true && !name.startsWith(".") && !BUNDLED.test(name),
    // The CommonJS build of yaml cannot be reduced to what is used.
    resolve: { alias: { yaml: join(root, "node_modules/yaml/browser/index.js") } },
    preserveEntrySignatures: "allow-extension",
    onLog: failOnWarning,
    plugins: [
      {
        name: "sources",
        load: {
          filter: { id: /\.ts$/ },
          // "sideEffects" of package.json describes dist.
          handler: (id) => ({ code: replaced.get(id) ?? readFileSync(id, "utf8"), moduleSideEffects: true }),
        },
        buildEnd(error) {
          if (error === undefined) plan = planChunks(this, pathInDist, exported);
        },
      },
      keepPlaces(pathInDist),
      leanYargs,
      dropUnusedHelper,
      shortenLocalNames,
    ],
  });
  const generated = await bundle.generate({
    dir: join(root, "dist"),
    chunkFileNames: "[name].js",
    comments: false,
    keepNames: true,
    // V8 reads ASCII faster. Minified code would not start sooner, and Node.js prints the whole line of an uncaught error.
    minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
    minifyInternalExports: false,
    sourcemap: true,
    sourcemapExcludeSources: true,
    codeSplitting: {
      includeDependenciesRecursively: false,
      groups: [{ debugName: "chunks", name: (id) => plan.chunks.get(id) }],
    },
  });
  await bundle.close();
  const output = withDirectImports(generated.output, plan.roots);
  const holds = (file, isWanted) => file.moduleIds?.some((id) => isWanted(pathInDist(id))) === true;
  const loader = output.find((file) => holds(file, (path) => path === CHUNK_LOADER[0])).fileName;
  const isCached = (file) => file.code?.length >= CACHED_SIZE_MIN && !holds(file, (path) => NEVER_CACHED.test(path));
  const libraries = await Promise.all(
    paths.filter((path) => LIBRARY.test(path)).map((path) => bundleLibrary(root, path)),
  );
  return new Map([
    ...libraries.map(({ path, code }) => [path, code]),
    ...output.map((file) => [file.fileName, isCached(file) ? toCachedChunk(file, loader) : (file.code ?? file.source)]),
    ...listRequireEntries(exports),
    [".npmignore", formatIgnoreFile(output, plan.roots)],
    ["packages/LICENSES.txt", formatLicences([...output, ...libraries].flatMap((file) => file.moduleIds ?? []))],
    ["packages/yargs/locales/en.json", readFileSync(join(root, "node_modules/yargs/locales/en.json"), "utf8")],
  ]);
}

async function bundleLibrary(root, path) {
  const bundle = await rolldown({
    cwd: root,
    input: join(root, "src", path),
    platform: "node",
    onLog: failOnWarning,
    plugins: [leanD3Node],
  });
  const { output } = await bundle.generate({ format: "cjs", comments: false, keepNames: true, minify: true });
  await bundle.close();
  return { path, code: output[0].code, moduleIds: output[0].moduleIds };
}

/** Loading begins at an export of the package, or at a script: a module that exports nothing and that nothing imports statically. */
function planChunks(context, pathInDist, exported) {
  const infos = [...context.getModuleIds()]
    .toSorted()
    .map((id) => context.getModuleInfo(id))
    .filter(({ id, code }) => code !== null && !isBuiltin(id));
  const ids = new Set(infos.map(({ id }) => id));
  const bundled = (list) => list.filter((id) => ids.has(id));
  const modules = new Map(
    infos.map(({ id, code, importedIds, dynamicallyImportedIds }) => {
      const path = pathInDist(id);
      const side = path.startsWith("packages/") ? "package" : PROGRAM.test(path) ? "program" : "engine";
      return [
        id,
        {
          path,
          side,
          size: code.length,
          isLight: LIGHT.test(path),
          isShareable: SHAREABLE.test(path),
          imports: bundled(importedIds),
          lazyImports: bundled(dynamicallyImportedIds),
        },
      ];
    }),
  );
  const scripts = infos.filter(({ importers, exports }) => importers.length === 0 && exports.length === 0);
  const roots = infos.filter((info) => exported.has(pathInDist(info.id)) || scripts.includes(info));
  const common = infos.map(({ id }) => id).filter((id) => COMMON.test(pathInDist(id)));
  const chunks = assignChunks(
    modules,
    roots.map(({ id }) => id),
    { common, allPacks: infos.find(({ id }) => pathInDist(id) === ALL_PACKS).id },
  );
  for (const { id } of infos) if (CHUNK_LOADER.includes(pathInDist(id))) chunks.set(id, "sim/node/engine-chunk-loader");
  // A script stays in its own file, below its "#!" line.
  for (const { id } of scripts) chunks.delete(id);
  return { chunks, roots: [...roots.map(({ id }) => pathInDist(id)), ALL_PACKS] };
}

/**
 * Keeps every script out of the package that none of its roots loads. Source maps remain only for programs and components,
 * whose frames users see.
 */
function formatIgnoreFile(output, roots) {
  const files = new Map(output.map((file) => [file.fileName, file]));
  const reached = new Set(roots);
  for (const name of reached) {
    const { imports, dynamicImports } = files.get(name);
    for (const next of [...imports, ...dynamicImports]) if (files.has(next)) reached.add(next);
  }
  const kept = [...reached].toSorted().map((name) => `!/${name}`);
  return ["*.js", "*.js.map", "!program-*.js.map", "!/report/viewer/*.js", ...kept, ""].join("\n");
}

/** Modules find other files by `import.meta.url`. It stays the URL of the module's own path, whichever chunk has the code. */
function keepPlaces(pathInDist) {
  return {
    name: "places",
    transform: {
      filter: { code: "import.meta.url" },
      handler(code, id) {
        const url = `new URL("${DIST}/${pathInDist(id)}", import.meta.url).href`;
        const options = {
          define: { "import.meta.url": url },
          sourcemap: true,
          typescript: { onlyRemoveTypeImports: true },
        };
        const { code: changed, map } = transformSync(id, code, options);
        return { code: changed, map };
      },
    },
    renderChunk(code, { fileName }) {
      if (!code.includes(DIST)) return null;
      return { code: code.replaceAll(DIST, posix.relative(posix.dirname(fileName), ".") || "."), map: null };
    },
  };
}

/** With `keepNames` every chunk imports a helper, which few of them call. The line stays, for the source map. */
const dropUnusedHelper = {
  name: "unused-helper",
  renderChunk: (code) =>
    code.includes("__name(") ? null : { code: code.replace(/^import \{ __name \} from .*/m, ""), map: null },
};

/**
 * Local and private names are a sixth of the code. Functions and public methods keep theirs, and components keep all for a user's
 * debugger. Take this plugin out to read a profile.
 */
const shortenLocalNames = {
  name: "local-names",
  renderChunk(code, { fileName }) {
    if (!/\/?(engine|package)-\w+\.js$/.test(fileName)) return null;
    const mangle = { toplevel: false, keepNames: true };
    return minify(fileName, code, { compress: false, mangle, codegen: { removeWhitespace: false }, sourcemap: true });
  },
};

function withSlashes(path) {
  return path.replaceAll("\\", "/");
}
