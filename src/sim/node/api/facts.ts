import { constants, type NetworkInterfaceInfoIPv4 } from "node:os";
import { Hosts } from "../../tcp/hosts.ts";
import { INTL_FORMATS } from "../patches/global-rows.ts";
import { usesHostLocale } from "../patches/locales.ts";
import { PLATFORM } from "./linux.ts";
import type { NodeProcess } from "./node-process.ts";
import { passThrough, type Shim, type Shims } from "./shim.ts";

/** Fixed hardware, independent of the real machine. */
const CORES = 4;
const MACHINE_MEMORY = { total: 8 * 1_024 ** 3, free: 4 * 1_024 ** 3 };
export const USER = { uid: 1_000, gid: 1_000, username: "node", homedir: "/home/node", shell: "/bin/sh" };
/** Members of `process` that Node.js lacks on Windows. */
export const USER_CALLS = {
  getuid: () => USER.uid,
  geteuid: () => USER.uid,
  getgid: () => USER.gid,
  getegid: () => USER.gid,
  getgroups: () => [USER.gid],
};
const LOOPBACK = {
  address: "127.0.0.1",
  netmask: "255.0.0.0",
  family: "IPv4",
  mac: "00:00:00:00:00:00",
  internal: true,
  cidr: "127.0.0.1/8",
};

/** The interface to the other nodes. As for a command, its hardware address is 02:42 and the four bytes of the address. */
function describeInterface(address: string): NetworkInterfaceInfoIPv4 {
  const bytes = address.split(".").map((byte) => Number(byte).toString(16).padStart(2, "0"));
  const mac = ["02", "42", ...bytes].join(":");
  return { address, netmask: "255.0.0.0", family: "IPv4", mac, internal: false, cidr: `${address}/8` };
}

/** `node:os` and `navigator`. */
export function machineFacts({ env, time }: NodeProcess): Shims {
  const core = (): object => ({
    model: "Virtual CPU",
    speed: 2_000,
    times: { user: 0, nice: 0, sys: 0, idle: Math.floor(time.sinceBootUs() / 1_000), irq: 0 },
  });
  return {
    "node:os.hostname": () => env.id,
    "node:os.cpus": () => Array.from({ length: CORES }, core),
    "node:os.availableParallelism": () => CORES,
    "node:os.totalmem": () => MACHINE_MEMORY.total,
    "node:os.freemem": () => MACHINE_MEMORY.free,
    "node:os.loadavg": () => [0, 0, 0],
    "node:os.uptime": () => time.uptimeUs() / 1_000_000,
    "node:os.release": () => "6.1.0",
    "node:os.version": () => "#1 SMP",
    "node:os.networkInterfaces": () => {
      const address = Hosts.of(env.machine?.names ?? [env.id]).addressOf(env.id) as string;
      return { lo: [{ ...LOOPBACK }], eth0: [describeInterface(address)] };
    },
    "node:os.homedir": () => USER.homedir,
    "node:os.tmpdir": () => "/tmp",
    "node:os.userInfo": () => ({ ...USER }),
    "node:os.getPriority": () => constants.priority.PRIORITY_NORMAL,
    "node:os.setPriority": () => undefined,
    "node:os.platform": () => PLATFORM.platform,
    "node:os.arch": () => PLATFORM.arch,
    "node:os.type": () => "Linux",
    "node:os.machine": () => "x86_64",
    "node:os.endianness": () => "LE",
    "navigator.hardwareConcurrency": () => CORES,
    "navigator.language": () => "en-US",
    "navigator.languages": () => ["en-US"],
    "navigator.platform": () => "Linux x86_64",
    "navigator.userAgent": passThrough,
    ...Object.fromEntries(Object.entries(USER_CALLS).map(([name, call]) => [`process.${name}`, call])),
  };
}

const PROCESS_MEMORY = {
  rss: 64 * 1_024 ** 2,
  heapTotal: 32 * 1_024 ** 2,
  heapUsed: 16 * 1_024 ** 2,
  external: 1_024 ** 2,
  arrayBuffers: 16 * 1_024,
};
const CPU = { user: 50_000, system: 10_000 };
const COUNTERS = [
  "sharedMemorySize",
  "unsharedDataSize",
  "unsharedStackSize",
  "minorPageFault",
  "majorPageFault",
  "swappedOut",
  "fsRead",
  "fsWrite",
  "ipcSent",
  "ipcReceived",
  "signalsCount",
  "voluntaryContextSwitches",
  "involuntaryContextSwitches",
];

