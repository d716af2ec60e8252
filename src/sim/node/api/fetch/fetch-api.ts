import type { Blob } from "node:buffer";
import { type ReadableByteStreamController, ReadableStream } from "node:stream/web";
import type { ApiModule, Shim, Shims } from "../shim.ts";
import { mainGlobal } from "../../patches/main-realm.ts";
import { Dispatcher } from "./dispatcher.ts";
import { withOwnMasks } from "./frame-masks.ts";
import {
  GLOBAL_DISPATCHER,
  GLOBAL_DISPATCHERS,
  OWN_DISPATCHER,
  readGlobalDispatcher,
  routeGlobalDispatcher,
} from "./global-dispatcher.ts";
import { loadUndici, type Undici, type UndiciDispatcher } from "./own-undici.ts";

type Variables = Readonly<Record<string, string | undefined>>;

/** The real `fetch` and related APIs, with connections and timeouts that belong to the process. */
export const fetchApi: ApiModule = (node) => {
  let undici: Undici | undefined;
  let dispatcher: Dispatcher | undefined;
  /** The dispatcher of `setGlobalProxyFromEnv`. It counts until the program sets another one. */
  let proxy: { readonly agent: UndiciDispatcher; readonly replaces: unknown } | undefined;
  const findUndici = (): Undici => (undici ??= loadUndici());
  const readChosen = (): unknown => Reflect.get(node.globals, GLOBAL_DISPATCHER);
  const routed: Shim = (args, original) => {
    routeGlobalDispatcher();
    return original(...args);
  };
  return {
    [OWN_DISPATCHER]: () => {
      const chosen = readChosen();
      if (proxy !== undefined && proxy.replaces === chosen) return proxy.agent;
      return chosen ?? (dispatcher ??= new Dispatcher(node, findUndici));
    },
    // Node.js keeps a list of all requests, with a real timer when that is full.
    "performance.markResourceTiming": () => undefined,
    fetch: routed,
    "new EventSource": routed,
    "new WebSocket": (args, original) => {
      routeGlobalDispatcher();
      if (args.length === 0) return original();
      const [url, second] = args;
      const isInit = typeof second === "object" && second !== null && !(Symbol.iterator in second);
      const init: { protocols?: unknown; dispatcher?: object | null } = isInit ? second : { protocols: second };
      const { dispatcher: chosen = readGlobalDispatcher() } = init;
      // Node.js rejects null.
      return original(url, {
        ...init,
        dispatcher: chosen && withOwnMasks(chosen as UndiciDispatcher, node.env.random),
      });
    },
    "node:http.setGlobalProxyFromEnv": ([variables = node.variables], original) => {
      const restoreAgents = keepGlobalDispatchers(() => original(variables)) as () => void;
      const before = proxy;
      const read = (name: string): string =>
        (variables as Variables)[name] || (variables as Variables)[name.toUpperCase()] || "";
      const options = { httpProxy: read("http_proxy"), httpsProxy: read("https_proxy"), noProxy: read("no_proxy") };
      if (options.httpProxy !== "" || options.httpsProxy !== "")
        proxy = { agent: new (findUndici().EnvHttpProxyAgent)(options), replaces: readChosen() };
      return () => {
        keepGlobalDispatchers(restoreAgents);
        proxy = before;
      };
    },
  };
};

/** Runs work of Node.js that would set the global dispatcher of all processes. */
function keepGlobalDispatchers(work: () => unknown): unknown {
  routeGlobalDispatcher();
  const saved = GLOBAL_DISPATCHERS.map((key) => [key, Reflect.get(mainGlobal, key) as unknown] as const);
  try {
    return work();
  } finally {
    for (const [key, dispatcher] of saved) Reflect.set(mainGlobal, key, dispatcher);
  }
}

/** Streams a blob as one chunk, because Node.js needs the real event loop between chunks. */
export function blobs(): Shims {
  return {
    "Blob.textStream": (_args, _original, self) => (self as Blob).stream().pipeThrough(new TextDecoderStream()),
    "Blob.stream": (_args, _original, self) => {
      const blob = self as Blob;
      return new ReadableStream({
        type: "bytes",
        async pull(controller: ReadableByteStreamController) {
          const bytes = new Uint8Array(await blob.arrayBuffer());
          if (bytes.length > 0) controller.enqueue(bytes);
          controller.close();
          // This ends a read into the reader's own buffer.
          if (bytes.length === 0) controller.byobRequest?.respond(0);
        },
      });
    },
  };
}
