import { toFilePath } from "../../api/border.ts";
import type { ProcessShims } from "../../api/shims.ts";
import { MessagePort } from "../../api/threads/message-port.ts";
import { Runtime, type RuntimeOptions } from "../runtime.ts";
import { createChildStarter } from "./child-process.ts";
import { createPrimary } from "./cluster-primary.ts";
import type { Launch, Parent } from "./parent.ts";
import { createWorkerClass } from "./worker.ts";

/** Creates the {@link Runtime} of the running process or subprocess, with `Worker`, `node:cluster` and `fork` for starting more. */
export function createRuntime(shims: ProcessShims, options: Launch & Pick<RuntimeOptions, "onFile">): Runtime {
  const { file, args, onFile } = options;
  const createParent = (): Parent => ({
    shims,
    file,
    args,
    own: runtime.own,
    launch: (child, launch) => (child.runtime = createRuntime(child.shims, { ...launch, onFile })),
  });
  const adapt = (name: string, copy: unknown): unknown => {
    if (name === "cluster") return options.cluster ?? createPrimary(createParent());
    if (name === "child_process") return withChildren(copy as ChildProcesses, createParent());
    if (name !== "worker_threads") return copy;
    return Object.assign(copy as object, { MessagePort, Worker: createWorkerClass(createParent()) });
  };
  shims.process.contexts.watcher?.onStart(shims);
  const runtime: Runtime = new Runtime({ ...options, process: shims.process, adapt });
  return runtime;
}

type ChildProcesses = { fork: (path: string | URL, ...rest: unknown[]) => unknown };

/** Node's `fork` would pass on the options of the real process. */
function withChildren(copy: ChildProcesses, parent: Parent): ChildProcesses {
  const { fork } = copy;
  parent.shims.process.startChild = createChildStarter(parent);
  copy.fork = (path, ...rest) => {
    const options = rest.find((one) => typeof one === "object" && one !== null && !Array.isArray(one)) ?? {};
    const { execArgv } = options as { readonly execArgv?: readonly string[] | null };
    return fork(path instanceof URL ? toFilePath(path) : path, rest.find(Array.isArray) ?? [], {
      ...options,
      execArgv: execArgv ?? [...parent.own.object.execArgv],
    });
  };
  return copy;
}
