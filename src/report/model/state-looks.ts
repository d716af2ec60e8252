// How a state is drawn: the track that it belongs to, its colour and its label.
//
// A state's key is `KIND` or `KIND>INSTANCE`, such as `breaker>ledger`. The kinds of the built-in components have their looks here. A pack
// declares further ones in `page.components`, and any other key is a state of the user's own.
import type { ComponentRow } from "../../lab/pack/page.ts";
import type { Fields } from "../../data/plain.ts";
import { formatEpoch, formatToken } from "../../text/tokens.ts";
import { listWords, plural } from "../../text/words.ts";
import type { Tone } from "./model.ts";

export interface StateLook {
  readonly tone: Tone;
  readonly letter: string;
  /** The state, and after a comma its details: `held, token 3`. */
  readonly words: string;
  /** False for the normal state of a component, which gets a label and no band. */
  readonly isShown: boolean;
}

/** The colour and the label of a value. `quiet` is the normal state. */
type ValueLook = readonly [tone: Tone | "quiet", words: string];

export interface ComponentLook {
  /** Name of the track. Kinds with the same name share a track, and the earlier one covers the later. */
  readonly track: string;
  readonly values: Readonly<Record<string, ValueLook>>;
  /** The label of a detail, and the fields that may hold it. */
  readonly detail?: readonly [label: string, ...fields: string[]];
  /** True if a value that is not listed is the normal state. */
  readonly isRestQuiet?: boolean;
}

const BUILT_IN: Readonly<Record<string, ComponentLook>> = {
  lock: {
    track: "Lock",
    values: { held: ["access", "held"], free: ["quiet", "not held"], none: ["quiet", "not held"] },
    detail: ["token", "fencing", "token"],
  },
  fence: {
    track: "Fence",
    values: {
      open: ["quiet", "not fenced"],
      none: ["quiet", "not fenced"],
      fencing: ["probe", "fencing"],
      fenced: ["fence", "fenced, writes blocked"],
      failed: ["fence", "fencing failed"],
    },
  },
  writable: {
    track: "Fence",
    values: { yes: ["access", "may write"], no: ["quiet", "may not write"] },
    detail: ["epoch", "epoch"],
  },
  breaker: {
    track: "Breaker",
    values: {
      closed: ["quiet", "closed"],
      open: ["fence", "open, calls blocked"],
      "half-open": ["probe", "half-open"],
    },
  },
  coordinator: {
    track: "Detector",
    values: {
      healthy: ["quiet", "healthy"],
      split_brain_detected: ["fence", "fired, suspects a split brain"],
      resolved: ["fence", "fired, no longer leads"],
    },
  },
  backend: { track: "Backend", values: { up: ["quiet", "up"], down: ["fence", "out of service"] } },
  view: { track: "Detector", values: {} },
};

const ROLE_TONES: Readonly<Record<string, Tone>> = {
  leader: "leader",
  primary: "leader",
  candidate: "candidate",
  "pre-candidate": "pre-candidate",
  follower: "follower",
  replica: "follower",
  secondary: "follower",
};

/** More suspected peers than this are counted instead of named. */
const NAMED_PEERS_MAX = 3;

export type ComponentLooks = ReadonlyMap<string, ComponentLook>;

/** The looks by kind, in the order of their tracks. */
export function listComponentLooks(declared: readonly ComponentRow[]): ComponentLooks {
  const looks = new Map(Object.entries(BUILT_IN));
  for (const { name, state } of declared) {
    if (state === undefined || looks.has(state.key)) continue;
    const values = Object.entries(state.words).map(([value, words]) => [value, ["plain", words]] as const);
    looks.set(state.key, { track: name, values: Object.fromEntries(values), isRestQuiet: true });
  }
  return looks;
}

export function splitKey(key: string): { readonly kind: string; readonly instance: string } {
  const at = key.indexOf(">");
  return at < 0 ? { kind: key, instance: "" } : { kind: key.slice(0, at), instance: key.slice(at + 1) };
}

/** Gives the values of one state of one node their looks. It must receive them in order of time. */
export type Describe = (value: string, fields: Fields) => StateLook;

export function createDescriber(key: string, looks: ComponentLooks): Describe {
  const { kind } = splitKey(key);
  if (kind === "view") return createViewDescriber();
  const component = looks.get(kind);
  return (value, fields) => {
    const letter = (value.charAt(0) || "–").toUpperCase();
    const text = value.replaceAll("_", " ");
    if (component === undefined) {
      const tone = (Object.hasOwn(ROLE_TONES, value) ? ROLE_TONES[value] : undefined) ?? "plain";
      const isShown = kind !== "health" || value !== "healthy";
      return { tone, letter, words: kind === "role" ? describeRole(value, fields) : text, isShown };
    }
    const listed = Object.hasOwn(component.values, value) ? component.values[value] : undefined;
    const [tone, words] = listed ?? [component.isRestQuiet === true ? "quiet" : "plain", text];
    if (tone === "quiet") return { tone: "plain", letter, words, isShown: false };
    return { tone, letter, words: words + describeDetail(component, fields), isShown: true };
  };
}

function describeDetail({ detail }: ComponentLook, fields: Fields): string {
  if (detail === undefined) return "";
  const [label, ...names] = detail;
  const value = names.map((name) => fields[name]).find((one) => one !== undefined && one !== "");
  return value === undefined ? "" : `, ${label} ${formatDetail(label, value)}`;
}

function formatDetail(label: string, value: Fields[string]): string {
  if (label === "token") return formatToken(String(value));
  return label === "term" || label === "epoch" ? formatEpoch(value) : String(value);
}

function describeRole(value: string, fields: Fields): string {
  // An election by a lock records its fencing token as the term.
  const name = fields["election"] === undefined ? "term" : "token";
  const term = fields["term"] === undefined ? "" : `, ${name} ${formatDetail(name, fields["term"])}`;
  if (value !== "follower") return value + (value === "pre-candidate" ? "" : term);
  const leader = fields["leader"];
  if (leader === undefined) return value + term;
  return leader === "" ? "follower, no leader" : `follower of ${String(leader)}${term}`;
}

/** A view lists the peers that a failure detector hears. One that was in it and has left it is suspected. */
function createViewDescriber(): Describe {
  const known = new Set<string>();
  return (value) => {
    const peers = value.split(" ").filter(Boolean);
    for (const peer of peers) known.add(peer);
    const suspected = [...known].filter((peer) => !peers.includes(peer));
    if (suspected.length === 0) {
      const words = known.size === 0 ? "no peer heard yet" : "no peer suspected";
      return { tone: "plain", letter: "V", words, isShown: false };
    }
    const whom = suspected.length > NAMED_PEERS_MAX ? plural(suspected.length, "peer") : listWords(suspected.sort());
    return { tone: "fence", letter: "V", words: `suspects ${whom.replaceAll(",", "")}`, isShown: true };
  };
}
