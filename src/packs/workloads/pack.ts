// Jepsen's workloads. The user writes a client of a few lines, and the workload brings the operations and the rule:
//
//   workload: [{ kind: set, client: ./client.js }]      client.js exports open(node), add(element) and read()
//
//   c1 at db1   add 7    ok          db1 acknowledges, and is then cut off
//   c2 at db1   add 8    info        a timeout: 8 may be in the set or not, and c2 is opened again
//   c1 at db1   read     [1, 2]      a final read, as at every node: 7 is lost, which breaks `set-complete`
//
// An *operation* is one call of the client. It ends `ok`, `fail` (it had no effect) or `info` (its effect is unknown), and the
// operations of a run are its *history*. A *kind* has a *generator*, which chooses the operations. A client *follows* if it
// moves to the next node after an error, and *stays* if not. *Final reads* come after the faults, until the nodes agree.
// *Write probes* follow them if the system may not have recovered.
//
// `kinds` has one file for each workload, with its generator and its rule. `client` calls the user's module and records, and `rules`
// has the rules that all kinds share.
import { z } from "zod";
import { recordsAs } from "../../lab/checkers/history/history-kinds.ts";
import type { Caveat, Pack } from "../../lab/pack/pack.ts";
import { noConfig } from "../../lab/pack/program.ts";
import type { Workload } from "../../lab/pack/workload.ts";
import type { Program } from "../../ports/node.ts";
import { sentence } from "../../text/words.ts";
import { startClient } from "./client/client.ts";
import type { ModuleClientConfig } from "./client/team.ts";
import { describeExports } from "./client/functions.ts";
import { describeMisrouting, type Misrouting } from "./client/ownership.ts";
import { commonFields } from "./fields.ts";
import type { Kind } from "./kind.ts";
import { bank } from "./kinds/bank.ts";
import { counter } from "./kinds/counter.ts";
import { echo } from "./kinds/echo.ts";
import { listAppend, rwRegister } from "./kinds/list-append.ts";
import { lock } from "./kinds/lock.ts";
import { log } from "./kinds/log.ts";
import { pubsub } from "./kinds/pubsub.ts";
import { queue } from "./kinds/queue.ts";
import { register } from "./kinds/register.ts";
import { set } from "./kinds/set.ts";
import { uniqueIds } from "./kinds/unique-ids.ts";
import { POINTS, programOf } from "./points.ts";
import { enoughOperations } from "./rules/enough-operations.ts";
import { defineMajorityServes } from "./rules/majority-serves.ts";
import { defineReplicasAgree } from "./rules/replicas-agree.ts";
import { WorkloadSummary } from "./summary.ts";

const KINDS = [register, set, counter, bank, queue, lock, uniqueIds, listAppend, log, pubsub];

/** With those that have only a client for Maelstrom's programs. */
const ALL_KINDS = [...KINDS, echo, rwRegister];

const majorityServes = defineMajorityServes(ALL_KINDS.map(({ name }) => name));

export function defineWorkload(kind: Kind): Workload {
  const program: Program<ModuleClientConfig> = {
    name: programOf(kind.name),
    start: (env, config) => startClient(env, config, kind),
  };
  return {
    name: kind.name,
    program,
    config: noConfig,
    fields: z.strictObject({ ...commonFields, ...kind.fields }),
    client: { exports: describeExports(kind), keys: kind.keys ?? kind.optionalKeys ?? 1 },
    rules: [enoughOperations],
    recoveryRule: majorityServes.name,
    ...(kind.name === register.name && { history: "register" }),
    hasSetup: () => true,
    asksNodes: kind.holdsGrants === true ? "without-probes" : "with-probes",
    reportsEnd: true,
    waits: true,
  };
}

function isClient(program: string): boolean {
  return ALL_KINDS.some(({ name }) => program === programOf(name));
}

/** A cluster may leave a request to a node that was cut off unanswered, and refuse a client that stays at a deposed leader for good. */
const serviceRules: Caveat = {
  rules: ["requests-end", "recovers"],
  watch(context) {
    const { nodes } = context.run;
    const hasRequests = context.run.stack?.hasRequests === true;
    if (!context.isListed && !hasRequests && nodes.some(({ program }) => isClient(program)))
      context.notApplicable("the workload's clients expect errors and timeouts; list the rule to check it");
    return undefined;
  },
};

export const workloads: Pack = {
  name: "workloads",
  workloads: KINDS.map(defineWorkload),
  checkers: [...KINDS.flatMap(({ rule }) => rule ?? []), defineReplicasAgree(KINDS), majorityServes],
  caveats: [serviceRules],
  notes: {
    [POINTS.misrouted]: ({ fields }) => describeMisrouting(fields as unknown as Misrouting),
    [POINTS.uncaught]: ({ fields }) =>
      `The client's code threw outside any call, which was ignored: ${sentence(String(fields["error"]))}`,
  },
  story: async ({ nodes }) =>
    nodes.some((node) => isClient(node.program) || recordsAs(node, "register"))
      ? new WorkloadSummary(nodes)
      : { triggers: [], on: () => undefined },
};
