// The adapter for Node's own HTTP servers and clients, and for `fetch`.
import type { IncomingMessage } from "node:http";
import type { Server } from "node:net";
import { wrapMethod, type AnyFunction } from "../../sim/drivers.ts";
import { Network } from "../../sim/node/api/net/network.ts";
import type { NodeProcess } from "../../sim/node/api/node-process.ts";
import type { Shim } from "../../sim/node/api/shim.ts";
import type { ProcessShims } from "../../sim/node/api/shims.ts";
import { mainGlobal } from "../../sim/node/patches/main-realm.ts";
import { outsideNodes, sandbox } from "../../sim/node/patches/sandbox.ts";
import { truncate } from "../../trace/decoder.ts";
import { chains } from "./chains.ts";
import { flow } from "./flow.ts";
import { enterLibrary } from "./scope.ts";
import type { SocketNotes } from "./socket-notes.ts";
import type { TaskRegistry } from "./tasks.ts";

const NAME_MAX = 200;
const REQUEST_EVENTS: readonly unknown[] = ["request", "upgrade", "checkContinue"];
const CLIENTS = ["node:http.request", "node:http.get", "node:https.request", "node:https.get"];

export function followHttp(shims: ProcessShims, tasks: TaskRegistry, sockets: SocketNotes): void {
  const wrap = (api: string, wrapper: (call: () => unknown) => unknown): void => {
    const shim = shims.find(api) as Shim;
    shims.add({ [api]: (args, original, self) => wrapper(() => shim(args, original, self)) });
  };
  wrap("fetch", (call) => {
    sandbox.applyOnce(patchBodyReads);
    const { frames, time } = tasks.noteCall();
    const scope = { ...enterLibrary(flow.scope, frames, time), isInFetch: true };
    return flow.resume(scope, { ...chains.cursor, preparing: "fetch" }, call);
  });
  for (const api of CLIENTS)
    wrap(api, (call) => {
      const note = tasks.noteCall();
      const scope = { ...flow.scope, since: undefined };
      const { cursor } = chains;
      const enter = (emit: () => unknown): unknown => flow.resume(scope, cursor, emit);
      const request = call() as object;
      interceptEvents(request, ([event, subject], emit) => {
        if (event === "socket") sockets.assign(subject as object, note);
        if (event === "response") bindEvents(subject as object, enter);
        return enter(emit);
      });
      return request;
    });
  const servers = new WeakSet<Server>();
  shims.process.beforeListen.push((server) => {
    if (!servers.has(server)) followRequests(server, shims.process, tasks);
    servers.add(server);
  });
}

/** Reading a fetched body makes dozens of promises, and runs no code of the project. @returns the undo function. */
function patchBodyReads(): () => void {
  const { prototype } = outsideNodes(() => mainGlobal.Response);
  const before = Object.getOwnPropertyDescriptors(prototype);
  for (const key of ["text", "json", "arrayBuffer"])
    wrapMethod(prototype, key, (call, _args, response) =>
      (response as Response).url === "" ? call() : flow.enterScope({ ...flow.scope, isInFetch: true }, call),
    );
  return () => Object.defineProperties(prototype, before);
}

function followRequests(server: Server, process: NodeProcess, tasks: TaskRegistry): void {
  const seen = new WeakSet<object>();
  interceptEvents(server, ([event, subject, response], emit) => {
    if (!REQUEST_EVENTS.includes(event)) return emit();
    const request = subject as Partial<IncomingMessage> | undefined;
    // A request that the program injects or emits again continues the current task.
    if (request?.socket?.remotePort === undefined || seen.has(request)) return emit();
    seen.add(request);
    const { remoteAddress = "", remotePort: port } = request.socket;
    const caller = { node: Network.of(process).machineAt(remoteAddress), port };
    const name = truncate(`${request.method ?? ""} ${request.url ?? ""}`, NAME_MAX);
    const scope = { task: tasks.create("request", name, request.httpVersionMajor === 2 ? undefined : caller) };
    const { step: arrival } = chains.begin("request");
    // A middleware may take a lock, and the handler then runs in an event of the body.
    const enter = (work: () => unknown): unknown =>
      flow.resume(scope, { step: arrival?.tree.latest, fork: undefined }, work);
    bindEvents(request, enter);
    if (event !== "upgrade") bindEvents(response as object, enter);
    return enter(emit);
  });
}

/** The events of a message come from its socket, which many tasks share. */
function bindEvents(emitter: object, enter: (emit: () => unknown) => unknown): void {
  interceptEvents(emitter, (_args, emit) => enter(emit));
}

/** Adds no listener, since programs count and remove those. Frameworks replace the prototype, so it is read at each event. */
function interceptEvents(emitter: object, wrapper: (args: readonly unknown[], emit: () => unknown) => unknown): void {
  const own = Reflect.getOwnPropertyDescriptor(emitter, "emit")?.value as AnyFunction | undefined;
  function emit(this: unknown, ...args: unknown[]): unknown {
    const original = own ?? (Reflect.getPrototypeOf(emitter) as { readonly emit: AnyFunction }).emit;
    return wrapper(args, () => original.apply(this, args));
  }
  Reflect.defineProperty(emitter, "emit", { value: emit, configurable: true, writable: true });
}
