import {
  bytes,
  eventClasses,
  integer,
  oneOf,
  outputLimits,
  savePoints,
  type Setting,
  text,
  yesOrNo,
} from "./values.ts";

const INT_MAX = 2_147_483_647;

/** The settings of redis.conf that the server has. The defaults are those of redis-server. */
const SETTINGS = {
  appendfsync: oneOf(["everysec", "always", "no"], "everysec"),
  appendonly: yesOrNo(false),
  "client-output-buffer-limit": outputLimits,
  databases: { ...integer(16, 1, INT_MAX), isImmutable: true },
  maxclients: integer(10_000, 1, 4_294_967_295),
  maxmemory: bytes,
  "maxmemory-policy": oneOf(
    [
      ...(["volatile-lru", "volatile-lfu", "volatile-random", "volatile-ttl"] as const),
      ...(["allkeys-lru", "allkeys-lfu", "allkeys-random", "noeviction"] as const),
    ],
    "noeviction",
  ),
  "notify-keyspace-events": eventClasses,
  port: { ...integer(6_379, 1, 65_535), isImmutable: true },
  // No directive of redis.conf: the replicas that `WAIT` counts.
  replicas: integer(0, 0, 1_000),
  requirepass: text,
  save: savePoints,
  "stop-writes-on-bgsave-error": yesOrNo(true),
  timeout: integer(0, 0, INT_MAX),
} as const;

export type SettingName = keyof typeof SETTINGS;
export type Settings = { readonly [Name in SettingName]: (typeof SETTINGS)[Name]["initial"] };

/** A value as a scenario has it. A list stands for several lines of redis.conf. */
export type WrittenValue = string | number | boolean | readonly string[];
/** The `config` of a node. Each `user` is a name and its rules, as in redis.conf. */
export type RedisConfig = Readonly<Partial<Record<SettingName | "user", WrittenValue>>>;

export const SETTING_NAMES = Object.keys(SETTINGS) as readonly SettingName[];

const DEFAULTS = Object.fromEntries(SETTING_NAMES.map((name) => [name, SETTINGS[name].initial])) as Settings;

const findSetting = (name: SettingName): Setting<unknown> => SETTINGS[name];

export function isSettingName(name: string): name is SettingName {
  return Object.hasOwn(SETTINGS, name);
}

export function isImmutable(name: SettingName): boolean {
  return findSetting(name).isImmutable === true;
}

/** Returns a copy with one other value. @throws {SettingError} */
export function withSetting(settings: Settings, name: SettingName, value: string): Settings {
  return { ...settings, [name]: findSetting(name).parse(value, settings[name]) };
}

/** The value as `CONFIG GET` shows it. */
export function formatSetting(settings: Settings, name: SettingName): string {
  return findSetting(name).format(settings[name]);
}

/** Converts a value of a scenario into lines, with one character for each byte. */
export function toLines(value: WrittenValue = []): string[] {
  if (typeof value === "boolean") return [value ? "yes" : "no"];
  return [value].flat().map((line) => Buffer.from(String(line), "utf8").toString("latin1"));
}

/** @throws {SettingError} */
export function parseSettings(config: RedisConfig): Settings {
  let settings = DEFAULTS;
  for (const name of SETTING_NAMES)
    if (config[name] !== undefined) settings = withSetting(settings, name, toLines(config[name]).join(" "));
  return settings;
}
