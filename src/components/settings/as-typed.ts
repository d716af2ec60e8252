import { hostText } from "./host-name.ts";

type Reader = (value: unknown) => unknown;

const SWITCHES: Readonly<Record<string, boolean>> = {
  true: true,
  yes: true,
  on: true,
  "1": true,
  false: false,
  no: false,
  off: false,
  "0": false,
};
const UNITS: readonly (readonly [RegExp, string])[] = [
  [/(\d)(?:minutes?|mins?)/g, "$1m"],
  [/(\d)(?:seconds?|secs?)/g, "$1s"],
  [/(\d)(?:hours?|hrs?)/g, "$1h"],
];

const trimmed: Reader = (value) => (typeof value === "string" ? value.trim() : value);
const word: Reader = (value) => (typeof value === "string" ? value.trim().toLowerCase() : value);
const toggle: Reader = (value) => SWITCHES[String(word(value))] ?? value;
const count: Reader = (value) => (/^\s*\d+\s*$/.test(String(value)) ? Number(value) : value);
const directory: Reader = (value) => (typeof value === "string" ? value.trim().replace(/(?<=[^/])\/+$/, "") : value);

/** `8080`, `http://Node-0:8080/` and `node-0.:08080` as `:8080` and `Node-0:8080`. */
const address: Reader = (value) => {
  if (typeof value !== "string" && typeof value !== "number") return value;
  const text = String(value)
    .trim()
    .replace(/^http:\/\/(.*?)\/?$/i, "$1");
  return /^\d+$/.test(text) ? `:${text}` : text.replace(/\.?:0*(\d+)$/, ":$1");
};

/** An address that may have a name before it, as etcd writes its members: `n1=10.0.0.1:4321`. */
const member: Reader = (value) => {
  const { name, rest } = /^\s*(?<name>[^=\s]+)\s*=(?<rest>.*)$/s.exec(String(value))?.groups ?? {};
  return name === undefined ? address(value) : `${name.toLowerCase()}=${String(address(rest))}`;
};

/** Accepts a list, a set, or a text with commas. An empty text is no address: a group of one would elect itself. */
const addresses: Reader = (value) => {
  const list =
    typeof value === "string"
      ? value.replace(/\s*=\s*/g, "=").split(/[\s,;]+/)
      : value instanceof Set
        ? [...value]
        : value;
  if (!Array.isArray(list)) return value;
  const told = list.map(member).filter((one) => one !== "");
  return told.length === 0 && (list.length > 0 || typeof value === "string") ? undefined : told;
};

/** As Go writes durations: `1H`, `1h 30m` and `2 days` are `1h`, `1h30m` and `48h`. */
const duration: Reader = (value) => {
  if (typeof value !== "string") return value;
  const text = UNITS.reduce((one, [from, to]) => one.replace(from, to), value.toLowerCase().replace(/\s+/g, ""));
  return text.replace(/(\d+)d(?:ays?)?/g, (_, days: string) => `${String(Number(days) * 24)}h`);
};

const READERS: Readonly<Record<string, Reader>> = {
  MOUNT_PATH: directory,
  DATA_PATH: directory,
  DATABASE_NAME: trimmed,
  LEADER_ELECTION: word,
  PRIMARY_HOSTNAME: (value) => (typeof value === "string" ? hostText(value) : value),
  PROXY_ADDR: address,
  ENABLED: toggle,
  RETENTION: duration,
  NODE_ID: (value) => (typeof value === "string" ? hostText(value) : value),
  RAFT_SELF_ADDR: member,
  RAFT_PEERS: addresses,
  PROXY: (value) => read(value, { ADDR: address, TARGET: address, DB: trimmed }),
  DETECT_SPLIT_BRAIN: toggle,
  ASSUME_FIRST_START: toggle,
  SPLIT_BRAIN_CHECK_INTERVAL: count,
  MARKER_SEMANTICS: word,
  DURABILITY: word,
  PEER_SECRET: trimmed,
  ALLOW_UNAUTHENTICATED_PEERS: toggle,
};

/**
 * The dictionary as people write it in Python, YAML or environment variables, in the one spelling that the schema takes. `null` is a key
 * that was left out; what cannot be read stays as it is, for the schema to refuse.
 */
export function asTyped(dict: unknown): unknown {
  return read(dict instanceof Map ? Object.fromEntries(dict) : dict, READERS);
}

function read(given: unknown, readers: Readonly<Record<string, Reader>>): unknown {
  if (typeof given !== "object" || given === null || Array.isArray(given)) return given;
  const settings = new Map<string, unknown>(Object.entries(given));
  for (const [key, reader] of Object.entries(readers)) {
    if (!(key in given)) continue;
    const value = (given as Readonly<Record<string, unknown>>)[key];
    settings.set(key, value === null ? undefined : reader(value));
  }
  return Object.fromEntries(settings);
}
