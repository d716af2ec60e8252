import { runInContext, runInNewContext } from "node:vm";
import { languageRows } from "./global-rows.ts";
import { createPatches } from "./patch.ts";
import { createMathPatches, power, POWER } from "./portable-math.ts";
import { outsideNodes, sandbox } from "./sandbox.ts";
import { createDatePatches } from "./special-patches.ts";

type Globals = Record<string, unknown>;

/** The globals that {@link languageRows} and the patches of `Date` read or replace. */
const NAMES = [
  "Atomics",
  "BigInt",
  "Date",
  "FinalizationRegistry",
  "Intl",
  "Math",
  "Number",
  "String",
  "Temporal",
  "WeakRef",
  "WebAssembly",
];

const createPatchedSet = (): WeakSet<object> => new WeakSet();

/**
 * Gives a context of `node:vm` the clock, the randomness and the locale of the running node. The patches are never
 * removed, because the context ends with its process.
 *
 * @param context  The contextified object. It gains no member.
 */
export function patchContext(context: object): void {
  const patched = sandbox.cached(createPatchedSet);
  if (patched.has(context)) return;
  patched.add(context);
  outsideNodes(() => {
    const global = runInContext("this", context) as Globals;
    // With DONT_CONTEXTIFY both are one object.
    const isWrapped = global !== context;
    // A global that the program supplied is patched already. The rows get one of a spare context in its place.
    const own = NAMES.filter((name) => !(isWrapped && name in context));
    const spare = own.length < NAMES.length ? (runInNewContext("this") as Globals) : global;
    const realm = Object.fromEntries(NAMES.map((name) => [name, (own.includes(name) ? global : spare)[name]]));
    applyPatches(realm as unknown as typeof globalThis);
    // The program may run the text of one of its functions here, in which the loader has replaced `**`.
    const value = (base: unknown, exponent: unknown): unknown => power(sandbox, base, exponent);
    Reflect.defineProperty(Object.getPrototypeOf(global) as object, POWER, { value });
    for (const name of own.filter((one) => realm[one] !== global[one])) {
      // `defineProperty` would reach only the contextified object.
      global[name] = realm[name];
      // Node.js has copied it to the contextified object.
      if (isWrapped) Reflect.deleteProperty(context, name);
    }
  });
}

function applyPatches(realm: typeof globalThis): void {
  const ofRows = languageRows(realm).flatMap((row) => createPatches(sandbox, row));
  for (const { owner, key, make } of [
    ...createDatePatches(sandbox, realm),
    ...createMathPatches(sandbox, realm),
    ...ofRows,
  ]) {
    const original = Object.getOwnPropertyDescriptor(owner, key);
    const replacement = original && make(original);
    if (replacement !== undefined) Object.defineProperty(owner, key, replacement);
  }
}
