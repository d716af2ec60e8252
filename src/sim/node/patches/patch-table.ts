import type { Interceptor } from "./calls.ts";
import { globalRows } from "./global-rows.ts";
import { findTestGlobal, mainGlobal, mainProcess } from "./main-realm.ts";
import { moduleRows } from "./module-rows.ts";
import { createNewExportsRow, REVIEWED_MODULES } from "./new-exports.ts";
import type { PatchRow } from "./patch-row.ts";
import { createPatches, type Patch } from "./patch.ts";
import { createMathPatches } from "./portable-math.ts";
import { LATE_MODULES, rareGlobalRows, rareRows } from "./rare-rows.ts";
import { createCallbackGuard, createDatePatches, createEnvPatch, createHrtimePatch } from "./special-patches.ts";

const load = (name: string): object => mainProcess.getBuiltinModule(name) ?? {};

/** The patches of a sandbox. They are created on demand, and reused by each installation. */
export class PatchTable {
  patches: Patch[] = [];
  readonly #sandbox: Interceptor;
  readonly #lateModules = new Map(Object.entries(LATE_MODULES));
  /** The modules that have not been searched for new exports, because Node.js has not loaded them. */
  readonly #unsearched = new Set(REVIEWED_MODULES);
  /** Number of modules that Node.js had loaded at the last search for late modules. */
  #loadedModules = 0;
  /** The realm of the last test file, if it is not ours, and the patches that only it has. */
  #testRealm: { readonly global: typeof globalThis; readonly patches: ReadonlySet<Patch> } | undefined;

  constructor(sandbox: Interceptor) {
    this.#sandbox = sandbox;
  }

  /** Creates the patches that are missing. @returns the new ones. */
  createMissing(): readonly Patch[] {
    const added = this.patches.length === 0 ? this.#createInitial() : [];
    const { moduleLoadList } = mainProcess as unknown as { moduleLoadList: readonly string[] };
    if (moduleLoadList.length !== this.#loadedModules) {
      this.#loadedModules = moduleLoadList.length;
      for (const [name, members] of this.#lateModules) {
        if (!moduleLoadList.includes(`NativeModule ${name.replace("node:", "")}`)) continue;
        this.#lateModules.delete(name);
        added.push(...createPatches(this.#sandbox, { owner: load(name), name, members, kind: "act" }));
      }
      const loaded = new Set(moduleLoadList);
      for (const name of this.#unsearched) {
        if (!loaded.has(`NativeModule ${name}`)) continue;
        this.#unsearched.delete(name);
        const row = createNewExportsRow(name, load(`node:${name}`));
        // Some rows take every function of their module.
        const isOpen = ({ key }: Patch): boolean =>
          ![...this.patches, ...added].some((patch) => patch.owner === row.owner && patch.key === key);
        added.push(...createPatches(this.#sandbox, row).filter(isOpen));
      }
    }
    this.patches.push(...added);
    return [...added, ...this.#followTestRealm()];
  }

  /** Programs that a test file defines use its globals. @returns the patches for those, when the file is a new one. */
  #followTestRealm(): Patch[] {
    const global = findTestGlobal();
    if (global === globalThis || global === this.#testRealm?.global) return [];
    const kept = this.patches.filter((patch) => this.#testRealm?.patches.has(patch) !== true);
    this.patches = withoutRepeats([...kept, ...this.#createForRealm(global)]);
    const added = this.patches.slice(kept.length);
    this.#testRealm = { global, patches: new Set(added) };
    return added;
  }

  #createInitial(): Patch[] {
    bindConsoleStreams();
    deferWebSocket();
    // A test runner may load this file in a separate realm, while hosted programs run in the main one.
    const ofRealms = [...new Set([mainGlobal, globalThis])].flatMap((realm) => this.#createForRealm(realm));
    return withoutRepeats([...ofRealms, ...this.#createForRows([...moduleRows(load), ...rareRows(load)])]);
  }

  #createForRealm(realm: typeof globalThis): Patch[] {
    const sandbox = this.#sandbox;
    return [
      ...createDatePatches(sandbox, realm),
      ...createMathPatches(sandbox, realm),
      ...this.#createForRows([...globalRows(realm), ...rareGlobalRows(realm, load)]),
      createHrtimePatch(sandbox, realm),
      createEnvPatch(sandbox, realm),
      createCallbackGuard(sandbox, realm.process, "nextTick"),
      createCallbackGuard(sandbox, realm, "queueMicrotask"),
    ];
  }

  #createForRows(rows: readonly PatchRow[]): Patch[] {
    return rows.flatMap((row) => createPatches(this.#sandbox, row));
  }
}

/** Realms share some objects, which must be patched only once. */
function withoutRepeats(patches: readonly Patch[]): Patch[] {
  const keys = new Map<object, Set<string>>();
  return patches.filter(({ owner, key }) => {
    const known = keys.get(owner) ?? new Set();
    keys.set(owner, known);
    return !known.has(key) && known.add(key);
  });
}

/** Creates the standard streams now, because a stream to a file captures the `fs` functions on first use. */
function bindConsoleStreams(): unknown {
  return [process.stdout, process.stderr];
}

/**
 * Node.js loads undici, in a tenth of a second, when this property's descriptor is read. This
 * replacement loads it only when the class is used.
 */
function deferWebSocket(): void {
  const http = load("node:http") as Readonly<Record<string, unknown>>;
  if (!("WebSocket" in http && "WebSocket" in globalThis)) return;
  const define = (descriptor: PropertyDescriptor): void => {
    Object.defineProperty(globalThis, "WebSocket", { ...descriptor, configurable: true, enumerable: false });
  };
  // Redefining the property would read it; deleting it does not.
  Reflect.deleteProperty(globalThis, "WebSocket");
  define({
    get: () => http["WebSocket"],
    set: (value: unknown) => {
      define({ value, writable: true });
    },
  });
}
