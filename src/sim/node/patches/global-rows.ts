import { usesHostLocale } from "./locales.ts";
import { isFunctionName, type PatchRow } from "./patch-row.ts";

/** Patch table for the globals of a realm. `Date` and `process.env` have special patches. */
export function globalRows(realm: typeof globalThis): PatchRow[] {
  const { AbortSignal, crypto, performance, process } = realm;
  const prototypeOf = (value: object): object => Object.getPrototypeOf(value) as object;
  const rows: PatchRow[] = [
    { owner: realm, name: "", members: GLOBAL_ACTS, kind: "act" },
    { owner: realm, name: "", members: ["WebSocket"], kind: "act", isDeferred: true },
    { owner: realm, name: "", members: CLEARS, kind: "own" },
    { owner: prototypeOf(performance), name: "performance", members: PERFORMANCE, kind: "read" },
    { owner: prototypeOf(performance), name: "performance", members: PERFORMANCE_ENTRIES, kind: "own" },
    { owner: prototypeOf(performance), name: "performance", members: ["timerify"], kind: "act" },
    { ...MARKS, owner: realm },
    { owner: prototypeOf(crypto), name: "crypto", members: ["randomUUID", "getRandomValues"], kind: "read" },
    { owner: prototypeOf(crypto.subtle), name: "crypto.subtle", members: isFunctionName, kind: "act" },
    { owner: process, name: "process", members: PROCESS_READS, kind: "read" },
    { owner: process.memoryUsage, name: "process.memoryUsage", members: ["rss"], kind: "read" },
    { owner: process, name: "process", members: ["exit", "reallyExit", "abort", "kill", "chdir"], kind: "act" },
    { owner: AbortSignal, name: "AbortSignal", members: ["timeout"], kind: "act" },
    ...languageRows(realm),
  ];
  const { navigator } = realm as unknown as { navigator?: object };
  if (navigator !== undefined)
    rows.push({ owner: prototypeOf(navigator), name: "navigator", members: NAVIGATOR, kind: "read" });
  return rows;
}

/** Patch table for the globals that a context of `node:vm` has, too. */
export function languageRows(realm: typeof globalThis): PatchRow[] {
  const { Atomics, FinalizationRegistry, Math, WeakRef } = realm;
  const rows: PatchRow[] = [
    { owner: realm, name: "", members: ["WeakRef", "FinalizationRegistry"], kind: "read" },
    { owner: WeakRef.prototype, name: "WeakRef", members: ["deref"], kind: "read" },
    { owner: FinalizationRegistry.prototype, name: "FinalizationRegistry", members: ["register"], kind: "read" },
    { owner: FinalizationRegistry.prototype, name: "FinalizationRegistry", members: ["unregister"], kind: "own" },
    { owner: Math, name: "Math", members: ["random"], kind: "read" },
    { owner: Atomics, name: "Atomics", members: ["wait", "waitAsync"], kind: "act" },
    { owner: Atomics, name: "Atomics", members: ["notify"], kind: "own" },
    ...localeRows(realm),
  ];
  const { Temporal, WebAssembly } = realm as unknown as { Temporal?: { Now?: object }; WebAssembly?: object };
  if (WebAssembly !== undefined) rows.push({ owner: WebAssembly, name: "WebAssembly", members: WASM, kind: "act" });
  if (Temporal?.Now !== undefined) {
    rows.push({ owner: Temporal.Now, name: "Temporal.Now", members: isFunctionName, kind: "read" });
    for (const [name, type] of Object.entries(Object.getOwnPropertyDescriptors(Temporal)))
      if (typeof type.value === "function")
        rows.push({
          owner: (type.value as { prototype: object }).prototype,
          name: `Temporal.${name}`,
          members: ["toLocaleString"],
          kind: "read",
          when: name === "Instant" ? inZone : inLocale(0),
        });
  }
  return rows;
}

