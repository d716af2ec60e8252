// Node's `fetch`, `WebSocket` and `EventSource` fall back to one global dispatcher, whose connections all nodes and runs would share.
// We replace that dispatcher, and leave the arguments of each call alone. So Node.js itself decides when the default applies: it does
// for `{ dispatcher: undefined }`, but not for a `Request` that carries a dispatcher.

import { mainGlobal } from "../../patches/main-realm.ts";
import { sandbox } from "../../patches/sandbox.ts";

/** Symbols of the global dispatcher, before and since undici 8. The npm package sets the built-in one through them. */
export const GLOBAL_DISPATCHERS = ["1", "2"].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));
/** The one that Node.js reads. */
export const GLOBAL_DISPATCHER = GLOBAL_DISPATCHERS[1] as symbol;

/** Name of the shim that returns the dispatcher of a process. */
export const OWN_DISPATCHER = "undici.globalDispatcher";

const routers = new WeakSet<object>();

/** Makes the real global dispatcher stand for that of the running process, until the sandbox is removed. */
export function routeGlobalDispatcher(): void {
  if (routers.has(readGlobalDispatcher())) return;
  // This loads undici, which creates its dispatcher. The property is then writable, but cannot become a getter.
  Reflect.get(mainGlobal, "Response");
  const real = readGlobalDispatcher();
  const router = createRouter(real);
  routers.add(router);
  sandbox.share(() => Reflect.set(mainGlobal, GLOBAL_DISPATCHER, router));
  sandbox.onUnpatch(() => {
    // A test may have set another one during the run.
    if (readGlobalDispatcher() === router) Reflect.set(mainGlobal, GLOBAL_DISPATCHER, real);
  });
}

export function readGlobalDispatcher(): object {
  return Reflect.get(mainGlobal, GLOBAL_DISPATCHER) as object;
}

function createRouter(real: object): object {
  return new Proxy(real, {
    get(_real, key): unknown {
      const running: object = sandbox.findShim(OWN_DISPATCHER)?.([], () => real, undefined) ?? real;
      // The npm package also calls methods that our dispatcher lacks, such as `request`.
      const owner = key in running || typeof Reflect.get(real, key) !== "function" ? running : real;
      const member: unknown = Reflect.get(owner, key);
      return typeof member === "function" ? member.bind(owner) : member;
    },
  });
}
