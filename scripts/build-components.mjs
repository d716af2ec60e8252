// `npm run pack:components [-- FOLDER]` writes the tarball of `faultline-components`: the components for production, from the same
// sources, without the simulator and without any dependency. Its entry points are those of `faultline/components` in package.json.
//
// Users commit that tarball to their project. A git URL would not do: npm 11 drops its `path:` and installs the top level, and npm 12
// refuses git URLs by default.
//
// A process may therefore hold two copies of the components. They share no state through modules, apart from the elections whose watch
// failed to start and the warnings that the process has had, and each error class has a `className` for `instanceof`.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";
import { minifySync } from "rolldown/utils";
import { create } from "tar";
import { formatLicences } from "./bundle/licences.mjs";
import { joinTypes } from "./bundle/types.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
const NAME = "faultline-components";
const { version, license, engines, exports: paths } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

/** The source of each entry point, in src and without extension. */
const ENTRIES = {
  ...Object.fromEntries(
    Object.keys(paths)
      .flatMap((path) => /^\.\/components\/(.+)/.exec(path)?.[1] ?? [])
      .map((name) => [name, `components/${name}/index`]),
  ),
  defaults: "ports/defaults/index",
};
const INDEX = "\0index";
/** The sources of the main entry point. */
const INDEX_PARTS = ["components/index", ENTRIES.defaults];
/** The time that npm gives every packed file, so that the same sources give the same tarball. */
const MTIME = new Date("1985-10-26T08:15:00Z");

const README = `# faultline-components

A distributed lock with fencing tokens, a circuit breaker, a hybrid logical clock, a split-brain detector and a write fence, for Node.js.

\`\`\`js
import { CircuitBreaker, HlcClock, RedisLock, SplitBrainDetector, WriteFence } from "faultline-components";
\`\`\`

It also exports assertions for production code, such as \`always\`, \`agree\` and \`faultPoint\`. They do nothing in production, and a simulation checks them.

The package \`faultline\` tests a service that uses them, and has their manual in \`docs/components\`.
`;

/**
 * One CommonJS file for each entry point, which `import`, `require` and Jest all load. A second format would double the size. The files share
 * chunks, so each class exists once.
 */
async function bundleCode() {
  const sourceOf = (path) => join(root, "src", `${path}.ts`);
  const sources = Object.entries(ENTRIES).map(([name, path]) => [name, sourceOf(path)]);
  const index = INDEX_PARTS.map((path) => `export * from ${JSON.stringify(sourceOf(path))};`).join("\n");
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
          // The settings need zod, of which the used part is compiled in.
          if (/^(?!zod$)[\w@]/.test(name) && !isBuiltin(name) && !name.startsWith(root))
            throw new Error(`faultline-components may have no dependency, but imports ${name}.`);
          return null;
        },
        load: (id) => (id === INDEX ? index : null),
      },
    ],
  });
  const { output } = await bundle.generate({
    format: "cjs",
    chunkFileNames: "lib/[name].js",
    comments: false,
    minifyInternalExports: false,
    strict: true,
    codeSplitting: {
      groups: [
        { name: "zod", test: /[\\/]node_modules[\\/]zod[\\/]/ },
        // Each file takes a block of the disk, and these are many small ones.
        { name: "ports", test: /[\\/]src[\\/]ports[\\/](?!defaults[\\/](?:index|redis-|node-redis-|epoch-))/ },
      ],
    },
  });
  await bundle.close();
  const finish = ({ name, fileName, code }) =>
    name === "zod"
      ? minifySync(fileName, code).code
      : // A bundler that writes an ES module has no `require` for the modules of Node.js.
        code.replaceAll('require("node:', 'process.getBuiltinModule("node:');
  return [
    ...output.map((chunk) => [chunk.fileName, finish(chunk)]),
    ["lib/LICENSES.txt", formatLicences(output.flatMap((chunk) => chunk.moduleIds))],
  ];
}

/** All entry points refer to one file of declarations. */
function collectTypes() {
  const nameOf = (path) => `${NAME}/${version}/${path}`;
  const types = joinTypes(root, [...INDEX_PARTS, ...Object.values(ENTRIES)], nameOf);
  const files = [["lib/types.d.ts", types]];
  for (const [name, paths] of Object.entries({ index: INDEX_PARTS, ...ENTRIES })) {
    const exports = [paths].flat().map((path) => `export * from "${nameOf(path)}";\n`);
    const text = `/// <reference path="lib/types.d.ts" />\n${exports.join("")}`;
    files.push([`${name}.d.ts`, text]);
  }
  return files;
}

function formatManifest() {
  const entry = (name) => `./${name}.js`;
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
const staging = mkdtempSync(join(tmpdir(), "faultline-components-"));
try {
  const folder = join(staging, "package");
  for (const [file, text] of files) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  console.log(await writeTarball(folder, resolve(process.argv[2] ?? ".")));
} finally {
  rmSync(staging, { recursive: true });
}

async function writeTarball(folder, target) {
  const tarball = join(target, `${NAME}-${version}.tgz`);
  mkdirSync(target, { recursive: true });
  const names = files.map(([file]) => file).toSorted();
  await create({ file: tarball, cwd: folder, prefix: "package", gzip: true, portable: true, mtime: MTIME }, names);
  return tarball;
}
