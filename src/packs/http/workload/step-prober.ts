// The prober of the workload `http`. A probe is a round up to its last write, since the earlier steps may keep values for that one.
import type { Plain } from "../../../data/plain.ts";
import type { ClientConfig, ProberConfig } from "../../../lab/pack/workload.ts";
import type { NodeEnv, RunningProgram } from "../../../ports/node.ts";
import { Prober, type ProbeConnection } from "../../workloads/client/prober.ts";
import { recordWrites } from "../audit/exchanges.ts";
import { isReadStep } from "./operations.ts";
import { formatKey, Prepared, type KeptNames } from "./session.ts";
import { toStep } from "./sql-step.ts";
import { findStepsForKeys } from "./step-names.ts";
import { StepRunner } from "./step-runner.ts";
import type { Step, WorkloadFields, WrittenStep } from "./steps.ts";
import { findTeam } from "./team.ts";
import { parseHttpUrl } from "./user-agent.ts";

/** That of a workload with a `client`. A longer wait would only keep more connections open. */
const TIMEOUT = "2s";
/** The values of `{n}` begin here, beyond those of the clients. */
const FIRST_NUMBER = 1_000_000;

interface ProberSettings extends Omit<ClientConfig, "fields"> {
  readonly fields: Omit<WorkloadFields, "steps"> & { readonly steps: readonly WrittenStep[] };
}

export function startStepProber(env: NodeEnv, config: ProberSettings): RunningProgram {
  const { client, keys, target, fields } = config;
  const { node, index, count } = config.probe as ProberConfig;
  const { setup: prepared = new Prepared() } = findTeam(env, config.firstClient ?? env.id);
  if (prepared === "failed") {
    env.observer.state("workload", "done");
    return {};
  }

  const steps = fields.steps.map((step): Step => ({ ...toStep(step), retries: 0, timeout: TIMEOUT }));
  const isWrite = (step: Step): boolean =>
    step.as === undefined ? step.sql === undefined && !isReadStep(step) : step.as.write !== undefined;
  const round = steps.slice(0, Math.max(1, steps.findLastIndex(isWrite) + 1));
  const readBack = steps.filter(({ as }) => as?.read !== undefined).slice(0, 1);
  // In a history, a probe would overwrite the evidence of a lost write. A new key would lack what `setup` has created for the others.
  const hasOwnKey = readBack.length > 0 && findStepsForKeys(fields.setup?.map(toStep) ?? []).size === 0;
  const isApart = hasOwnKey && (fields.writeOnceKeys ?? keys > 1);
  const users = prepared.users.copy();
  let sent = 0;
  let isSpared = false;

  const connect = (): ProbeConnection<KeptNames> => {
    const runner = new StepRunner(env, parseHttpUrl(target), client, fields.database);
    runner.stayAt(node);
    if (config.firstAuditedStep !== undefined) recordWrites(env, runner, { steps, first: config.firstAuditedStep });
    const send = async (some: readonly Step[], names: KeptNames): Promise<boolean> => {
      for (const step of some) {
        const end = await new Promise<string>((resolve) =>
          runner.run(step, { names, users }, ({ type }) => resolve(type)),
        );
        if (end !== "succeeded") return false;
      }
      return true;
    };
    return {
      async write() {
        if (isSpared) return undefined;
        // Plain steps take all keys in turn, so that the owner of one key does not look like the leader of all.
        const key = formatKey(isApart ? keys + index : (index + (readBack.length > 0 ? 0 : sent)) % keys);
        const number = FIRST_NUMBER + sent++ * count + index;
        const names = new Map<string, Plain>([["client", client + 1], ["n", number], ...prepared.listNames(key)]);
        return (await send(round, names)) ? names : undefined;
      },
      read: (names) => send(readBack, new Map(names)),
      close: () => runner.close(),
    };
  };
  new Prober(env, config, connect).start();
  return {
    control(order) {
      if (order.type === "workload.reads-only") isSpared = order["node"] === node;
    },
  };
}
