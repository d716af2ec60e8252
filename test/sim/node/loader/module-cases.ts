/** A program, and what `node` prints when it runs the first of its files; its folder is written as `.`. */
export interface ModuleCase {
  readonly name: string;
  readonly files: Readonly<Record<string, string>>;
  readonly prints: readonly string[];
}

/** Held against this machine's own `node` by `test/e2e/hosted-as-node.real.test.ts`. */
export const MODULE_CASES: readonly ModuleCase[] = [
  {
    name: "runs CommonJS files once, and gives what they have so far in a cycle",
    files: {
      "main.js": `
        const a = require("./a");
        console.log(a.name, a === require("./a.js"), module.children.length, a.sawB, require.main === module, module.id);
        console.log(this === exports, typeof __dirname, require.resolve("./a"), Object.keys(require.cache).length);
      `,
      "a.js": `exports.early = 1; const b = require("./b"); exports.name = "a"; exports.sawB = b.sawA;`,
      "b.js": `const a = require("./a"); exports.sawA = JSON.stringify(a);`,
    },
    prints: ['a true 1 {"early":1} true .', "true string ./a.js 3"],
  },
  {
    name: "requires a file with an unknown extension by its syntax, and one without any by the type of its package",
    files: {
      "main.cjs": `
        const attempt = (name) => { try { return require(name); } catch (error) { return error.name; } };
        console.log(attempt("./es/plain"), require("./es/plain.conf"), require("./es/modern").default, require("./common/modern.conf").default, require("./untyped/modern").default);
        import("./es/either");
      `,
      "es/package.json": `{ "type": "module" }`,
      "es/plain": `module.exports = "a";`,
      "es/plain.conf": `module.exports = "b";`,
      "es/modern": `export default "c";`,
      "es/either": `console.log("imported", typeof module);`,
      "common/package.json": `{ "type": "commonjs" }`,
      "common/modern.conf": `export default "d";`,
      "untyped/package.json": "{}",
      "untyped/modern": `export default "e";`,
    },
    prints: ["ReferenceError b c d e", "imported undefined"],
  },
  {
    name: "runs an entry file without an extension by the type of its package",
    files: { main: `console.log(typeof module);`, "package.json": `{ "type": "module" }` },
    prints: ["undefined"],
  },
  {
    name: "resolves packages by their conditions, for require and import",
    files: {
      "main.mjs": `
        import { createRequire } from "node:module";
        import pkg from "pkg";
        import deep from "pkg/deep/one.js";
        import old from "old";
        const require = createRequire(import.meta.url);
        console.log(pkg, require("pkg"), deep, old, require.resolve("pkg"), import.meta.resolve("pkg").slice(-10));
        for (const name of ["pkg/hidden.js", "nobody", "./nobody.js", "./node_modules", "node:nothing", "http://x/y.js", "#x"])
          await import(name).catch((error) => console.log(error.code));
      `,
      "node_modules/old/package.json": `{ "main": "lib" }`,
      "node_modules/old/lib/index.js": `module.exports = "old";`,
      "node_modules/pkg/package.json": JSON.stringify({
        name: "pkg",
        exports: { ".": { import: "./import.mjs", require: "./require.js" }, "./deep/*.js": "./lib/*.js" },
        imports: { "#inner": { node: "./lib/one.js" }, "#other": "old" },
      }),
      "node_modules/pkg/import.mjs": `import inner from "#inner"; import other from "#other"; export default "import " + inner + other;`,
      "node_modules/pkg/require.js": `module.exports = "require";`,
      "node_modules/pkg/lib/one.js": `module.exports = "one";`,
      "node_modules/pkg/hidden.js": "",
    },
    prints: [
      "import oneold require one old ./node_modules/pkg/require.js import.mjs",
      "ERR_PACKAGE_PATH_NOT_EXPORTED",
      "ERR_MODULE_NOT_FOUND",
      "ERR_MODULE_NOT_FOUND",
      "ERR_UNSUPPORTED_DIR_IMPORT",
      "ERR_UNKNOWN_BUILTIN_MODULE",
      "ERR_UNSUPPORTED_ESM_URL_SCHEME",
      "ERR_PACKAGE_IMPORT_NOT_DEFINED",
    ],
  },
  {
    name: "binds exports live, whatever assigns them",
    files: {
      "main.mjs": `
        import counter, * as all from "./counter.mjs";
        import { count, add } from "./counter.mjs";
        import { count as passed } from "./pass.mjs";
        add(); console.log(count, passed, all.count);
        all.assign(); console.log(count, passed, all.count, all.rest);
        all.loop(); console.log(count, counter());
        try { all.count = 1; } catch (error) { console.log(error.name); }
        console.log(Object.keys(all).join(), Object.prototype.toString.call(all), "nothing" in all);
      `,
      "pass.mjs": `export { count } from "./counter.mjs"; export * from "./counter.mjs";`,
      "counter.mjs": `
        export let count = 0, rest;
        export function add() { { let count = 5; count++; } return count++; }
        export const assign = (count2, rest2 = 3, { a: [x] = [1] } = {}) => { [count, ...rest] = [10, 11]; };
        export const shadow = (rest = 4, count = 5) => (rest = rest + count);
        export function loop() { for (count of [20, 21]) ; }
        export default () => count;
      `,
    },
    prints: [
      "1 1 1",
      "10 10 10 [ 11 ]",
      "21 21",
      "TypeError",
      "add,assign,count,default,loop,rest,shadow [object Module] false",
    ],
  },
  {
    name: "has functions before anything runs, and other exports not before they are declared",
    files: {
      "main.mjs": `
        import { value } from "./other.mjs";
        export function early() { return "early " + typeof later; }
        export const late = "late";
        var later = 1;
        console.log(value, late);
        import { again } from "./other.mjs";
        again();
      `,
      "other.mjs": `
        import { early, late } from "./main.mjs";
        import * as main from "./main.mjs";
        export const value = early();
        export const again = () => console.log(late, main.late);
      `,
    },
    prints: ["early undefined late", "late late"],
  },
  {
    name: "names what is exported without a name",
    files: {
      "main.mjs": `
        import a from "./a.mjs"; import b from "./b.mjs"; import c from "./c.mjs"; import d from "./d.mjs"; import e from "./e.mjs"; import f from "./f.mjs";
        console.log(a.name, b.name, c.name, d.name, e.name, f.name, await a(), new b().x, f(2));
      `,
      "a.mjs": `export default async function () { return 1; }`,
      "b.mjs": `export default class { x = 1 }\nexport const y = 2;`,
      "c.mjs": `export default () => 1`,
      "d.mjs": `export default class Named {}`,
      "e.mjs": `export default function named() {}`,
      "f.mjs": `#!/usr/bin/env node\nexport /* a */ default (function (x, y = 1) { return x + y; });`,
    },
    prints: ["default default default Named named default 1 1 3"],
  },
  {
    name: "waits at the top level, and lets neighbours run meanwhile",
    files: {
      "main.mjs": `
        import { a } from "./a.mjs";
        import { b } from "./b.mjs";
        import "./c.mjs";
        console.log("main", a, b);
        const { default: late } = await import("./late.mjs");
        console.log(late);
        for await (const x of [1, 2]) console.log(x);
      `,
      "a.mjs": `console.log("a begins"); await null; await null; console.log("a ends"); export const a = "a";`,
      "b.mjs": `import { a } from "./a.mjs"; console.log("b", a); export const b = "b";`,
      "c.mjs": `console.log("c");`,
      "late.mjs": `export default await Promise.resolve("late");`,
    },
    prints: ["a begins", "c", "a ends", "b a", "main a b", "late", "1", "2"],
  },
  {
    name: "waits for a whole cycle",
    files: {
      "main.mjs": `
        import "./one.mjs"; import "./after.mjs"; console.log("main");
        await import("./bad.mjs").catch((error) => console.log(error.message));
        await import("./bad.mjs").catch((error) => console.log(error.message));
        await import("./needs-bad.mjs").catch((error) => console.log(error.message));
      `,
      "one.mjs": `import "./two.mjs"; await null; await null; console.log("one");`,
      "two.mjs": `import "./one.mjs"; await null; console.log("two");`,
      "after.mjs": `import "./two.mjs"; console.log("after");`,
      "bad.mjs": `await null; throw new Error("bad");`,
      "needs-bad.mjs": `import "./bad.mjs"; console.log("never");`,
    },
    prints: ["two", "one", "after", "main", "bad", "bad", "bad"],
  },
  {
    name: "imports CommonJS, JSON and the runtime's modules",
    files: {
      "main.mjs": `
        import common, { a, default as same } from "./common.cjs";
        import * as all from "./common.cjs";
        import data from "./data.json" with { type: "json" };
        import fs, { readFileSync } from "node:fs";
        import { EventEmitter, default as events } from "events";
        import { env } from "node:process";
        console.log(common === same, a, all.default === common, data.x, fs.readFileSync === readFileSync, events === EventEmitter, env === process.env);
        await import("./data.json").catch((error) => console.log(error.name));
        await import("./wants.mjs").catch((error) => console.log(error.name, error.message.split(".")[0]));
        await import("./wants-es.mjs").catch((error) => console.log(error.name, error.message));
        await import("./conflict.mjs").catch((error) => console.log(error.name, error.message));
      `,
      "common.cjs": `exports.a = 1; exports.b = () => exports.a;`,
      "data.json": `{ "x": [1] }`,
      "wants.mjs": `import { nothing } from "./common.cjs";`,
      "wants-es.mjs": `import { nothing } from "./es.mjs";`,
      "es.mjs": `export const x = 1;`,
      "es2.mjs": `export const x = 2;`,
      "both.mjs": `export * from "./es.mjs"; export * from "./es2.mjs";`,
      "conflict.mjs": `import { x } from "./both.mjs";`,
    },
    prints: [
      "true 1 true [ 1 ] true true true",
      "TypeError",
      "SyntaxError Named export 'nothing' not found",
      "SyntaxError The requested module './es.mjs' does not provide an export named 'nothing'",
      "SyntaxError The requested module './both.mjs' contains conflicting star exports for name 'x'",
    ],
  },
  {
    name: "passes on everything of a CommonJS file",
    files: {
      "main.mjs": `import { one, two } from "./all.mjs"; import * as all from "./all.mjs"; console.log(one, two, Object.keys(all).filter((name) => /^\\w+$/.test(name)).join());`,
      "all.mjs": `export * from "./common.cjs"; export const two = 2;`,
      "common.cjs": `exports.one = 1; exports.two = "hidden";`,
    },
    prints: ["1 2 one,two"],
  },
  {
    name: "requires and imports ES modules from CommonJS",
    files: {
      "main.cjs": `
        const es = require("./es.mjs");
        console.log(es.default, es.__esModule, es.x, require("./plain.mjs").__esModule, require("./chosen.mjs"));
        try { require("./waits.mjs"); } catch (error) { console.log(error.code); }
        (async () => {
          console.log((await import("./waits.mjs")).y, (await import("./es.mjs")).__esModule);
          console.log((await import("node:path")).default === require("path"));
        })();
      `,
      "es.mjs": `export default 1; export const x = 2;`,
      "plain.mjs": `export const x = 2;`,
      "chosen.mjs": `const f = 3; export { f as "module.exports" };`,
      "waits.mjs": `export const y = await 4;`,
    },
    prints: ["1 true 2 undefined 3", "ERR_REQUIRE_ASYNC_MODULE", "4 undefined", "true"],
  },
  {
    name: "imports in code that is made out of text",
    files: {
      "main.cjs": `
        const load = new Function("specifier", "return import(specifier)");
        (async () => {
          console.log((await load(require("url").pathToFileURL(__dirname + "/es.mjs").href)).x, (await eval("import('./es.mjs')")).x);
          console.log("import('./es.mjs')", (await import("./es.mjs")).again === (await load("node:url")).URL);
        })();
      `,
      "es.mjs": `import { URL } from "node:url"; export const x = 1; export const again = URL;`,
    },
    prints: ["1 1", "import('./es.mjs') true"],
  },
  {
    name: "tells ES modules by package and by syntax",
    files: {
      "main.js": `import { x } from "./x.js"; import y from "./sub/y.js"; console.log(x, y, typeof require, this);`,
      "x.js": `export const x = typeof module;`,
      "sub/package.json": `{ "type": "commonjs" }`,
      "sub/y.js": `module.exports = typeof module;`,
    },
    prints: ["undefined object undefined undefined"],
  },
  {
    name: "names the places of errors",
    files: {
      "main.mjs": `import { fails } from "./fails.mjs"; import common from "./common.cjs";
import "./x.mjs"; try { fails(); } catch (error) { console.log(where(error)); }
try { common(); } catch (error) { console.log(where(error)); }
await import("./syntax.mjs").catch((error) => console.log(error.name));
export default 1;
console.log(where(new Error("here")));
function where({ stack }) { return /[\\w.]+:\\d+:\\d+/.exec(stack)[0]; }`,
      "fails.mjs": `export
        const x = 1;
export function fails() { throw new Error("x"); }`,
      "common.cjs": `module.exports = function common() { throw new Error("y"); };`,
      "x.mjs": "",
      "syntax.mjs": "export const = 1;",
    },
    prints: ["fails.mjs:3:33", "common.cjs:1:44", "SyntaxError", "main.mjs:6:19"],
  },
];
