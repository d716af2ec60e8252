// What a scenario's programs do without faults, as plain data. `surveyor.ts` folds the records of that run into a `Survey`.
//
// An example. An API calls a cache twice a second, with a timeout of 1 s. The survey has the *site* `api -> cache GET`, the duration
// of 1 s, and the window in which the clients were active. `fault-permissions.ts` adds which faults are fair to each node.
import type { LoadModel } from "../model/calm-load.ts";
import type { ClusterSurvey } from "../model/clusters.ts";
import type { SessionSurvey } from "../model/sessions.ts";
import type { StorageByNode } from "../model/storage.ts";
import type { StepType } from "../trace/calls/step.ts";
import type { Micros } from "../trace/record.ts";
import { BASELINE_SEED } from "../service/runs/related-scenarios.ts";

/** The seed of every survey, so that all shards and workers aim by the same one. */
export const SURVEY_SEED = BASELINE_SEED;

/** Steps of one kind from one group to another: a place in the programs at which a fault can start. */
export interface Site {
  /** Its pattern: `api -> cache SET order:*`. */
  readonly name: string;
  readonly type: StepType;
  readonly protocol?: string | undefined;
  /** The nodes of its first step. */
  readonly from: string;
  readonly to: string;
  /** Number of its steps in the window. */
  readonly count: number;
  /** True if a client of a workload makes its steps. */
  readonly isOfClient?: true;
  /** True if one of several replicas made them all, as a leader does. */
  readonly isOfOneNode?: true;
  /** True for a call that waits at the server until there is something to answer. */
  readonly mayWait?: true;
  /** True if each of its senders made it only within a few seconds, early in the window. */
  readonly isOfStartUp?: true;
  /** True if it had steps before the window too. */
  readonly hasEarlierSteps?: true;
  /** True if a rule of the scenario names its calls. */
  readonly isChecked?: true;
  /** True for a call that must not simply be made again: a request that changes another service, an insert or an increment. */
  readonly isEffect?: true;
  /** The marks that those steps had. */
  readonly marks: readonly string[];
  /** Its calls read or write a key, row or id that another call writes, so their order can matter. */
  readonly contested?: "read" | "write";
  /** Set if its calls are writes that were all made under a lock or an open fence: the lock's lifetime in ms, or 0 if unknown. */
  readonly permitMs?: number;
}

/** Traffic with any machine, traffic with members, a reading of the wall clock, and a change of a file. */
export type Activity = "traffic" | "members" | "clock" | "disk";

/** Behaviour of a member in the window. */
export interface NodeSurvey {
  readonly id: string;
  /** True if it exited with code 0 by itself, as a migration does. */
  readonly isOneOff: boolean;
  /** True if it did so before the window. */
  readonly isSetUp?: boolean;
  /** True if it had the state `role=leader`. */
  readonly hasLed: boolean;
  /** True if it had the state `role=primary`. */
  readonly wasPrimary?: true;
  /** The longest lifetime of a lock that it held, ms; absent if it held none. */
  readonly lockMs?: number;
  /** True if it held a lock, also one without a lifetime. */
  readonly hasLock?: boolean;
  /** True if it opened a fence. */
  readonly hasFence?: boolean;
  /** True if it created a circuit breaker. */
  readonly hasBreaker?: boolean;
  /** True if its program had a listener for SIGTERM. */
  readonly handlesStop?: true;
  /** The nodes that have connected to it by an address, or with a look-up of their own. Absent without any. */
  readonly knownByAddressTo?: readonly string[];
  /** The delays of its calls of `setTimeout`, rounded up to seconds. Unlike {@link Survey.durations}, they include no timer of a socket or a server. */
  readonly timeouts?: readonly Micros[];
  /** The longest time without an activity; absent for one that it never showed. */
  readonly gaps: Readonly<Partial<Record<Activity, Micros>>>;
}

/** A group that runs a Node.js file, and connects to other members or serves a workload. Each group is named by its first node. */
export interface ServiceGroup {
  readonly node: string;
  readonly dependencies: readonly { readonly node: string; readonly firstSite: string }[];
  /** The sites of its first writes, in their order. */
  readonly firstWrites: readonly string[];
}