/** Facts about the process itself. Its memory and processor time never change. */
export function processFacts({ env, loop }: NodeProcess): Shims {
  const cpu: Shim = ([before]) => (before === undefined ? { ...CPU } : { user: 0, system: 0 });
  return {
    // Changes with each restart.
    "process.pid": () => 1_000 + env.incarnation,
    "process.ppid": () => 1,
    "process.memoryUsage": () => ({ ...PROCESS_MEMORY }),
    "process.memoryUsage.rss": () => PROCESS_MEMORY.rss,
    "process.cpuUsage": cpu,
    "process.threadCpuUsage": cpu,
    "process.resourceUsage": () => ({
      userCPUTime: CPU.user,
      systemCPUTime: CPU.system,
      maxRSS: PROCESS_MEMORY.rss / 1_024,
      ...Object.fromEntries(COUNTERS.map((name) => [name, 0])),
    }),
    "process.getActiveResourcesInfo": () => loop.listResources(),
    "process.constrainedMemory": () => 0,
    "process.availableMemory": () => PROCESS_MEMORY.rss * 32,
  };
}

const HEAP = {
  total_heap_size: 32 * 1_024 ** 2,
  used_heap_size: 16 * 1_024 ** 2,
  heap_size_limit: 2 * 1_024 ** 3,
  total_heap_size_executable: 1_024 ** 2,
  total_physical_size: 32 * 1_024 ** 2,
  total_available_size: 2 * 1_024 ** 3,
  malloced_memory: 256 * 1_024,
  peak_malloced_memory: 1_024 ** 2,
  does_zap_garbage: 0,
  number_of_native_contexts: 1,
  number_of_detached_contexts: 0,
  total_global_handles_size: 8_192,
  used_global_handles_size: 2_048,
  external_memory: 1_024 ** 2,
};
/** Of `module.constants.compileCacheStatus`. */
const CACHE_IS_DISABLED = 3;

const zeroed: Shim = (args, original) => (original(...args) as Buffer).fill(0);

/** Facts about Node.js that could reveal the real surroundings: thread, terminal, memory. */
export function runtimeFacts({ time }: NodeProcess): Shims {
  return {
    ...processValues(),
    "node:worker_threads.isMainThread": () => true,
    "node:worker_threads.threadId": () => 0,
    "node:worker_threads.threadName": () => "",
    "node:worker_threads.parentPort": () => null,
    "node:worker_threads.workerData": () => null,
    "node:tty.isatty": () => false,
    "node:v8.getHeapStatistics": () => ({ ...HEAP }),
    "node:v8.getHeapSpaceStatistics": () => [
      {
        space_name: "old_space",
        space_size: HEAP.total_heap_size,
        space_used_size: HEAP.used_heap_size,
        space_available_size: HEAP.total_available_size,
        physical_space_size: HEAP.total_physical_size,
      },
    ],
    "node:v8.getHeapCodeStatistics": () => ({
      code_and_metadata_size: 1_024 ** 2,
      bytecode_and_metadata_size: 1_024 ** 2,
      external_script_source_size: 1_024 ** 2,
      cpu_profiler_metadata_size: 0,
    }),
    // Packages call it to select the build of a native add-on.
    "process.report.getReport": () => ({ header: { glibcVersionRuntime: "2.36" }, sharedObjects: [] }),
    "node:module.enableCompileCache": () => ({ status: CACHE_IS_DISABLED }),
    "node:module.flushCompileCache": () => undefined,
    "node:module.getCompileCacheDir": () => undefined,
    // The real one has whatever the simulator left in that memory.
    "Buffer.allocUnsafe": zeroed,
    "Buffer.allocUnsafeSlow": zeroed,
    // Returns the time of the read, because Node.js stamps events with the real clock.
    "Event.timeStamp": () => time.now(),
  };
}

/** Non-function members of `process`. Writable ones keep the value that the program assigns. */
function processValues(): Shims {
  const values: Record<string, unknown> = {
    argv: ["/usr/local/bin/node", "/program.js"],
    argv0: "node",
    execArgv: [],
    execPath: "/usr/local/bin/node",
    title: "node",
  };
  const members = Object.keys(values).flatMap((name): [string, Shim][] => [
    [`process.${name}`, () => values[name]],
    [`process.${name} =`, ([value]) => void (values[name] = value)],
  ]);
  // A simulated process has no parent, even if the surrounding one has.
  const parent = ["send", "_send", "disconnect", "_disconnect", "connected", "channel", "_channel"].map(
    (name): [string, Shim] => [`process.${name}`, () => (name === "connected" ? false : undefined)],
  );
  return { ...Object.fromEntries([...members, ...parent]), "process.setSourceMapsEnabled": () => undefined };
}

