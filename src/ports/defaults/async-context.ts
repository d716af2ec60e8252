import { AsyncResource } from "node:async_hooks";

/** The present values of every `AsyncLocalStorage`. */
export function captureContext(): AsyncResource {
  return new AsyncResource("FaultlineCallback");
}

/** Binds a callback to the present values of every `AsyncLocalStorage`. `AsyncResource.bind` does the same, at many times the cost. */
export function bindToContext(callback: () => void): () => void {
  const resource = captureContext();
  return () => resource.runInAsyncScope(callback);
}
