import type { Phase } from "../../sim/faults/trigger.ts";
import type { StepType } from "../../trace/calls/step.ts";
import type { Plain } from "../../data/plain.ts";
import type { SearchFamily, FaultAction, Strength } from "../../sim/faults/actions.ts";
import type { AnyKind, FaultKinds } from "../../sim/faults/registry.ts";

/** One way to hit a step. */
export interface SearchAction {
  readonly name: string;
  readonly family: SearchFamily;
  readonly kind: string;
  /** As the fault's field of that name. */
  readonly how?: string;
  readonly phase: Phase;
  readonly types: readonly StepType[];
  /** The end that it acts on; `link` for the connection or link between the two. */
  readonly target: "caller" | "callee" | "link";
  /** The fault's fields beside its kind, start and target. It also receives the node that it acts on, and that node's group. */
  readonly fields: (strength: Strength, node: string, group: readonly string[]) => Readonly<Record<string, Plain>>;
  /** True if its fault ends by itself, or acts on one call alone. */
  readonly isBrief: boolean;
  /** True if a lock can have two holders for as long as it lasts. */
  readonly splitsLocks?: boolean;
  /** Limits on the calls and on the targets that it applies to. */
  readonly protocol?: string | undefined;
  readonly program?: string | undefined;
  /** True if it applies only to a member of a replicated server, and its fields name that member. */
  readonly isForReplica?: boolean;
  /** True if it applies only between a server and a long-lived client. Unless it acts on their link, its target must be the client. */
  readonly isForSession?: boolean;
  /** See {@link FaultAction.losesLocks}. */
  readonly losesLocks?: boolean;
}

type ActionTemplate = Omit<SearchAction, "name" | "phase" | "target" | "types" | "isBrief">;

const lasting: SearchAction["fields"] = ({ length }) => ({ for: length });
const down: SearchAction["fields"] = (strength) => ({ for: strength.down });

const HOLD: ActionTemplate = { family: "delays", kind: "hold", fields: lasting };
const OVERTAKE: ActionTemplate = { ...HOLD, fields: ({ length }) => ({ until: "overtaken", for: length }) };
const STALL_DISK: ActionTemplate = { family: "delays", kind: "disk-stuck", fields: lasting };
const RESET: ActionTemplate = { family: "losses", kind: "reset", fields: () => ({}) };
const DROP: ActionTemplate = { family: "losses", kind: "blackhole", fields: down };
const DUPLICATE: ActionTemplate = {
  family: "losses",
  kind: "duplicate",
  fields: (strength) => ({ rate: "100%", for: strength.down }),
};
const PAUSE: ActionTemplate = { family: "pauses", kind: "pause", fields: lasting };
const HALF_OPEN: ActionTemplate = { ...RESET, kind: "half-open", isForSession: true };
const SUSPEND: ActionTemplate = { ...PAUSE, kind: "suspend", isForSession: true };
const CUT: ActionTemplate = {
  family: "partitions",
  kind: "partition",
  fields: ({ length }) => ({ shape: "links", links: [["caller", "callee"]], both: true, for: length }),
};
const ISOLATE: ActionTemplate = { ...CUT, fields: ({ length }) => ({ shape: "isolate", for: length }) };
const CUT_FROM_REPLICAS: ActionTemplate = {
  ...CUT,
  isForReplica: true,
  fields: ({ length }, node, group) => ({
    shape: "split",
    groups: [[node], group.filter((id) => id !== node)],
    for: length,
  }),
};
const SKEW: ActionTemplate = {
  family: "clocks",
  kind: "skew",
  fields: ({ offset, length }) => ({ offset, for: length }),
};
const DEPLOY: ActionTemplate = {
  family: "deployments",
  kind: "restart",
  how: "stop",
  fields: (strength) => ({ how: "stop", down: strength.down }),
};
const KILL: ActionTemplate = { family: "kills", kind: "kill", fields: down };
const CRASH: ActionTemplate = { family: "power-loss", kind: "crash", fields: down };

const ON_WIRE: readonly StepType[] = ["call", "write"];
const SENT: readonly StepType[] = [...ON_WIRE, "message"];
const CODE: readonly StepType[] = [...SENT, "disk"];
const ANY: readonly StepType[] = [...CODE, "state"];

