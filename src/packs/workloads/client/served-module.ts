// Runs in the real process of a client in a live run, and calls the user's module for `remote-instance.ts`.
import { ClientError, isResponse } from "../results.ts";
import { ClientInstance, meansFailure, type ClientShape } from "./functions.ts";
import type { Opened, Returned } from "./remote-instance.ts";

/** A client has one instance at a time, so each call means the one that was opened last. */
export function serveModule(
  findNamespace: () => object,
): Readonly<Record<string, (...parameters: never[]) => unknown>> {
  let current: ClientInstance;
  return {
    async open(shape: ClientShape, parameters: unknown[]): Promise<Opened> {
      const instance = (current = new ClientInstance(shape, findNamespace()));
      return describeOpened(instance, await instance.open(...parameters));
    },
    async setup(...parameters: unknown[]): Promise<void> {
      await current
        .listLifecycle()
        .get("setup")
        ?.call(...parameters);
    },
    async close(): Promise<void> {
      const close = current.listLifecycle().get("close");
      if (close === undefined) throw new ClientError("it has no function close");
      await close.call();
    },
    operate: (name: string, parameters: unknown[]) => operate(current, name, parameters),
  };
}

function describeOpened(instance: ClientInstance, isAddressed: boolean): Opened {
  const opened = { isAddressed, hasSetup: instance.listLifecycle().has("setup") };
  try {
    return {
      ...opened,
      operations: [...instance.listOperations()].map(([name, { call: _, ...facts }]) => [name, facts]),
    };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return { ...opened, operations: [], problem: error.message };
  }
}

async function operate(instance: ClientInstance, name: string, parameters: unknown[]): Promise<Returned> {
  try {
    const value = await instance
      .listOperations()
      .get(name)
      ?.call(...parameters);
    return isResponse(value) ? { response: { ok: value.ok, status: value.status } } : { value: toCloneable(value) };
  } catch (error) {
    if (!meansFailure(instance, error)) throw error;
    const { name: errorName, message = error, code, cause } = error as Readonly<Record<string, unknown>>;
    throw Object.assign(new Error(), { name: errorName, message, code, cause, definite: true });
  }
}

/** A write often returns the driver's own result, which may have functions. The workload ignores that, or refuses it as an object. */
function toCloneable(value: unknown): unknown {
  try {
    return structuredClone(value);
  } catch {
    return {};
  }
}
