import type { AuditedStep } from "../../history/promises/audit.ts";
import { z } from "zod";
import type { ConfigSchema, NodeId, Program } from "../../ports/node.ts";
import type { Random } from "../../ports/random.ts";
import type { Checker } from "../checkers/checker.ts";
import type { LoadFacts } from "../checkers/facts.ts";
import type { HistoryKind } from "../checkers/history/history-kinds.ts";
import type { KnownFields } from "../scenario/check-stack.ts";
import type { KnownStates } from "../scenario/check-states.ts";
import type { Plain } from "../../data/plain.ts";
import type { RequestList } from "./request-list.ts";

/** Settings of every client of a workload, beside the workload's own. Times are integer ms from its start. */
export interface ClientConfig {
  /** Its place among the clients of this workload, from 0. */
  readonly client: number;
  readonly clients: number;
  /** Name of the workload's first client, by which its clients find the state that they share. Only with `fields`. */
  readonly firstClient?: string;
  /** The nodes it talks to, in order. */
  readonly nodes: readonly string[];
  /** `any`, `leader`, `all`, or a node. */
  readonly target: string;
  /** Between the beginnings of two of its operations. */
  readonly intervalMs: number;
  readonly keys: number;
  readonly fromMs: number;
  readonly untilMs: number;
  /** See {@link Workload.history}. */
  readonly history?: HistoryKind;
  /** The parsed keys of {@link Workload.fields}. */
  readonly fields?: Readonly<Record<string, Plain>>;
  /** @internal True if probers watch its nodes. */
  readonly isProbed?: true;
  /** @internal Present for a prober, which takes no part in the load. */
  readonly probe?: ProberConfig;
  /** @internal If an auditor must know of every write of the workload: the index of its first step in the audit. */
  readonly firstAuditedStep?: number;
  /** @internal Present for that auditor, which takes no part in the load. */
  readonly audit?: AuditorConfig;
}

/** @internal The time in which a prober or an auditor sends requests. */
export interface WatchSpan {
  readonly fromMs: number;
  readonly untilMs: number;
  /** Replaces these times in a run that decides them while it is under way. */
  readonly findSpan?: () => Pick<WatchSpan, "fromMs" | "untilMs">;
}

/** @internal */
export interface AuditedLoadConfig extends Required<Pick<ClientConfig, "nodes" | "target" | "keys" | "fields">> {
  readonly firstClient: string;
  readonly firstStep: number;
}

/** @internal */
export interface AuditorConfig extends WatchSpan {
  readonly loads: readonly AuditedLoadConfig[];
  /** The time for which its final reads wait for the members to agree. */
  readonly withinMs: number;
  /** If above 0: the time after its final reads at which it reads everything again. */
  readonly watchMs: number;
}

/** @internal The node that a prober watches, and the time in which it does. */
export interface ProberConfig extends WatchSpan {
  readonly node: string;
  /** Its place among the probers of its workload, from 0, and their number. */
  readonly index: number;
  readonly count: number;
}

