import { formatDuration } from "../../text/units.ts";

/** A fault as its start record describes it. */
export interface RecordedFault {
  readonly id: string;
  readonly kind: string;
  /** As written in a scenario, after defaults. */
  readonly spec: Readonly<Record<string, unknown>>;
  /** The nodes that its targets meant. */
  readonly groups: readonly (readonly string[])[];
}

/** A fault with the parts that its sentences are made of. */
export interface FaultNarration extends RecordedFault {
  readonly nodes: readonly string[];
  /** `n1, n2 and n3` */
  readonly who: string;
  /** `of n1 and n2`, `from n1 to n2` when it names links, or `between nodes` when it names neither. */
  readonly ofWhom: string;
  /** `n1 loses`, `n1 and n2 lose`: takes both forms of the verb. */
  readonly does: (one: string, several: string) => string;
  /** A field as written; `?` when it is missing. */
  readonly field: (key: string) => string;
  /** A field that is a duration, with its sign: `+250ms`. */
  readonly shift: (key: string) => string;
  /** The signal that asks its nodes to stop: `SIGTERM`, or `SIGTERM or SIGINT` if they differ. */
  readonly stopSignal: string;
  /** @internal The nodes of the run, if they are known. */
  readonly all?: NarratedNodes;
}

/** The nodes of a run, as far as the words of a fault depend on them. */
export type NarratedNodes = readonly {
  readonly id: string;
  readonly role?: "node" | "client";
  readonly group?: string;
  readonly stopSignal?: string;
}[];

export function createNarration(fault: RecordedFault, all: NarratedNodes = []): FaultNarration {
  const nodes = [...new Set(fault.groups.flat())];
  const who = list(nodes);
  const signals = new Set(nodes.map((node) => all.find(({ id }) => id === node)?.stopSignal ?? "SIGTERM"));
  return {
    ...fault,
    nodes,
    who,
    ofWhom:
      nodes.length === 0 ? "between nodes" : Array.isArray(fault.spec["links"]) ? nameLinks(fault, who) : `of ${who}`,
    does: (one, several) => `${who} ${nodes.length === 1 ? one : several}`,
    field: (key) => textOf(fault.spec[key], "?"),
    shift: (key) => amount(fault.spec[key]),
    stopSignal: [...signals].join(" or ") || "SIGTERM",
    all,
  };
}

/** A fault without the nodes that have no process. A group that would become empty stays, since a place in the list has a meaning. */
export function withoutAbsent(fault: RecordedFault, isAbsent: (node: string) => boolean): RecordedFault {
  const groups = fault.groups.map((group) => (group.every(isAbsent) ? group : group.filter((node) => !isAbsent(node))));
  return { ...fault, groups };
}

/** The groups of a fault on links are its senders and receivers in turn. */
function nameLinks({ groups, spec }: RecordedFault, who: string): string {
  const listSide = (side: number): string[] => [...new Set(groups.filter((_, i) => i % 2 === side).flat())];
  const receiversBySender = new Map<string, Set<string>>();
  for (let i = 0; i < groups.length; i += 2)
    for (const from of groups[i] ?? [])
      for (const to of groups[i + 1] ?? []) receiversBySender.getOrInsertComputed(from, () => new Set()).add(to);
  const isNamed = (from: string, to: string): boolean => receiversBySender.get(from)?.has(to) === true;
  const isBoth = spec["both"] === true;
  const areLinked = (senders: readonly string[], receivers: readonly string[]): boolean =>
    senders.every((from) => receivers.every((to) => from === to || isNamed(from, to) || (isBoth && isNamed(to, from))));
  const nodes = [...new Set(groups.flat())];
  const senders = listSide(0);
  const receivers = listSide(1);
  if (areLinked(nodes, nodes)) return `between ${who}`;
  if (senders.some((node) => receivers.includes(node)) || !areLinked(senders, receivers))
    return `on some links between ${who}`;
  return `from ${list(senders)} to ${list(receivers)}${isBoth ? " and back" : ""}`;
}

export function startOfFault({ id, kind, nodes, who }: FaultNarration): string {
  return `The fault ${id} (${kind}) starts${nodes.length > 0 ? ` on ${who}` : ""}.`;
}

export function endOfFault({ id }: FaultNarration): string {
  return `The fault ${id} ends.`;
}

/** `n1, n2 and n3`; long lists are counted. */
export function list(names: readonly string[]): string {
  if (names.length > 6) return `${names.slice(0, 4).join(", ")} and ${names.length - 4} more`;
  return names.length < 2 ? (names[0] ?? "nobody") : `${names.slice(0, -1).join(", ")} and ${names.at(-1) as string}`;
}

function textOf(value: unknown, otherwise: string): string {
  return typeof value === "string" || typeof value === "number" ? String(value) : otherwise;
}

function amount(value: unknown): string {
  const text = typeof value === "number" ? formatDuration(value) : textOf(value, "some time");
  return text.replace(/^(?=\d)/, "+").replace("-", "−");
}
