/** Advice for calls without a counterpart on a simulated machine, by the beginning of their names. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [
    /^(?:new )?node:child_process/,
    "Run the other program on another node, because a simulated machine runs only one program.",
  ],
  [/^node:cluster/, "Run each worker as a node, and set their number with `count` in the scenario."],
  [
    /^(?:new )?node:worker_threads/,
    "Do the work in the main thread or run the worker as another node, because a simulated process has one thread.",
  ],
  [
    /^node:async_hooks/,
    "Use an AsyncLocalStorage for data of a request, because the runtime's async ids differ between runs.",
  ],
  [/^node:vm/, "Use runInThisContext, because other contexts have a real clock and real randomness."],
  [/^node:crypto\.generateKeyPair/, "Use a key type that can be generated from the seed: ed25519, x25519, ec or rsa."],
  [/^node:crypto/, "Use a deterministic call, because the result of this one cannot be generated from the seed."],
  [/^node:http2/, "Use HTTP/1.1 in simulations, because HTTP/2 requires the real event loop."],
  [/^node:timers\./, "Use setTimeout, and refresh() of the returned timer."],
  [/^(?:new )?node:sqlite/, "Keep the data on another node, because node:sqlite opens files of this machine."],
  [
    /^(?:new )?node:(?:inspector|v8|trace_events)|^process\._/,
    "Run Faultline under the debugger or profiler, because it runs the program in its own process.",
  ],
  [/^process\.set\w*(?:uid|gid|groups)/, "Skip this call in simulations, because a simulated process is not root."],
  [/^process\.loadEnvFile/, "Set the variables with `env` of the scenario's node."],
  [/^process\.dlopen/, "Use a package in JavaScript or WebAssembly, because native code cannot be simulated."],
];

export function findAdvice(api: string): string {
  const known = ADVICE.find(([names]) => names.test(api))?.[1];
  return known ?? "Skip this call in simulations, because simulated machines do not support it.";
}
