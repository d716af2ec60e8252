import { findAdvice } from "../sim/node/patches/advice.ts";
import type { Leak } from "./checkup.ts";

/** Advice for programs that use only their ports, by the prefix of the call's name. */
const INSTEAD: readonly (readonly [RegExp, string])[] = [
  [/^(new Date|Date|Temporal)/, "use env.clock: wall() for dates, monotonic() for durations and deadlines"],
  [/^Intl|[lL]ocale|^navigator/, "pass the locale and the time zone, or compare by code unit"],
  [/^(performance|process\.(hrtime|uptime)|Temporal)/, "measure with env.clock.monotonic()"],
  [/^Math\.random|^crypto\.(randomUUID|getRandom)|^node:crypto\./, "use env.random"],
  [/^(crypto\.subtle|WebAssembly|node:zlib)/, "use a synchronous function instead"],
  [/^(set(Timeout|Interval|Immediate)|node:timers|AbortSignal|a real timer|Atomics)/, "create a timer with env.timers"],
  [/^process\.env|^process\.(pid|ppid|cwd)|^node:os/, "pass the value in the program's config"],
  [
    /^(new )?(WeakRef|FinalizationRegistry)/,
    "keep a normal reference and delete it explicitly, because the time of garbage collection is not deterministic",
  ],
  [/^(node:fs|a read or write)/, "use env.disk; read the scenario's own files before defineScenario"],
  [
    /^(fetch|node:(net|http|https|dns|dgram)|new (WebSocket|EventSource)|a real (connection|look-up))/,
    "send with env.transport",
  ],
  [
    /^(new )?(node:(worker_threads|child_process)|MessageChannel|BroadcastChannel|another)/,
    "run this code as a program on another node",
  ],
  [/^process\.(exit|abort|kill|reallyExit)/, "throw an error, which ends only this node"],
];

/** One sentence on what to do about a leak. */
export function adviceFor(leak: Pick<Leak, "kind" | "what" | "isRefused" | "advice">): string {
  const { kind, what, isRefused = true, advice = findAdvice(what) } = leak;
  if (kind === "rejection")
    return "await the promise or add a catch, because an unhandled rejection ends the node's process";
  if (kind === "outside")
    return "a callback came from outside of the simulation: create its timer or connection when the program starts";
  if (kind === "resource" && !isRefused)
    return "import this code from the scenario file, because code that was loaded earlier uses the functions of this machine";
  if (!isRefused) return advice.replace(/^./, (first) => first.toLowerCase()).replace(/\.$/, "");
  return INSTEAD.find(([names]) => names.test(what))?.[1] ?? "use the program's NodeEnv";
}

/** Advice for two runs that differ although no leak was found. */
export const DIVERGENCE_ADVICE =
  "read values from env or config when the program starts, because those computed at import or kept from an earlier run do not depend on the seed";
