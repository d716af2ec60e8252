// `npm run pack:components [FOLDER]` writes the tarball of `faultline-components`: the components for production, from the same
// sources, without the simulator and without any dependency.
//
// A process may therefore hold two copies of the components. They share no state through modules, apart from the elections whose watch
// failed to start and the warnings that the process has had, and each error class has a `className` for `instanceof`.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";
import { create } from "tar";
import { joinTypes } from "./bundle/types.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const NAME = "faultline-components";
const { version, license, engines } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

/** The source of each entry point, in src and without extension. Raft is there because locks and detectors can be built on it. */
const ENTRIES = {
  ...Object.fromEntries(
    ["circuit-breaker", "failure-detector", "hlc", "lock", "raft", "split-brain"].map((name) => [
      name,
      `components/${name}/index`,
    ]),
  ),
  defaults: "ports/defaults/index",
};
const INDEX = "\0index";
/** The time that npm gives every packed file, so that the same sources give the same tarball. */
const MTIME = new Date("1985-10-26T08:15:00Z");

const README = `# faultline-components

A distributed lock with fencing tokens, a circuit breaker, a hybrid logical clock, a split-brain detector and a write fence, for Node.js.

\`\`\`js
import { CircuitBreaker, HlcClock, RedisLock, SplitBrainDetector, WriteFence } from "faultline-components";
\`\`\`

The package \`faultline\` tests a service that uses them, and has their manual in \`docs/components\`.
`;

/** One ES module and one CommonJS file for each entry point. They share chunks, so each class exists once in a format. */
async function bundleCode() {
  const sourceOf = (path) => join(root, "src", `${path}.ts`);
  const sources = Object.entries(ENTRIES).map(([name, path]) => [name, sourceOf(path)]);
  const index = sources.map(([, file]) => `export * from ${JSON.stringify(file)};`).join("\n");
  const bundle = await rolldown({
    cwd: root,
    input: { index: INDEX, ...Object.fromEntries(sources) },
    platform: "node",
    tsconfig: join(root, "tsconfig.json"),
    onLog(level, log) {
      if (level === "warn" && log.code !== "PLUGIN_TIMINGS") throw new Error(log.message);
    },
    plugins: [
      {
        name: "index",
        resolveId(name) {
          if (name === INDEX) return INDEX;
          if (/^[\w@]/.test(name) && !isBuiltin(name) && !name.startsWith(root))
            throw new Error(`faultline-components may have no dependency, but imports ${name}.`);
          return null;
        },
        load: (id) => (id === INDEX ? index : null),
      },
    ],
  });
  const files = [];
  for (const [format, extension] of Object.entries({ esm: "mjs", cjs: "js" })) {
    const { output } = await bundle.generate({
      format,
      entryFileNames: `[name].${extension}`,
      chunkFileNames: `lib/[name].${extension}`,
      comments: false,
      minifyInternalExports: false,
      strict: true,
      // Each file takes a block of the disk, and these are many small ones.
      codeSplitting: {
        groups: [
          { name: "ports", test: /[\\/]src[\\/]ports[\\/](?!defaults[\\/](?:index|redis-|node-redis-|epoch-))/ },
        ],
      },
    });
    files.push(...output.map(({ fileName, code }) => [fileName, code]));
  }
  await bundle.close();
  return files;
}

/** Both formats refer to one file of declarations, so their types are the same. */
function collectTypes() {
  const nameOf = (path) => `${NAME}/${version}/${path}`;
  const types = joinTypes(root, Object.values(ENTRIES), nameOf);
  const files = [["lib/types.d.ts", types]];
  for (const [name, paths] of Object.entries({ index: Object.values(ENTRIES), ...ENTRIES })) {
    const exports = [paths].flat().map((path) => `export * from "${nameOf(path)}";\n`);
    const text = `/// <reference path="lib/types.d.ts" />\n${exports.join("")}`;
    files.push([`${name}.d.ts`, text], [`${name}.d.mts`, text]);
  }
  return files;
}

function formatManifest() {
  const entry = (name) => ({
    import: `./${name}.mjs`,
    // Node.js itself can require an ES module, and so loads one copy. Jest and older bundlers cannot.
    "module-sync": `./${name}.mjs`,
    default: `./${name}.js`,
  });
  // With the paths below "components", it can also be installed under the name faultline.
  const exports = Object.fromEntries(
    [".", "./components"].flatMap((base) => [
      [base, entry("index")],
      ...Object.keys(ENTRIES).map((name) => [`${base}/${name}`, entry(name)]),
    ]),
  );
  const manifest = {
    name: NAME,
    version,
    description: "Distributed lock, circuit breaker, hybrid logical clock, split-brain detector and write fence.",
    license,
    engines,
    type: "commonjs",
    main: "./index.js",
    types: "./index.d.ts",
    exports: { ...exports, "./package.json": "./package.json" },
    sideEffects: false,
  };
  return `${JSON.stringify(manifest, undefined, 2)}\n`;
}

const files = [
  ...(await bundleCode()),
  ...collectTypes(),
  ["package.json", formatManifest()],
  ["README.md", README],
  ["LICENSE", readFileSync(join(root, "LICENSE"), "utf8")],
];
const tarball = resolve(process.argv[2] ?? ".", `${NAME}-${version}.tgz`);
const staging = mkdtempSync(join(tmpdir(), "faultline-components-"));
try {
  for (const [file, text] of files) {
    mkdirSync(dirname(join(staging, file)), { recursive: true });
    writeFileSync(join(staging, file), text);
  }
  mkdirSync(dirname(tarball), { recursive: true });
  const paths = files.map(([file]) => file).toSorted();
  await create({ file: tarball, cwd: staging, prefix: "package", gzip: true, portable: true, mtime: MTIME }, paths);
} finally {
  rmSync(staging, { recursive: true });
}
console.log(tarball);
