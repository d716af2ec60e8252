// Public names that belong to a pack: the cluster in the context of a user's rule, and the types of their faults.
import type { z } from "zod";
import { defineChecker as defineEngineChecker, type Checker as EngineChecker } from "../lab/checkers/checker.ts";
import { toChecker, type ClusterContext, type ClusterRuleOptions } from "./component-rules/group/rule.ts";
import type { receivedFields } from "./http/stub/final-received.ts";
import type { finalFields, workloadFields } from "./http/workload/steps.ts";
import type { TopologyName } from "./maelstrom/names.ts";
import type { Fields as ClientFields } from "./workloads/fields.ts";
import type { finalSqlFields } from "./stores/queries/pack.ts";
import type * as faults from "./faults.ts";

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

/** Facts and reporting functions of a checker for one run. */
export type CheckerContext = ClusterContext;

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
    create: (context) => checker.create(context),
  });
}