export const CLEARS = ["clearTimeout", "clearInterval", "clearImmediate"];
/** A mark without `startTime` reads the clock. */
export const MARKS: Omit<PatchRow, "owner"> = {
  name: "",
  members: ["PerformanceMark"],
  kind: "read",
  isLazy: true,
  when: (args) => (args[1] as { startTime?: unknown } | undefined)?.startTime === undefined,
};
const GLOBAL_ACTS = [
  "setTimeout",
  "setInterval",
  "setImmediate",
  "fetch",
  "EventSource",
  "MessageChannel",
  "BroadcastChannel",
];
const PERFORMANCE = ["now", "mark", "measure", "toJSON", "timeOrigin", "nodeTiming", "eventLoopUtilization"];
/** These read only the node's own performance entries. */
const PERFORMANCE_ENTRIES = [
  "getEntries",
  "getEntriesByName",
  "getEntriesByType",
  "clearMarks",
  "clearMeasures",
  "markResourceTiming",
];
const PROCESS_READS = [
  "pid",
  "ppid",
  "cwd",
  "hrtime",
  "uptime",
  "cpuUsage",
  "memoryUsage",
  "resourceUsage",
  "getActiveResourcesInfo",
  "availableMemory",
  "constrainedMemory",
  "threadCpuUsage",
  "getuid",
  "geteuid",
  "getgid",
  "getegid",
  "getgroups",
  "umask",
];
const WASM = ["compile", "instantiate", "compileStreaming", "instantiateStreaming"];
const NAVIGATOR = ["hardwareConcurrency", "language", "languages", "platform", "userAgent"];

const inLocale = (index: number) => (args: readonly unknown[]) => usesHostLocale(args[index]);
const inZone = (args: readonly unknown[]): boolean =>
  usesHostLocale(args[0]) || (args[1] as { timeZone?: unknown } | undefined)?.timeZone === undefined;

/** Calls that fall back to the machine's locale or time zone. */
function localeRows({ BigInt, Date, Intl, Number, String }: typeof globalThis): PatchRow[] {
  const of = (owner: object, name: string, members: readonly string[], when?: PatchRow["when"]): PatchRow => ({
    owner,
    name,
    members,
    kind: "read",
    ...(when === undefined ? {} : { when }),
  });
  const date = "Date.prototype";
  return [
    of(Intl, "Intl", ["DateTimeFormat"], inZone),
    of(Intl, "Intl", INTL_FORMATS, inLocale(0)),
    of(
      Intl.DateTimeFormat.prototype,
      "Intl.DateTimeFormat.prototype",
      ["formatToParts"],
      ([date]) => date === undefined,
    ),
    {
      ...of(Intl.DateTimeFormat.prototype, "Intl.DateTimeFormat.prototype", ["format"]),
      // Reading this getter does not read the clock.
      kind: "own",
    },
    of(String.prototype, "String.prototype", ["localeCompare"], inLocale(1)),
    of(String.prototype, "String.prototype", ["toLocaleUpperCase", "toLocaleLowerCase"], inLocale(0)),
    of(Number.prototype, "Number.prototype", ["toLocaleString"], inLocale(0)),
    of(BigInt.prototype, "BigInt.prototype", ["toLocaleString"], inLocale(0)),
    of(Date.prototype, date, ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"], inZone),
    of(Date.prototype, date, ["toString", "toDateString", "toTimeString", "getTimezoneOffset"]),
    of(Date.prototype, date, ["getFullYear", "getMonth", "getDate", "getDay", "getHours", "getMinutes"]),
    of(Date.prototype, date, ["setFullYear", "setMonth", "setDate", "setHours", "setMinutes"]),
    // These depend on the time zone only at daylight saving transitions or for historical dates.
    { owner: Date.prototype, name: date, members: ["getSeconds", "setSeconds", "setMilliseconds"], kind: "own" },
    { owner: Date.prototype, name: date, members: ["getYear", "setYear"], kind: "own" },
  ];
}

/** The classes of `Intl` that depend on the locale alone. Each is trapped here, and gets the locale of a node from a shim. */
export const INTL_FORMATS = [
  "NumberFormat",
  "Collator",
  "PluralRules",
  "RelativeTimeFormat",
  "ListFormat",
  "Segmenter",
  "DurationFormat",
  "DisplayNames",
];
