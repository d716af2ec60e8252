// Parsers of the values in redis.conf. Their errors have the words of redis-server.

/** Thrown for an invalid setting or rule of a user. */
export class SettingError extends Error {
  override name = "SettingError";
}

export interface Setting<Value> {
  readonly initial: Value;
  /** True if only the scenario can set it. */
  readonly isImmutable?: boolean;
  /** @throws {SettingError} */
  parse(text: string, old: Value): Value;
  format(value: Value): string;
}

const UNITS = { "": 1, b: 1, k: 1e3, kb: 1 << 10, m: 1e6, mb: 1 << 20, g: 1e9, gb: 1 << 30 } as const;

function parseBytes(text: string, problem: string): number {
  const [, digits, unit = ""] = /^(\d{1,19})([kmg]?b?)$/.exec(text.toLowerCase()) ?? [];
  if (digits === undefined) throw new SettingError(problem);
  return Number(digits) * UNITS[unit as keyof typeof UNITS];
}

function splitWords(text: string): string[] {
  return text.split(" ").filter((word) => word !== "");
}

export const text: Setting<string> = { initial: "", parse: (given) => given, format: String };

export const bytes: Setting<number> = {
  initial: 0,
  parse: (given) => parseBytes(given, "argument must be a memory value"),
  format: String,
};

export function integer(initial: number, min: number, max: number): Setting<number> {
  const parse = (given: string): number => {
    if (!/^-?\d+$/.test(given)) throw new SettingError("argument couldn't be parsed into an integer");
    const value = Number(given);
    if (value < min || value > max) throw new SettingError(`argument must be between ${min} and ${max} inclusive`);
    return value;
  };
  return { initial, parse, format: String };
}

export function yesOrNo(initial: boolean): Setting<boolean> {
  const parse = (given: string): boolean => {
    if (!/^(?:yes|no)$/i.test(given)) throw new SettingError("argument must be 'yes' or 'no'");
    return given.toLowerCase() === "yes";
  };
  return { initial, parse, format: (value) => (value ? "yes" : "no") };
}

export function oneOf<const Name extends string>(names: readonly Name[], initial: NoInfer<Name>): Setting<Name> {
  const parse = (given: string): Name => {
    const name = names.find((one) => one === given.toLowerCase());
    if (name === undefined) throw new SettingError(`argument(s) must be one of the following: ${names.join(", ")}`);
    return name;
  };
  return { initial, parse, format: String };
}

/** A snapshot is due after this time, if there were this many changes. */
export interface SavePoint {
  readonly seconds: number;
  readonly changes: number;
}

export const savePoints: Setting<readonly SavePoint[]> = {
  initial: [
    { seconds: 3_600, changes: 1 },
    { seconds: 300, changes: 100 },
    { seconds: 60, changes: 10_000 },
  ],
  parse(given) {
    const words = splitWords(given);
    if (words.length % 2 !== 0 || !words.every((word, i) => /^\d+$/.test(word) && (i % 2 === 1 || Number(word) > 0)))
      throw new SettingError("Invalid save parameters");
    return words.flatMap((word, i) => (i % 2 === 0 ? { seconds: Number(word), changes: Number(words[i + 1]) } : []));
  },
  format: (points) => points.map(({ seconds, changes }) => `${seconds} ${changes}`).join(" "),
};

/** The classes that `A` stands for. */
const ALL_EVENTS = "g$lshzxetd";

/** Letters of `notify-keyspace-events`, with `A` expanded. */
export const eventClasses: Setting<string> = {
  initial: "",
  parse(given) {
    if (/[^Ag$lshzxeKEtmdn]/.test(given))
      throw new SettingError("Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
    const letters = given.replaceAll("A", ALL_EVENTS);
    return Array.from(`${ALL_EVENTS}nKEm`, (letter) => (letters.includes(letter) ? letter : "")).join("");
  },
  format: (letters) => letters.replace(/^g\$lshzxetdn?/, "A"),
};

/** A client is dropped at `hard` bytes of unsent replies, or after `seconds` above `soft`. 0 bytes is no limit. */
export interface OutputLimit {
  readonly hard: number;
  readonly soft: number;
  readonly seconds: number;
}

export const outputLimits: Setting<Readonly<Record<"normal" | "slave" | "pubsub", OutputLimit>>> = {
  initial: {
    normal: { hard: 0, soft: 0, seconds: 0 },
    slave: { hard: 256 * UNITS.mb, soft: 64 * UNITS.mb, seconds: 60 },
    pubsub: { hard: 32 * UNITS.mb, soft: 8 * UNITS.mb, seconds: 60 },
  },
  parse(given, old) {
    const words = splitWords(given.toLowerCase().replaceAll("replica", "slave"));
    if (words.length % 4 !== 0) throw new SettingError("Wrong number of arguments in buffer limit configuration.");
    const limits = { ...old };
    const problem = "Error in hard, soft or soft_seconds setting in buffer limit configuration.";
    for (let i = 0; i < words.length; i += 4) {
      const [type, hard = "", soft = "", seconds = ""] = words.slice(i, i + 4);
      if (type !== "normal" && type !== "slave" && type !== "pubsub")
        throw new SettingError("Invalid client class specified in buffer limit configuration.");
      if (!/^\d+$/.test(seconds)) throw new SettingError(problem);
      limits[type] = { hard: parseBytes(hard, problem), soft: parseBytes(soft, problem), seconds: Number(seconds) };
    }
    return limits;
  },
  format: (limits) =>
    Object.entries(limits)
      .map(([type, { hard, soft, seconds }]) => `${type} ${hard} ${soft} ${seconds}`)
      .join(" "),
};
