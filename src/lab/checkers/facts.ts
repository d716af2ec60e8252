import type { NodeNames } from "../../trace/calls/pattern.ts";
import type { LeaseSource } from "../../trace/tasks/lease.ts";
import type { Decoder } from "../../trace/decoder.ts";
import type { Disturbance, Harm } from "../../trace/disturbance.ts";
import type { CompleteRecord, Micros } from "../../trace/record.ts";
import type { Plain } from "../../data/plain.ts";

/** @internal */
export type ReadySign =
  | { readonly isLine: (text: string) => boolean }
  | { readonly after: Micros }
  | { readonly request: string };

/** @internal How an operation of a client ended. */
export interface Reply {
  /** `refused`: a working server declined it, as with 409. `error`: the server could not do it, as with 503. */
  readonly grade: "served" | "refused" | "error" | "unanswered";
  /** Continues "got": `503`, `no answer`. */
  readonly text: string;
  /** Default: the name of the operation. */
  readonly step?: string;
  /** True if the step changes nothing, although the name of its operation does not say so. */
  readonly isRead?: boolean;
}

/** Which nodes of a group acknowledge writes: one at a time, the owner of each key, or all. */
export type Writers = "one" | "per-key" | "all";

/** @internal A workload whose clients make operations at a rate. */
export interface LoadFacts {
  readonly clients: readonly string[];
  /** The nodes among which its clients choose; empty if that is not known. */
  readonly nodes: readonly string[];
  /** The key `writers` of those nodes. */
  readonly writers?: Writers | undefined;
  /** True if it has the key `probes`. A dense load then still has no probers. */
  readonly isProbed: boolean;
  /** The node of each prober. */
  readonly probers: ReadonlyMap<string, string>;
  /** The time between two rounds of one client, and the requests of a round. */
  readonly period: Micros;
  readonly roundSize: number;
  /** True if a round goes on after a failed step, so that each step shows its own outage. */
  readonly sendsLaterSteps?: boolean;
  /** The timer that begins a round. Without it, each operation is one. */
  readonly roundTimer: string | undefined;
  /** For how long each client begins rounds. */
  readonly length: Micros;
  /** True if a client leaves out the rounds that become due while it waits. One with a fixed number makes them later. */
  readonly skipsTurns: boolean;
  /** The time after a fault in which its requests may fail, if the scenario states one. */
  readonly settle: Micros | undefined;
  readonly readReply: (outcome: CompleteRecord["outcome"], value: Plain) => Reply;
}

/** One node of the run. A client is a node of its own and never a member of the cluster. */
export interface NodeFacts {
  readonly id: string;
  readonly program: string;
  readonly role: "node" | "client";
  /** Name of its cluster, where that is not the name of its program. */
  readonly cluster?: string;
  /** The name or prefix of its entry in `nodes`, where that is not its own id. */
  readonly group?: string;
  /** Configuration with the program's defaults; durations are integer ms under keys that end in `Ms`. */
  readonly config: Plain;
  /** The components that its program declares; see `ProgramDefinition.components`. Absent for a user's program. */
  readonly components?: readonly string[];
}

/** True if a node's program declares this component. */
export function declaresComponent({ components }: NodeFacts, component: string): boolean {
  return components?.includes(component) === true;
}

/** False if all programs of a run declare their components, and none has this one. */
export function mayUseComponent({ nodes, stack }: RunFacts, component: string): boolean {
  return nodes.some(({ id, role, components }) =>
    role === "client" ? stack?.scripts.includes(id) === true : (components?.includes(component) ?? true),
  );
}

/** @internal True for a client that only watches nodes, as a prober or an auditor does, and whose requests are no part of the load. */
export function isProber({ role, config }: Pick<NodeFacts, "role" | "config">): boolean {
  const keys = Object(config) as object;
  return role === "client" && "firstClient" in keys && ("probe" in keys || "audit" in keys);
}

/** @internal True if an auditor adds its requests to those of the workload. */
export function hasAuditor({ nodes }: RunFacts): boolean {
  return nodes.some((node) => isProber(node) && "audit" in Object(node.config));
}

/** One fault of the scenario, as written after defaults. */
export interface FaultFacts {
  /** @internal True for a step of a clock that nothing sets back. It is over at once, and programs must go on with the new time. */
  readonly isMoment?: boolean;
  readonly id: string;
  readonly kind: string;
  /** Part of the system that faults of this kind affect: `network`, `clocks`, `processes`, `disks` or `services`. */
  readonly family?: string;
  readonly spec: Plain;
  /** Effect on assumptions about time. Without it, all actions of its nodes may be late. */
  readonly disturbs?: Disturbance;
  /** Effect on a call; default `breaks`. */
  readonly harm?: Harm | undefined;
}