const TABLE: readonly (readonly [string, ActionTemplate, Phase, SearchAction["target"], readonly StepType[]])[] = [
  ["delay request", HOLD, "before", "link", SENT],
  ["delay answer", HOLD, "after", "link", ["call"]],
  ["let request be overtaken", OVERTAKE, "before", "link", ["call"]],
  ["let answer be overtaken", OVERTAKE, "after", "link", ["call"]],
  ["delay disk", STALL_DISK, "before", "caller", ["disk"]],
  ["lose request", RESET, "before", "link", ON_WIRE],
  ["lose answer", RESET, "after", "link", ON_WIRE],
  ["lose message", DROP, "before", "link", ["message"]],
  ["pause caller before", PAUSE, "before", "caller", CODE],
  ["pause caller after", PAUSE, "after", "caller", ["call", "state"]],
  ["pause callee", PAUSE, "before", "callee", SENT],
  ["cut link", CUT, "before", "link", SENT],
  ["isolate caller", ISOLATE, "after", "caller", [...SENT, "state"]],
  ["isolate callee", ISOLATE, "before", "callee", SENT],
  ["step caller's clock", SKEW, "before", "caller", ANY],
  ["step callee's clock", SKEW, "before", "callee", SENT],
  ["deploy caller", DEPLOY, "before", "caller", ANY],
  ["deploy callee", DEPLOY, "after", "callee", SENT],
  ["kill caller before", KILL, "before", "caller", CODE],
  ["kill caller after", KILL, "after", "caller", ANY],
  ["kill callee", KILL, "after", "callee", SENT],
  ["cut callee's power", CRASH, "answered", "callee", ["call"]],
  ["cut caller's power before", CRASH, "before", "caller", ["disk"]],
  ["cut caller's power after", CRASH, "after", "caller", ["write", "message", "disk", "state"]],
  ["cut callee's power before its answer", CRASH, "after", "callee", ["call"]],
  ["cut callee from its replicas", CUT_FROM_REPLICAS, "before", "callee", ["call"]],
  ["duplicate message", DUPLICATE, "before", "link", ["message"]],
  ["reset client's end before", HALF_OPEN, "before", "link", ON_WIRE],
  ["reset client's end after", HALF_OPEN, "after", "link", ON_WIRE],
  ["suspend sender", SUSPEND, "after", "caller", ON_WIRE],
  ["suspend receiver", SUSPEND, "before", "callee", ON_WIRE],
];

function fromRow([name, shape, phase, target, types]: (typeof TABLE)[number]): SearchAction {
  return { name, ...shape, phase, target, types, isBrief: shape === RESET || shape === HALF_OPEN };
}

/** The actions of the faults that act on any program. */
export const ENGINE_ACTIONS: readonly SearchAction[] = TABLE.map(fromRow);

const HOLD_NODE: ActionTemplate = { ...HOLD, fields: ({ length }) => ({ node: "caller", for: length }) };
const RESET_LINK: ActionTemplate = { ...RESET, fields: () => ({ links: [["caller", "callee"]] }) };

/** Actions that only the recipes for stale writes use. */
export const HOLD_CALLER = fromRow(["hold all messages of caller", HOLD_NODE, "before", "caller", ["call"]]);
export const RESET_ALL = fromRow(["reset all connections to callee", RESET_LINK, "before", "link", ["call"]]);

/** The actions of the engine, and those that the definitions of kinds declare. */
export function listSearchActions({ all }: FaultKinds): SearchAction[] {
  return [...ENGINE_ACTIONS, ...all.flatMap((kind) => kind.actions?.map((one) => toAction(kind, one)) ?? [])];
}

function toAction({ kind, program, endsItself }: AnyKind, declared: FaultAction): SearchAction {
  const { phase = "before", target = "callee", fields = endsItself ? () => ({}) : lasting } = declared;
  // A loss of data outlasts its fault.
  const isBrief = endsItself && declared.losesLocks !== true;
  const splitsLocks = !endsItself && declared.losesLocks === true;
  return { ...declared, kind, program, phase, target, fields, isBrief, splitsLocks, types: ["call"] };
}

export function isOvertaking({ name }: SearchAction): boolean {
  return name.endsWith("overtaken");
}
