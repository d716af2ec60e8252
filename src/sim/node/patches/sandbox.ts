import { syncBuiltinESMExports } from "node:module";
import { globalRows } from "./global-rows.ts";
import { LATE_MODULES, rareGlobalRows, rareRows } from "./rare-rows.ts";
import { callbackGuard, dateTraps, environmentTrap, hrtimeBigintTrap } from "./special-patches.ts";
import { moduleRows } from "./module-rows.ts";
import { trapsOf, type Trap } from "./patch.ts";
import { running, undoChanges } from "./calls.ts";
import { mainGlobal } from "./main-realm.ts";

const load = (name: string): object => mainGlobal.process.getBuiltinModule(name) ?? {};

function firstTraps(): Trap[] {
  const guard = (owner: object, key: string): Trap =>
    callbackGuard(owner, key, (value) => {
      const patch = patches.find((one) => one.owner === owner && one.key === key);
      if (patch !== undefined) patch.descriptor = { ...patch.descriptor, value };
    });
  const ofRealm = (realm: typeof globalThis): Trap[] => [
    ...dateTraps(realm),
    ...[...globalRows(realm), ...rareGlobalRows(realm, load)].flatMap(trapsOf),
    hrtimeBigintTrap(realm),
    environmentTrap(realm),
    guard(realm.process, "nextTick"),
    guard(realm, "queueMicrotask"),
  ];
  // A test runner may have put this file into a realm of its own; programs of everyday Node.js run in that of the process.
  const realms = [...new Set([mainGlobal, globalThis])].flatMap(ofRealm);
  const keys = new Map<object, Set<string>>();
  // Realms have some objects in common.
  return [...realms, ...[...moduleRows(load), ...rareRows(load)].flatMap(trapsOf)].filter(({ owner, key }) => {
    const known = keys.get(owner) ?? new Set();
    keys.set(owner, known);
    return !known.has(key) && known.add(key);
  });
}

const traps: Trap[] = [];
/** Number of modules that the runtime had loaded at the last search for {@link LATE_MODULES}. */
let loadedModules = 0;
const late = new Map(Object.entries(LATE_MODULES));

/** Makes the traps that are missing. @returns those. */
function newTraps(): readonly Trap[] {
  const found = traps.length === 0 ? firstTraps() : [];
  const { moduleLoadList } = mainGlobal.process as unknown as { moduleLoadList: readonly string[] };
  if (moduleLoadList.length !== loadedModules) {
    loadedModules = moduleLoadList.length;
    for (const [name, members] of late) {
      if (!moduleLoadList.includes(`NativeModule ${name.replace("node:", "")}`)) continue;
      late.delete(name);
      found.push(...trapsOf({ owner: load(name), name, members, kind: "act" }));
    }
  }
  traps.push(...found);
  return found;
}

/** Every trap that this process has made. */
export function allTraps(): readonly Trap[] {
  newTraps();
  return traps;
}

interface Patch {
  readonly owner: object;
  readonly key: string;
  /** Original descriptor, restored when the traps are removed. */
  descriptor: PropertyDescriptor;
}

let installed = 0;
let patches: Patch[] = [];

type RejectionListener = (reason: unknown, promise: Promise<unknown>) => void;
let rejectionListeners: RejectionListener[] = [];

/** While node code runs its rejections belong to the node, not to the test runner around us. */
const onRejection: RejectionListener = (reason, promise) => {
  if (running.node !== undefined) running.onError?.(reason, true);
  else for (const listener of rejectionListeners) listener(reason, promise);
};

/**
 * Reading these streams now binds them to the original file functions: a stream to a file takes them on first use.
 */
const consoleStreams = (): unknown => [process.stdout, process.stderr];

function put(some: readonly Trap[]): void {
  for (const trap of some) {
    const { owner, key } = trap;
    const descriptor = Object.getOwnPropertyDescriptor(owner, key);
    if (descriptor === undefined) continue;
    const source: unknown = "value" in descriptor ? descriptor.value : Reflect.get(descriptor, "get");
    if (trap.made === undefined || trap.made.of !== source)
      trap.made = { of: source, replacement: trap.make(descriptor) };
    if (trap.made.replacement === undefined) continue;
    patches.push({ owner, key, descriptor });
    Object.defineProperty(owner, key, trap.made.replacement);
  }
}

/**
 * Newer runtimes load everything for `fetch`, in a tenth of a second, when this property is read. This replacement
 * loads it when the class is used.
 */
function deferWebSocket(): void {
  const http = load("node:http") as Readonly<Record<string, unknown>>;
  if (!("WebSocket" in http && "WebSocket" in globalThis)) return;
  const define = (descriptor: PropertyDescriptor): void => {
    Object.defineProperty(globalThis, "WebSocket", { ...descriptor, configurable: true, enumerable: false });
  };
  // To define it anew is a look, to delete it is none.
  Reflect.deleteProperty(globalThis, "WebSocket");
  define({
    get: () => http["WebSocket"],
    set: (value: unknown) => {
      define({ value, writable: true });
    },
  });
}

function install(): void {
  consoleStreams();
  if (traps.length === 0) deferWebSocket();
  put(allTraps());
  const { process } = mainGlobal;
  rejectionListeners = process.listeners("unhandledRejection");
  process.removeAllListeners("unhandledRejection").on("unhandledRejection", onRejection);
  syncBuiltinESMExports();
}

/** A module may have been loaded since. */
function addNew(): void {
  const found = newTraps();
  if (found.length === 0) return;
  put(found);
  syncBuiltinESMExports();
}

function uninstall(): void {
  undoChanges();
  const { process } = mainGlobal;
  process.removeListener("unhandledRejection", onRejection);
  for (const listener of rejectionListeners) process.on("unhandledRejection", listener);
  rejectionListeners = [];
  for (const { owner, key, descriptor } of patches.reverse()) Object.defineProperty(owner, key, descriptor);
  patches = [];
  syncBuiltinESMExports();
}

/** Installs the traps until the returned function is called; runs that overlap share them. */
export function trapEscapes(): () => void {
  if (installed++ === 0) install();
  else addNew();
  let released = false;
  return () => {
    if (released) return;
    released = true;
    if (--installed === 0) uninstall();
  };
}
