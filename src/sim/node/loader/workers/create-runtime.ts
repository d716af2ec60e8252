import type { ProcessShims } from "../../api/shims.ts";
import { MessagePort } from "../../api/threads/message-port.ts";
import { Runtime, type RuntimeOptions } from "../runtime.ts";
import { createPrimary } from "./cluster-primary.ts";
import type { Launch, Parent } from "./parent.ts";
import { createWorkerClass } from "./worker.ts";

/** Creates the {@link Runtime} of the running process or subprocess, with `Worker` and `node:cluster` for starting more. */
export function createRuntime(shims: ProcessShims, options: Launch & Pick<RuntimeOptions, "onFile">): Runtime {
  const { file, args, onFile } = options;
  const createParent = (): Parent => ({
    ...{ shims, file, args, own: runtime.own },
    launch: (child, launch) => (child.runtime = createRuntime(child.shims, { ...launch, onFile })),
  });
  const adapt = (name: string, copy: unknown): unknown => {
    if (name === "cluster") return options.cluster ?? createPrimary(createParent());
    if (name !== "worker_threads") return copy;
    return Object.assign(copy as object, { MessagePort, Worker: createWorkerClass(createParent()) });
  };
  shims.process.contexts.watcher?.onStart(shims);
  const runtime: Runtime = new Runtime({ ...options, process: shims.process, adapt });
  return runtime;
}
