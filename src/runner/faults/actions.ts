import type { Phase } from "../../sim/faults/trigger.ts";
import type { StepType } from "../../trace/calls/step.ts";
import type { Plain } from "../../data/plain.ts";
import type { FaultPermissions } from "../../survey/fault-permissions.ts";
import type { SearchFamily, FaultAction, Strength } from "../../sim/faults/actions.ts";
import type { AnyKind, FaultKinds } from "../../sim/faults/registry.ts";

/** One way to hit a step. */
export interface SearchAction {
  readonly name: string;
  readonly family: SearchFamily;
  readonly kind: string;
  readonly phase: Phase;
  readonly types: readonly StepType[];
  /** The end that it acts on; `link` for the connection or link between the two. */
  readonly target: "caller" | "callee" | "link";
  /** Permission that it needs of its target, or of both ends of a link. */
  readonly needs: keyof FaultPermissions & `may${string}`;
  /** The fault's fields beside its kind, start and target. It also receives the node that it acts on, and that node's group. */
  readonly fields: (strength: Strength, node: string, group: readonly string[]) => Readonly<Record<string, Plain>>;
  /** True if the target cannot work while the fault lasts. */
  readonly takesOut: boolean;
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

type ActionTemplate = Omit<SearchAction, "name" | "phase" | "target" | "types" | "takesOut" | "isBrief">;

const lasting: SearchAction["fields"] = ({ length }) => ({ for: length });
const down: SearchAction["fields"] = (strength) => ({ for: strength.down });

const HOLD: ActionTemplate = { family: "delays", kind: "hold", needs: "mayDelay", fields: lasting };
const OVERTAKE: ActionTemplate = { ...HOLD, fields: ({ length }) => ({ until: "overtaken", for: length }) };
const STALL_DISK: ActionTemplate = { family: "delays", kind: "disk-stuck", needs: "mayStall", fields: lasting };
const RESET: ActionTemplate = { family: "losses", kind: "reset", needs: "mayReset", fields: () => ({}) };
const DROP: ActionTemplate = { family: "losses", kind: "blackhole", needs: "mayReset", fields: down };
const DUPLICATE: ActionTemplate = {
  family: "losses",
  kind: "duplicate",
  needs: "mayReset",
  fields: (strength) => ({ rate: "100%", for: strength.down }),
};
const PAUSE: ActionTemplate = { family: "pauses", kind: "pause", needs: "mayStall", fields: lasting };
const HALF_OPEN: ActionTemplate = { ...RESET, kind: "half-open", isForSession: true };
const SUSPEND: ActionTemplate = { ...PAUSE, kind: "suspend", isForSession: true };
const CUT: ActionTemplate = {
  family: "partitions",
  kind: "partition",
  needs: "mayStall",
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
  needs: "mayStepClock",
  fields: ({ offset, length }) => ({ offset, for: length }),
};
const DEPLOY: ActionTemplate = {
  family: "deployments",
  kind: "restart",
  needs: "mayEnd",
  fields: (strength) => ({ how: "stop", down: strength.down }),
};
const KILL: ActionTemplate = { family: "kills", kind: "kill", needs: "mayEnd", fields: down };
const CRASH: ActionTemplate = { family: "power-loss", kind: "crash", needs: "mayEnd", fields: down };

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
  const takesOut = target !== "link" && shape.family !== "clocks";
  return { name, ...shape, phase, target, types, takesOut, isBrief: shape === RESET || shape === HALF_OPEN };
}

/** The actions of the faults that act on any program. Stored seeds depend on their order. */
export const ENGINE_ACTIONS: readonly SearchAction[] = TABLE.map(fromRow);

const HOLD_NODE: ActionTemplate = { ...HOLD, needs: "mayStall", fields: ({ length }, node) => ({ node, for: length }) };
const RESET_LINK: ActionTemplate = { ...RESET, fields: () => ({ links: [["caller", "callee"]] }) };

/** Actions that only the tactics for stale writes use. */
export const HOLD_CALLER = fromRow(["hold all messages of caller", HOLD_NODE, "before", "caller", ["call"]]);
export const RESET_ALL = fromRow(["reset all connections to callee", RESET_LINK, "before", "link", ["call"]]);

/** Only for the tactic against a leader that cannot write. It lasts until the end, and may begin while the former leader is still out. */
export const HANG_DISK: SearchAction = {
  ...fromRow(["hang disk", { ...STALL_DISK, fields: () => ({}) }, "before", "caller", ["disk"]]),
  takesOut: false,
};

const NEEDS: Readonly<Record<FaultAction["family"], SearchAction["needs"]>> = {
  delays: "mayDelay",
  losses: "mayReset",
  errors: "mayStall",
  pauses: "mayStall",
  partitions: "mayStall",
  clocks: "mayStepClock",
  deployments: "mayEnd",
  kills: "mayEnd",
  "power-loss": "mayEnd",
};

/** The actions of the engine, and those that the definitions of kinds declare. */
export function listSearchActions({ all }: FaultKinds): SearchAction[] {
  return [...ENGINE_ACTIONS, ...all.flatMap((kind) => kind.actions?.map((one) => toAction(kind, one)) ?? [])];
}

function toAction({ kind, program, endsItself }: AnyKind, declared: FaultAction): SearchAction {
  const { family, phase = "before", target = "callee", fields = endsItself ? () => ({}) : lasting } = declared;
  const needs = declared.losesLocks === true ? "mayLoseData" : NEEDS[family];
  const takesOut = target !== "link" && (needs === "mayEnd" || family === "pauses" || family === "partitions");
  // A loss of data outlasts its fault.
  const isBrief = endsItself && declared.losesLocks !== true;
  const splitsLocks = !endsItself && declared.losesLocks === true;
  return { ...declared, kind, program, phase, target, fields, needs, takesOut, isBrief, splitsLocks, types: ["call"] };
}

export interface StepEnds {
  readonly type: StepType;
  readonly protocol?: string | undefined;
  readonly caller: FaultPermissions;
  readonly callee: FaultPermissions;
}

/** True if an action can hit such a step, and is fair to both its ends. */
export function isFair(action: SearchAction, { type, protocol, caller, callee }: StepEnds): boolean {
  const { types, target, needs, kind, program } = action;
  if ((action.protocol ?? protocol) !== protocol) return false;
  if (program !== undefined && (target === "caller" ? caller : callee).program !== program) return false;
  if (!types.includes(type) || !caller.mayDelay || !callee.mayDelay) return false;
  if (action.losesLocks === true && caller.usesLock !== true) return false;
  if (target === "link") return caller[needs] && callee[needs];
  const part = target === "caller" ? caller : callee;
  if (action.isForReplica === true) return part[needs] && part.failoverMs !== undefined;
  // Isolation cuts links between members only.
  const actsOnLink = kind !== "partition" || (caller.group.length > 0 && callee.group.length > 0);
  return part[needs] && actsOnLink && !part.refuses.includes(kind);
}

export function isOvertaking({ name }: SearchAction): boolean {
  return name.endsWith("overtaken");
}