/** Clients that make operations: one program, started once for each client. */
export interface Workload {
  readonly name: string;
  /** @internal True if its program can run live, and `packs/live-agent.ts` lists it. */
  readonly live?: boolean;
  readonly program: Program<never>;
  /** Program of the nodes its clients talk to; without it, or where no node runs it, all of them. */
  readonly serves?: string;
  /**
   * Its clients record what those of this workload record, so that the same rules judge them: `kv` for `read` and `write`, `sessions` for
   * `get` and `put`, `register` as {@link HistoryKind} describes. Without it only rules of your own do.
   */
  readonly history?: HistoryKind;
  /** Checks the workload's own settings (`config` of a scenario) before anything runs; times in ms. Without it any will do. */
  readonly config?: ConfigSchema;
  /** Its own keys in an entry of `workload`, beside the common ones. They parse to plain data. */
  readonly fields?: z.ZodObject;
  /** The hosts that its valid `fields` name, for the validation. */
  readonly hostsIn?: KnownFields["hostsIn"];
  /** For a workload whose `target` is a URL: its host, or `undefined` for an invalid one. The clients start when that host is ready. */
  readonly hostOf?: (target: string) => string | undefined;
  /** The states that its clients record, for rules and `expect`. Default for a pack: none. */
  readonly states?: KnownStates;
  /** Its key for the time after a fault in which requests may fail, and its clients' default in µs. Generated faults add to a stated time. */
  readonly settling?: { readonly key: string; readonly usual: number };
  /** True if each client records the state `workload=done` at its end, which may come after `untilMs`. */
  readonly reportsEnd?: boolean;
  /**
   * True if, with these fields, the first client prepares the others' work between its states `workload=setup` and
   * `workload=running`. The others start then, `from` and `until` count from then, and generated faults spare the time before.
   */
  readonly hasSetup?: (fields: Readonly<Record<string, unknown>>) => boolean;
  /** True if, with these fields, each client ends after an amount of work, so that `until` has no default. Needs `reportsEnd`. */
  readonly endsItself?: (fields: Readonly<Record<string, unknown>>) => boolean;
  /** @internal True if its clients go on without an end at the order `workload.resume`, also after they were done, and end at `workload.rest`. */
  readonly canResume?: boolean;
  /** @internal True if its clients take the order `workload.lull` of the fault `lull`. */
  readonly canRest?: boolean;
  /** @internal True if clients with these fields take the order `workload.abandon` of the fault `abandon`. */
  readonly canAbandon?: (fields: Readonly<Record<string, unknown>>) => boolean;
  /** @internal The operations between two pauses of a client that goes on until `findUntilMs`; `undefined` if it does not. */
  readonly countRoundSteps?: (fields: Readonly<Record<string, unknown>>) => number | undefined;
  /** @internal For clients that send their requests in rounds: the timer that begins one, and the number of its requests. */
  readonly rounds?: { readonly timer: string; count(fields: Readonly<Record<string, unknown>>): number };
  /**
   * @internal Present if each request goes to one node, so that the answers show which nodes serve. `with-probes`: its program also
   * takes {@link ClientConfig.probe}.
   */
  readonly asksNodes?: "with-probes" | "without-probes" | undefined;
  /** @internal Present if its program takes {@link ClientConfig.audit}. @returns a sentence if these fields rule that out. */
  readonly listAuditedSteps?: (fields: Readonly<Record<string, unknown>>) => Omit<AuditedStep, "members">[] | string;
  /** @internal True if an incident may give a workload with these fields `laterSteps: send`. */
  readonly canSendLaterSteps?: (fields: Readonly<Record<string, unknown>>) => boolean;
  /** @internal Grades the end of an operation. Default: any outcome but `ok` is a missing answer. */
  readonly readReply?: LoadFacts["readReply"];
  /** Keys by which a search lets its clients collide. */
  readonly collisions?: {
    /** Returns keys for its entry, the likeliest to show a race first. They may include `clients`. */
    list(fields: Readonly<Record<string, unknown>>, clients: number): readonly Readonly<Record<string, Plain>>[];
    /** For an entry whose clients collide, returns the keys that send the same requests one after another. */
    inTurn(fields: Readonly<Record<string, unknown>>): Readonly<Record<string, Plain>> | undefined;
    /** @internal Returns the keys with which so many clients put up with a service that is merely busy. */
    patiently?(fields: Readonly<Record<string, unknown>>, clients: number): Readonly<Record<string, unknown>>;
  };
  /** Loads its round as a list of requests, for `serializable` and `atomic`. */
  readonly loadList?: () => Promise<RequestList>;
  /** True if its clients begin nothing before their last operation is answered. */
  readonly waits?: boolean;
  /**
   * Present if its entries name a user's module under `client`. Its program finds that as `module` in its settings. After the
   * faults each client receives the order `workload.settled`, and the run waits while one has the state `workload=final`.
   */
  readonly client?: {
    /** The module's functions, for messages: `open(node), read(key) and write(key, value)`. */
    readonly exports: string;
    /** Default of `keys`. */
    readonly keys: number;
  };
  /** Present if it needs no module for nodes with this `protocol`. Its entries then have all else that `client` describes. */
  readonly builtInClient?: { readonly protocol: string; readonly keys: number };
  /**
   * Present if an entry with the key `generator` gets the clients of a workload with a `client`: their load, their final reads, and the
   * `rules`. Their program finds the entry's target as `url` in its settings, and the members behind its host as `nodes`.
   */
  readonly generator?: {
    readonly program: Program<never>;
    /** Default of `keys` in a search. */
    readonly keys: number;
    /** Returns the value for `generator` that fits these fields, if one does. A search of a cluster sets it. */
    choose(fields: Readonly<Record<string, unknown>>): string | undefined;
  };
  /** Rules that judge each of its runs, whatever `checks` lists. */
  readonly rules?: readonly Checker[];
  /** A rule with a bound, by which its clients must succeed again. A search lists it to judge a cluster that seems stuck. */
  readonly recoveryRule?: string;
  /** True if the name of an operation shows that it changes nothing, although no history calls it a read. */
  readonly isReadOnly?: (operation: string) => boolean;
}

export const ms = (): z.ZodInt => z.int().min(1);
export const percent = z.int().min(0).max(100);

/** The node for a client's next request: a random one (`any`), the client's own (`all`), or the named one. */
export function nodeFor({ target, nodes, client }: ClientConfig, random: Random): NodeId {
  if (target === "any" || target === "leader") return nodes[random.integer(0, nodes.length - 1)] as NodeId;
  return (target === "all" ? nodes[client % nodes.length] : target) as NodeId;
}

/** The end of a client. A run whose length is still open lowers it while it is under way. */
export function findUntilMs(config: Pick<ClientConfig, "untilMs"> & { readonly findUntilMs?: () => number }): number {
  return config.findUntilMs?.() ?? config.untilMs;
}
