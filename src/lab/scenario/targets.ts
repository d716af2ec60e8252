import type { FaultSpec, FaultKinds } from "../../sim/faults/registry.ts";

/** Roles a fault's targets may name, for suggestions; `random(k)` and `program(NAME)` are more. */
export const ROLE_NAMES = [
  "leader",
  "primary",
  "any-follower",
  "followers",
  "minority",
  "majority",
  "all",
  "rest",
] as const;

/** Subject of an expectation. */
export type Who =
  | { readonly kind: "all" }
  | { readonly kind: "node"; readonly node: string }
  | { readonly kind: "group"; readonly fault: string; readonly index: number }
  | { readonly kind: "role"; readonly fault: string; readonly role: string }
  | { readonly kind: "not"; readonly who: Who };

/** Reads `n1`, `all`, `cut.group[1]`, `cut.leader`, `not cut.leader`. One of `names` is a node, also with a dot. */
export function parseWho(text: string, names: readonly string[] = []): Who {
  if (text.startsWith("not ")) return { kind: "not", who: parseWho(text.slice(4).trim(), names) };
  if (text === "all") return { kind: "all" };
  // The name of a cluster may have dots: `cut.leader(raft.js)`.
  const dot = text.replace(/\(.*\)$/, "").lastIndexOf(".");
  if (dot < 0 || names.includes(text)) return { kind: "node", node: text };
  const fault = text.slice(0, dot);
  const rest = text.slice(dot + 1);
  const group = /^group\[(\d+)\]$/.exec(rest);
  return group === null ? { kind: "role", fault, role: rest } : { kind: "group", fault, index: Number(group[1]) };
}

/** Reads `cut.start`, `cut.stop`. */
export function parseMoment(text: string): { readonly fault: string; readonly phase: "start" | "stop" } | undefined {
  const match = /^(.+)\.(start|stop)$/.exec(text);
  return match === null ? undefined : { fault: match[1] as string, phase: match[2] as "start" | "stop" };
}

/** The groups of targets of a fault, as written: names and roles. */
export function targetsOf(fault: FaultSpec, kinds: FaultKinds): readonly (readonly string[])[] {
  return kinds.of(fault).groups(fault);
}