/** A subclass adds its private fields to the given object. */
// eslint-disable-next-line @typescript-eslint/no-extraneous-class -- Only a constructor can supply that object.
class Existing {
  constructor(object: object) {
    return object;
  }
}

/** Gives a `WeakRef` a hidden, strong reference to its target. As the value of a `WeakMap`, each target would survive the young generation. */
class StrongReference extends Existing {
  readonly #target: unknown;

  constructor(reference: object, target: unknown) {
    super(reference);
    this.#target = target;
  }

  /** @param deref  Reads a reference that was made outside the process, which is strong from then on. */
  static read(reference: object, deref: () => unknown): unknown {
    return (#target in reference ? reference : new StrongReference(reference, deref())).#target;
  }
}

/** Objects of a program are never collected, because the time of that depends on the machine. */
export function weakReferences(): Shims {
  const tokens = new WeakSet();
  return {
    "new WeakRef": (args, original) => new StrongReference(original(...args) as object, args[0]),
    "WeakRef.deref": (_args, original, self) =>
      StrongReference.read(Object(self) as object, () => Reflect.apply(original, self, [])),
    "new FinalizationRegistry": (args, original) => original(...args),
    "FinalizationRegistry.register": ([, , token]) => {
      if (typeof token === "object" && token !== null) tokens.add(token);
    },
    "FinalizationRegistry.unregister": ([token]) => tokens.delete(token as object),
  };
}

/** Locale of every node, where a call names none of its own. */
const LOCALE = "en-US";

/** Methods that take a locale, with the index of that argument. */
const METHODS: Readonly<Record<string, number>> = {
  "String.prototype.localeCompare": 1,
  "String.prototype.toLocaleUpperCase": 0,
  "String.prototype.toLocaleLowerCase": 0,
  "Number.prototype.toLocaleString": 0,
  "BigInt.prototype.toLocaleString": 0,
};

const TEMPORAL_TYPES = [
  "Instant",
  "ZonedDateTime",
  "PlainDateTime",
  "PlainDate",
  "PlainTime",
  "PlainYearMonth",
  "PlainMonthDay",
  "Duration",
];

/** `Intl` and related methods, with the defaults en-US and the zone of `TZ`. */
export function locale(process: NodeProcess): Shims {
  const { env } = process;
  const inZone = ([named, options]: readonly unknown[]): unknown[] => {
    const locales = withFallback(named);
    // The real function rejects it.
    if (options === null) return [locales, options];
    const given = (options ?? {}) as Intl.DateTimeFormatOptions;
    return [locales, { ...given, timeZone: given.timeZone ?? process.timeZone.id }];
  };
  const table: Record<string, Shim> = {};
  for (const [name, place] of Object.entries(METHODS))
    table[name] = (args, original, self) => Reflect.apply(original, self, withLocale(args, place));
  for (const name of INTL_FORMATS) {
    const make: Shim = (args, original) => original(...withLocale(args, 0));
    table[`Intl.${name}`] = table[`new Intl.${name}`] = make;
  }
  const format: Shim = (args, original) => original(...inZone(args));
  table["Intl.DateTimeFormat"] = table["new Intl.DateTimeFormat"] = format;
  for (const name of ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"])
    table[`Date.prototype.${name}`] = (args, original, self) => Reflect.apply(original, self, inZone(args));

  for (const type of TEMPORAL_TYPES)
    table[`Temporal.${type}.toLocaleString`] = (args, original, self) =>
      Reflect.apply(original, self, type === "Instant" ? inZone(args) : withLocale(args, 0));

  // Without a date they format the current time.
  table["Intl.DateTimeFormat.prototype.formatToParts"] = ([date = env.clock.wall()], original, self) =>
    Reflect.apply(original, self, [date]);
  table["Intl.DateTimeFormat.prototype.format"] = (_args, original, self) => {
    const read = Reflect.apply(original, self, []) as (date: unknown) => string;
    return (date: unknown = env.clock.wall()) => read(date);
  };
  return table;
}

function withLocale(args: readonly unknown[], place: number): unknown[] {
  const given = [...args];
  given[place] = withFallback(given[place]);
  return given;
}

function withFallback(locales: unknown): unknown {
  if (locales === undefined) return LOCALE;
  if (!usesHostLocale(locales)) return locales;
  const isOne = typeof locales === "string" || locales instanceof Intl.Locale;
  return [...(isOne ? [locales] : Array.from(locales as ArrayLike<unknown>)), LOCALE];
}