/** Facts about a run before its first record. Checkers can use them in addition to the records. */
export interface RunFacts {
  readonly nodes: readonly NodeFacts[];
  readonly faults: readonly FaultFacts[];
  /** True if the list of faults grows during the run. Each is in it before its first record. */
  readonly mayAddFaults?: boolean;
  /** Records that the programs declare, written like triggers. */
  readonly records?: readonly string[];
  /** The same records for each program. */
  readonly recordsByProgram?: ReadonlyMap<string, readonly string[]>;
  /** Nodes that serve the clusters and are members of none, such as Redis. */
  readonly servers?: readonly string[];
  /** The values of `cluster` in the scenario. Other clusters get their names from their programs or groups. */
  readonly namedClusters?: readonly string[];
  /** Keys of the states that the programs declare. */
  readonly stateKeys?: readonly string[];
  /** Protocols in which calls are read. */
  readonly decoders?: readonly Decoder[];
  /** Creates the recognisers of locks. */
  readonly leases?: readonly (() => LeaseSource)[];
  /** Names of each node: its own, then its group's, then its aliases. */
  readonly names?: NodeNames;
  /** @internal The times at which each node has opened a port, which no record has. The lists grow during the run. */
  readonly listenTimes?: ReadonlyMap<string, readonly Micros[]>;
  /** @internal Masks the secrets that the scenario and its programs have so far. */
  readonly mask?: ((text: string) => string) | undefined;
  /** @internal The frames of the uncaught error that a record is about, which no record has. */
  readonly findErrorFrames?: (record: number) => readonly string[] | undefined;
  /** Nodes with a special part in the stack. */
  readonly stack?: {
    /** Nodes that a supervisor starts again. */
    readonly supervised: readonly string[];
    /** @internal The extra replicas, which run only during a deployment. */
    readonly extras?: readonly string[];
    /** @internal Services with `restart: and-report`, which a search gives to those without a policy. */
    readonly reporting?: readonly string[];
    /** The limits of the nodes that a supervisor gives up. */
    readonly maxRestarts?: ReadonlyMap<string, number>;
    /** Nodes that run a file of Node.js. */
    readonly files?: readonly string[];
    /** @internal Those nodes, and the commands that are analysed as services. */
    readonly services?: readonly string[];
    /** Nodes that run a program which the project has defined on ports. */
    readonly ownPrograms?: readonly string[];
    /** Clients that run a script of `workload`. */
    readonly scripts: readonly string[];
    /** Clients that run an entry of `finally`. */
    readonly finals: readonly string[];
    /** True if a workload reports failed requests that a fault may excuse. */
    readonly hasRequests?: boolean;
    /** @internal The key `ready` of the nodes that have it, if the records show its sign after a restart too. */
    readonly readySigns?: ReadonlyMap<string, ReadySign>;
    /** @internal */
    readonly loads?: readonly LoadFacts[];
    /** Clients whose load goes on in a long run. */
    readonly resumable?: readonly string[];
    /** True if a generator chooses the operations of a workload, whose own rules then judge the recovery. */
    readonly hasGenerator?: boolean;
    /** @internal True if that holds for every workload. No client then goes on in a long run. */
    readonly hasOnlyGenerators?: boolean;
    /** True also if all steps of a workload are marked as reads and writes. */
    readonly hasHistory?: boolean;
  };
  /** When the scenario ends, in simulated time. */
  readonly endTime: Micros;
  /** Bounds that the scenario states, by name of the checker; they replace the checker's own. */
  readonly bounds: Readonly<Record<string, { readonly bound: Micros }>>;
  /** Levels that the scenario states, by name of the checker. */
  readonly levels?: Readonly<Record<string, string>>;
  /** The calls whose protection the scenario states, instead of leaving it to be learned. */
  readonly protectedCalls?: readonly { readonly call: string; readonly by: "lock" | "fence" | "breaker" | "none" }[];
  /** Errors that may leave programs: all, or those whose text holds one of these. Default none. */
  readonly allowErrors?: boolean | readonly string[];
  /** True if a warning of any rule leaves the run inconclusive. */
  readonly isStrict?: boolean;
  /** True if the nodes are real processes. The times of records are then not exact, and those of disks are missing. */
  readonly isLive?: boolean;
  /** True for a scenario that a search has saved. */
  readonly isFinding?: boolean;
  /** @internal Of such a scenario: the rule that it is about. */
  readonly foundRule?: string | undefined;
  /** Of such a scenario: the ids of the faults that the search chose. */
  readonly generatedFaults?: readonly string[];
  /** The network without any fault, where known: liveness is not judged on one that is worse than the rules assume. */
  readonly network?: { readonly latencyUsHigh: Micros; readonly lossPpm: number };
}
