// Preloaded into a command: writes the processor time of all its threads to file descriptor 3, in ms.
if (process.getBuiltinModule("node:worker_threads").isMainThread)
  process.on("exit", () => {
    const { user, system } = process.cpuUsage();
    process.getBuiltinModule("node:fs").writeSync(3, String((user + system) / 1_000));
  });