/** What the incidents of a search need to know. Plain data. */
export interface ServiceSurvey {
  readonly groups: readonly ServiceGroup[];
  /** As in the result of a run. */
  readonly files: Readonly<Record<string, string>>;
  /** True if loading packages and setting up is most of a run, by counts that are equal on every machine. */
  readonly isMostlyStartUp: boolean;
  /** The periods of the calls of `setInterval` in whole seconds, from short to long. Absent without any. */
  readonly intervals?: readonly Micros[];
  readonly hasFailed: boolean;
  readonly hasFailedRequests: boolean;
  /** The rules and kinds that warn even without faults. */
  readonly warnings: readonly string[];
}

/** A call of `faultPoint` or `rarely`. */
export interface MarkedPoint {
  readonly kind: "faultPoint" | "rarely";
  readonly name: string;
  /** The members that have reached it without faults. */
  readonly nodes: readonly string[];
}

/** The times in which a system reacts to a fault. They scale its storms. */
export interface Scale {
  readonly quickest: Micros;
  readonly slowest: Micros;
}

export type SurveyWithCluster = Survey & { readonly cluster: ClusterSurvey };

/** Facts from a run without generated faults, by which faults are aimed. Plain data. */
export interface Survey {
  /** Faults start between these times. */
  readonly window: readonly [Micros, Micros];
  /** The time of the first acknowledged write. Absent if the clients record none. */
  readonly servedAt?: Micros;
  /** The time by which all faults must have ended; absent if the run can wait for them. */
  readonly healedBy?: Micros;
  /** True if a longer run would not move that time. */
  readonly isHealingFixed: boolean;
  /** True if work goes on in the window after the last client has ended. */
  readonly outlastsClients: boolean;
  readonly sites: readonly Site[];
  /** Delays of the programs' timers, and lifetimes in their calls, from short to long. */
  readonly durations: readonly Micros[];
  /** The same without the housekeeping of Node.js, which says nothing about a program's reactions. Earlier releases lack it. */
  readonly ownDurations?: readonly Micros[];
  /** The time at which the last timer of a member was due, if that is after the window. */
  readonly lastTimer?: Micros;
  readonly nodes: readonly NodeSurvey[];
  /** True if a node had the state `role=leader`. */
  readonly hasLeader: boolean;
  /** The fault points and the rare paths of its programs, also those that only their source shows. Absent without any. */
  readonly points?: readonly MarkedPoint[];
  /** By member. Earlier releases lack it. */
  readonly storage?: StorageByNode;
  /** Set if the clients of some workload choose among several nodes. */
  readonly hasChoice?: true;
  /** In that case: the facts about each load, once a further run has measured them. */
  readonly loads?: readonly LoadModel[];
  /** Present once a further run has measured it. */
  readonly scale?: Scale;
  /** Present if its members form a cluster. */
  readonly cluster?: ClusterSurvey;
  /** Present if a server has long-lived clients. */
  readonly sessions?: SessionSurvey;
  /** Present if it has a Node.js service. */
  readonly service?: ServiceSurvey;
  /** In a suite, by the first node of a group: the sites of the calls that it makes only after SIGTERM, in their order. */
  readonly shutdownCalls?: Readonly<Record<string, readonly string[]>>;
  /** True if a script under `workload` ended by itself. */
  readonly hasFiniteScript?: true;
  /** If incidents run on another form of the scenario: the survey of that form, or why it fails, as a clause. */
  readonly ofIncidents?: { readonly survey?: Survey; readonly obstacle?: string };
}

/** True if one of two nodes is a long-lived client, and the other one a server of such clients. */
export function isSession({ sessions }: Survey, { from, to }: Pick<Site, "from" | "to">): boolean {
  const { clients = [], servers = [] } = sessions ?? {};
  return (clients.includes(from) && servers.includes(to)) || (clients.includes(to) && servers.includes(from));
}
