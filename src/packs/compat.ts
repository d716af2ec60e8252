// Public names that belong to a pack: the cluster and the named views in the context of a user's rule, and the types of their faults.
import type { z } from "zod";
import { defineChecker as defineEngineChecker, type Checker as EngineChecker } from "../lab/checkers/checker.ts";
import type { Deadlines } from "../lab/checkers/views/deadlines.ts";
import { NODES } from "../lab/checkers/views/node-world.ts";
import type { Views } from "../lab/checkers/views/views.ts";
import { BREAKER_RECORDS, BREAKERS } from "./component-rules/circuit-breaker/breaker-view.ts";
import { toChecker, type ClusterContext, type ClusterRuleOptions } from "./component-rules/group/rule.ts";
import * as ha from "./component-rules/group/views/views.ts";
import { HLC } from "./component-rules/hlc/hlc-view.ts";
import { LOCKS } from "./component-rules/lock/lock-view.ts";
import type { receivedFields } from "./http/stub/final-received.ts";
import type { finalFields, workloadFields } from "./http/workload/steps.ts";
import type { TopologyName } from "./maelstrom/names.ts";
import type { Fields as ClientFields } from "./workloads/fields.ts";
import type { finalSqlFields } from "./stores/queries/pack.ts";
import type * as faults from "./faults.ts";
import { RECEIPT_RECORDS, RECEIPTS } from "./component-rules/receipts/views/receipt-view.ts";

/* eslint-disable @typescript-eslint/no-empty-object-type -- Declaration merging needs interfaces. */
declare module "../lab/scenario/client-schema.ts" {
  interface PackWorkloadKeys
    extends Partial<z.input<typeof workloadFields>>, Omit<ClientFields, "settle" | "writeOnceKeys"> {
    readonly topology?: TopologyName;
  }
  interface PackFinalKeys extends Partial<
    z.input<typeof finalFields> & Omit<z.input<typeof finalSqlFields> & z.input<typeof receivedFields>, "equals">
  > {}
}
/* eslint-enable @typescript-eslint/no-empty-object-type */

declare module "../sim/faults/registry.ts" {
  interface PackFaults {
    mariadbDemote: typeof faults.mariadbDemote;
    mariadbStalls: typeof faults.mariadbStalls;
    mariadbTerminate: typeof faults.mariadbTerminate;
    mongodbStalls: typeof faults.mongodbStalls;
    mongodbStepDown: typeof faults.mongodbStepDown;
    mysqlDemote: typeof faults.mysqlDemote;
    mysqlStalls: typeof faults.mysqlStalls;
    mysqlTerminate: typeof faults.mysqlTerminate;
    ofdDuplicateDelivery: typeof faults.ofdDuplicateDelivery;
    ofdFails: typeof faults.ofdFails;
    ofdSlow: typeof faults.ofdSlow;
    ofdTimeoutAfterAccept: typeof faults.ofdTimeoutAfterAccept;
    postgresDemote: typeof faults.postgresDemote;
    postgresSlow: typeof faults.postgresSlow;
    postgresTerminate: typeof faults.postgresTerminate;
    redisDown: typeof faults.redisDown;
    redisDemote: typeof faults.redisDemote;
    redisFailover: typeof faults.redisFailover;
    redisFlush: typeof faults.redisFlush;
    redisLoading: typeof faults.redisLoading;
    redisOldPrimary: typeof faults.redisOldPrimary;
    redisSlow: typeof faults.redisSlow;
    sentinelFailover: typeof faults.sentinelFailover;
    stubErrors: typeof faults.stubErrors;
    stubNoAnswer: typeof faults.stubNoAnswer;
    stubRateLimit: typeof faults.stubRateLimit;
    stubSlow: typeof faults.stubSlow;
  }
}

const NAMED_VIEWS = {
  world: ha.WORLD,
  claims: ha.CLAIMS,
  leases: ha.LEASES,
  logs: ha.LOGS,
  commits: ha.COMMITS,
  contacts: ha.CONTACTS,
  configs: ha.CONFIGS,
  group: ha.GROUP,
  store: ha.STORE,
  requests: ha.REQUESTS,
  markers: ha.MARKERS,
  replication: ha.REPLICATION,
  nodes: NODES,
  locks: LOCKS,
  breakers: BREAKERS,
  hlc: HLC,
  receipts: RECEIPTS,
};

type NamedViews = { readonly [Name in keyof typeof NAMED_VIEWS]: ReturnType<(typeof NAMED_VIEWS)[Name]["create"]> };

/** Facts and reporting functions of a checker for one run. */
export interface CheckerContext extends ClusterContext {
  readonly views: Views & NamedViews & { readonly deadlines: Deadlines };
}

export type CheckerOptions = ClusterRuleOptions<CheckerContext>;

/** A rule, as {@link defineChecker} returns it. */
export interface Checker extends CheckerOptions {
  readonly name: string;
  readonly invariant: string;
}

/**
 * Defines a rule that reads the records of a run as they are written, and reports violations. List it under `checks`.
 *
 * @param name Kebab-case, unique: what `checks` in a scenario calls it.
 * @throws {TypeError} without `triggers` or `create`.
 */
export const defineChecker = defineEngineChecker as unknown as (name: string, options: CheckerOptions) => Checker;

/** Adapts a user's rule to the engine. */
export function adaptChecker(checker: Checker): EngineChecker {
  return toChecker(checker.name, {
    ...checker,
    ...(checker.premises === undefined ? {} : { premises: checker.premises.bind(checker) }),
    create: (context) => checker.create({ ...context, views: withNames(context.views) }),
  });
}

function withNames(views: Views): CheckerContext["views"] {
  if (!("deadlines" in views)) {
    const { triggers, layouts = [] } = ha.CLUSTER_TICKS;
    const ticks = { triggers: [...triggers, ...BREAKER_RECORDS, ...RECEIPT_RECORDS], layouts };
    Object.defineProperty(views, "deadlines", { get: () => views.timetable(ticks) });
    for (const [name, view] of Object.entries(NAMED_VIEWS))
      Object.defineProperty(views, name, { get: () => views.of<NamedViews[keyof NamedViews]>(view) });
  }
  return views as CheckerContext["views"];
}
