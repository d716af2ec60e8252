/** Advice for calls without a counterpart on a simulated machine, by the beginning of their names. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/^node:worker_threads\.postMessageToThread/, "Send the message through a MessageChannel."],
  [
    /^(?:new )?node:(?:cluster|worker_threads)/,
    "Put the program in a file and start it with `run` or hosted(), because only those can have workers.",
  ],
  [/^Atomics\.wait$/, "Wait with Atomics.waitAsync or for a message, because simulated threads take turns."],
  [/node:tls\.TLSSocket/, "Use tls.connect({ socket }) in a client, and tls.createServer in a server."],
  [/^node:domain/, 'Use an AsyncLocalStorage and process.on("uncaughtException").'],
  [/^process\.\w+UncaughtExceptionCapture/, 'Use process.on("uncaughtException").'],
  [
    /^node:async_hooks/,
    "Use an AsyncLocalStorage for data of a request, because the runtime's async ids differ between runs.",
  ],
  [/^node:crypto\.generateKeyPair/, "Use a key type that can be generated from the seed: ed25519, x25519, ec or rsa."],
  [
    /^node:crypto\.KeyObject\.export/,
    "Export the key without a cipher, because its salt cannot be generated from the seed.",
  ],
  [/node:fs\.Utf8Stream/, "Leave out periodicFlush, and call flush() from a setInterval."],
  [/timerify$/, "Measure the call with performance.now()."],
  [/node:zlib\.\w*[zZ]ip/, "Use a package for ZIP archives, such as fflate."],
  [/^node:crypto/, "Use a deterministic call, because the result of this one cannot be generated from the seed."],
  [/^node:timers\./, "Use setTimeout, and refresh() of the returned timer."],
  [/^(?:new )?node:sqlite/, "Keep the data on another node, because node:sqlite opens files of this machine."],
  [
    /^(?:new )?node:(?:inspector|v8|trace_events)|^process\._/,
    "Switch off the package that profiles or debugs the program, or run the node with command: [node, FILE]. To debug it yourself, run Faultline under the debugger.",
  ],
  [/^process\.set\w*(?:uid|gid|groups)/, "Skip this call in simulations, because a simulated process is not root."],
  [/^process\.dlopen/, "Use a package in JavaScript or WebAssembly, because native code cannot be simulated."],
];

export function findAdvice(api: string): string {
  const known = ADVICE.find(([names]) => names.test(api))?.[1];
  return (
    known ??
    "Skip this call in simulations, for example by a variable in `env`, because simulated machines do not support it."
  );
}
