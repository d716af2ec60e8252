// Preloaded into each process of a command: appends its CPU time and its peak memory to the file that BENCH_USAGE names.
if (process.getBuiltinModule("node:worker_threads").isMainThread) {
  const file = process.env.BENCH_USAGE;
  process.on("exit", () => {
    const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
    const usage = { cpuMs: (userCPUTime + systemCPUTime) / 1_000, peakMb: maxRSS / 1_024 };
    process.getBuiltinModule("node:fs").appendFileSync(file, `${JSON.stringify(usage)}\n`);
  });
}
