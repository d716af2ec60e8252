import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { compileFunction } from "node:vm";
import { expect, it } from "vitest";
import { Roots } from "../../../../../src/sim/node/loader/variables/roots.ts";

/** Runs a text as the body of a function, with a listener that only counts. */
async function run(text: string, hasSteps: boolean) {
  const roots = new Roots({ packages: [], hasSteps });
  let steps = 0;
  const count = () => steps++;
  roots.listener = { count: 0, onValue: count, onTest: count, onRead: count, onWrite: count, onEventEnd: count };
  const probed = hasSteps ? roots.prepare("/project/a.js", text, "script") : { text, probe: undefined };
  const module = { exports: {} as { parse: (text: unknown, options: object) => object } };
  const body = compileFunction(probed.text, ["$fsee", "module", "exports"]) as (...values: unknown[]) => unknown;
  const result = await body(probed.probe, module, module.exports);
  return { result, steps, exports: module.exports };
}

it.each([
  "let n = 0\nconst seen = []\nn++\n[1, 2].forEach((one) => seen.push(one + n))\nreturn seen",
  "const a = { b: null }; return [a.b?.c.d, a.b?.push(1).x, a.b?.list.push(1), delete a.b?.c, a?.b?.[0]]",
  "let named; const set = () => (named = () => {}); set(); return named.name",
  "const log = []; const o = { get x() { log.push('get'); return 1 }, set x(v) { log.push(v) } }; o.x += 1; o.x++; return log",
  "const log = []; const p = new Proxy({}, { get: (_, k) => log.push(k), getOwnPropertyDescriptor: () => void log.push('trap') }); p.a = p.b; return log",
  "const log = []; const key = { toString: () => (log.push('key'), 'k') }; const o = {}; o[key] = 1; o[key]++; return [log, o.k]",
  "let a = 1, b = 2; const swap = () => { [a, b] = [b, a]; ({ a = 5 } = { b }); return { a, b } }; return swap()",
  "const ns = { A: class { static #n = 0; static next() { return ++this.#n } } }; return [new ns.A() instanceof ns.A, ns.A.next()]",
  "class A { m() { return 1 } } class B extends A { m() { super.x = 2; return super.m() + this.x } } return new B().m()",
  "function* g() { const o = {}; o[yield 1] = yield 2; return o } const i = g(); i.next(); i.next('k'); return i.next(3).value",
  "const o = { n: 0 }; const add = async (k) => (o[await k] = await 1); return Promise.all([add('a'), add('b')]).then(() => o)",
  "let x; const f = () => { x ??= 1; x &&= 2; x ||= 3; return typeof x + typeof missing }; return f()",
  "function f(a, b = a > 0 ? a : 0) { 'x'; return [arguments.length, b] } return f(1)",
  "const o = { t: (s) => s.raw[0] }; return o.t`a\\n` + `${o.t`b`}`",
  "let n = 0; outer: for (;;) { for (const k in { a: 1 }) if (n++ > 1) break outer; else continue outer } return n",
  "const m = new Map(); const s = []; s.push(...[1, 2], 3); m.set(...[1, 2]); s.length = 1; Object.assign(...[{}, { a: 1 }]); return [s, [...m]]",
  "const o = { f() { return this === o }, has() { return this === o } }; return [o.f(), (o.f)(), o.has(1), o['f']()]",
  "try { null.x } catch ({ message }) { return message }",
])("leave the result of %s as it is", async (text) => {
  const probed = await run(text, true);
  expect(probed.result).toEqual((await run(text, false)).result);
  expect(probed.steps).toBeGreaterThan(0);
});

it("leave a parser of several thousand lines working", async () => {
  const text = readFileSync(createRequire(import.meta.url).resolve("acorn"), "utf8");
  const parse = async (hasSteps: boolean) =>
    JSON.stringify(
      (await run(text, hasSteps)).exports.parse(
        text.slice(text.indexOf("var keywordRelationalOperator")).split("\n\n")[0],
        { ecmaVersion: 2024 },
      ),
    );
  expect(await parse(true)).toBe(await parse(false));
});
