// One pool of processes for all long checks of a command. A worker stays for later tasks, with its compiled code.
import { fork } from "node:child_process";
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";

const SCRIPT = fileURLToPath(import.meta.url);
const workers = [];
/** The worker that has loaded the code of a mutant, by the bug's id. */
const homes = new Map();

/** True if Node.js was started with this script. @param {string} url  The script's `import.meta.url`. */
export function isMain(url) {
  return resolve(process.argv[1]) === fileURLToPath(url);
}

/**
 * Calls `work` with each task in a worker. Tasks with the same `id` go to the same worker, in later calls too.
 *
 * @param {string} module  URL of the module that exports `work` under its name.
 * @param {(task: any) => Promise<unknown>} work
 * @param {readonly object[]} tasks
 * @param {(result: any, task: any) => void} onResult  Called in the order of the tasks.
 */
export async function spread(module, work, tasks, onResult) {
  for (const dead of workers.filter(({ connected }) => !connected)) {
    workers.splice(workers.indexOf(dead), 1);
    for (const [id, home] of homes) if (home === dead) homes.delete(id);
  }
  while (workers.length < Math.min(availableParallelism(), tasks.length))
    workers.push(fork(SCRIPT, { serialization: "advanced" }));
  const open = new Set(tasks.keys());
  const results = new Map();
  let reported = 0;
  // After an error the other workers finish their tasks, so that the next call does not receive their answers.
  const ends = await Promise.allSettled(
    workers.map(async (worker) => {
      for (const index of open) {
        const task = tasks[index];
        if ((homes.get(task.id) ?? worker) !== worker) continue;
        if (task.id !== undefined) homes.set(task.id, worker);
        open.delete(index);
        const result = await call(worker, { module, name: work.name, task }).catch((error) => {
          open.clear();
          throw error;
        });
        results.set(index, result);
        for (; results.has(reported); reported++) {
          onResult(results.get(reported), tasks[reported]);
          results.delete(reported);
        }
      }
    }),
  );
  for (const worker of workers) setBusy(worker, false);
  const failed = ends.find(({ status }) => status === "rejected");
  if (failed !== undefined) throw failed.reason;
}

function call(worker, message) {
  return new Promise((resolve, reject) => {
    const fail = (reason) => reject(new Error(`${JSON.stringify(message.task)}: ${reason}`));
    const onExit = (code, signal) => fail(`the worker ended with ${code ?? signal}`);
    setBusy(worker, true);
    worker.once("exit", onExit).once("message", ({ error, result }) => {
      worker.off("exit", onExit);
      if (error === undefined) resolve(result);
      else fail(error);
    });
    worker.send(message);
  });
}

/** An idle worker does not keep this process alive, and ends with it. */
function setBusy(worker, isBusy) {
  for (const handle of [worker, worker.channel]) handle?.[isBusy ? "ref" : "unref"]();
}

if (isMain(import.meta.url)) {
  process.on("disconnect", () => process.exit());
  process.on("message", ({ module, name, task }) => {
    import(module)
      .then((exports) => exports[name](task))
      .then(
        (result) => process.send({ result }),
        (error) => process.send({ error: String(error.stack ?? error) }),
      );
  });
}

// Wait for the workers, so that their processor time counts as that of this process.
process.once("beforeExit", () => {
  for (const worker of workers.filter(({ connected }) => connected)) {
    worker.ref();
    worker.disconnect();
  }
});
