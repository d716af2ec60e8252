// Bluebird runs the callbacks of many requests from one queue, which V8's promise hooks do not see. Older ORMs are built on it.
import { readPath, wrapMethod, type Driver, type Tracer } from "../../sim/drivers.ts";

export const BLUEBIRD: Driver = { file: /\/bluebird\/js\/(release|main)\/bluebird\.js$/, adapt: followCallbacks };

function followCallbacks(library: unknown, tracer: Tracer): void {
  // Every method that takes a callback ends in this one.
  wrapMethod(readPath(library, "prototype"), "_then", (call, [onValue, onError, ...rest]) =>
    call([tracer.defer(onValue), tracer.defer(onError), ...rest]),
  );
  wrapMethod(library, "getNewLibraryCopy", (call) => {
    const copy = call();
    followCallbacks(copy, tracer);
    return copy;
  });
}
