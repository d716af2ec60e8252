import type { Channel } from "node:diagnostics_channel";
import { readPath, wrapMethod, type Driver, type Mark } from "../../sim/drivers.ts";

const ws: Driver = {
  file: /\/ws\/lib\/websocket\.js$/,
  adapt(exports, tracer) {
    wrapMethod(readPath(exports, "prototype"), "send", (call) => tracer.sendAs(tracer.mark(), call));
    wrapMethod(readPath(exports, "prototype"), "emit", (call, [event]) =>
      event === "message" ? tracer.begin("message", "WebSocket message", call) : call(),
    );
  },
};

/** A pool of the package undici queues the options of a request, and dispatches them when another request ends. */
const undiciQueues: Driver = {
  file: /\/undici\/lib\/dispatcher\/dispatcher-base\.js$/,
  adapt(exports, tracer) {
    const continuations = new WeakMap<object, (work: () => unknown) => unknown>();
    wrapMethod(readPath(exports, "prototype"), "dispatch", (call, [options, ...rest]) => {
      if (typeof options !== "object" || options === null) return call();
      const resume = continuations.get(options);
      if (resume !== undefined) return resume(call);
      // A program may send one object many times.
      const copy = Object.create(Reflect.getPrototypeOf(options), Object.getOwnPropertyDescriptors(options)) as object;
      continuations.set(
        copy,
        tracer.defer((work: () => unknown) => work()),
      );
      return call([copy, ...rest]);
    });
  },
};

/** Its diagnostics name each request and its socket. A real subscription would receive those of all processes. */
const undiciRequests: Driver = {
  file: /\/undici\/lib\/core\/diagnostics\.js$/,
  adapt(exports, tracer) {
    const marks = new WeakMap<object, Mark>();
    const tap = (name: string, listener: (message: { request: object; socket: object }) => void): void => {
      const channel = readPath(exports, "channels", name) as Channel | undefined;
      if (channel === undefined) return;
      const publish: typeof listener = (message) => {
        listener(message);
        if (channel.hasSubscribers) channel.publish(message);
      };
      Reflect.set(readPath(exports, "channels") as object, name, { hasSubscribers: true, publish });
    };
    tap("create", ({ request }) => marks.set(request, tracer.mark()));
    tap("sendHeaders", ({ request, socket }) => tracer.assign(socket, marks.get(request) as Mark));
  },
};

export const HTTP_DRIVERS = [ws, undiciQueues, undiciRequests];
