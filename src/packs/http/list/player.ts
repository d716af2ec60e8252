// Sends the steps of a list in any order, each on a connection of its own.
import type { ListAnswer, ListPlayer, ListStep, SendOptions } from "../../../lab/pack/request-list.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import { getHeader } from "../parser.ts";
import { toText, listPlaceholders } from "../values.ts";
import type { HttpClientConfig } from "../workload/client.ts";
import { createSharedRandom } from "../workload/collisions.ts";
import { describeRequest } from "../workload/request.ts";
import { formatKey, Prepared, type KeptNames, type Users } from "../workload/session.ts";
import { Setup, START_WAIT_MS } from "../workload/setup.ts";
import { StepRunner, type StepEnd } from "../workload/step-runner.ts";
import { StepVerdicts } from "../workload/step-verdicts.ts";
import { SETTLE_MS, type Step, type WrittenStep } from "../workload/steps.ts";
import { findTeam } from "../workload/team.ts";
import { parseHttpUrl } from "../workload/user-agent.ts";
import { toStep } from "../workload/sql-step.ts";

interface Memory {
  readonly names: KeptNames;
  readonly users: Users;
}

const START_PAUSE_MS = 100;
/** Statuses after which a client tries again: in progress, locked, too early, too many, and unavailable. */
const TEMPORARY = [409, 423, 425, 429, 502, 503, 504];

export class HttpPlayer implements ListPlayer<Memory> {
  readonly #env: NodeEnv;
  readonly #config: HttpClientConfig;
  readonly #target: URL | undefined;
  /** The nodes of the target's group, by index, that have accepted a connection. */
  readonly #reached = new Set<number>();

  constructor(env: NodeEnv, config: HttpClientConfig) {
    this.#env = env;
    this.#config = config;
    this.#target = parseHttpUrl(config.target);
  }

  prepare(onEnd: (memory: Memory | undefined) => void): void {
    const { keys, fields } = this.#config;
    const steps = fields.setup?.map(toStep) ?? [];
    const runner = new StepRunner(this.#env, this.#target, 0, fields.database);
    const finish = (prepared: Prepared | undefined): void => {
      runner.close();
      findTeam(this.#env, this.#env.id).setup = prepared ?? "failed";
      const names = new Map([["client", 1], ["n", 1], ...(prepared?.listNames(formatKey(0)) ?? [])]);
      onEnd(prepared && { names, users: prepared.users });
    };
    if (steps.length === 0) return finish(new Prepared());
    const verdicts = this.#createVerdicts("setup", steps);
    new Setup(this.#env, { steps, keys, runner, verdicts, random: createSharedRandom("setup"), onEnd: finish }).next();
  }

  send(
    written: ListStep,
    { memory, replica, isJudged }: SendOptions<Memory>,
    onEnd: (answer: ListAnswer, memory: Memory) => void,
  ): void {
    const step = toStep(written as WrittenStep);
    const own = { names: new Map(memory.names), users: memory.users.copy() };
    const runner = new StepRunner(this.#env, this.#target, replica, this.#config.fields.database);
    const startedAtMs = this.#env.clock.monotonic();
    const attempt = (): void =>
      runner.run(step, own, (end) => {
        // A node is ready with its first port, which may be another one.
        const isEarly = end.type === "failed" && !runner.hasConnected && !this.#reached.has(replica);
        if (isEarly && this.#env.clock.monotonic() - startedAtMs < START_WAIT_MS)
          return this.#env.timers.create("next step", attempt).arm(START_PAUSE_MS);
        this.#reached.add(replica);
        runner.close();
        if (isJudged) this.#createVerdicts(step.request, [step]).judge(step, end);
        onEnd(describeEnd(step, end), own);
      });
    attempt();
  }

  addNames(memory: Memory, from: Memory): Memory {
    return { users: memory.users, names: new Map([...memory.names, ...from.names]) };
  }

  describe({ names }: Memory): string {
    return toText([...names.values()]);
  }

  #createVerdicts(name: string, steps: readonly Step[]): StepVerdicts {
    return new StepVerdicts(this.#env, { name, steps, settleMs: SETTLE_MS });
  }
}

/** Its user, or the kept name in its headers, which is mostly a token. */
function describeSender({ user, headers }: Step): string {
  const name = user ?? listPlaceholders(headers).find((one) => !/^(key|client|n)$/.test(one));
  return name === undefined ? "" : `as ${name}`;
}

function describeEnd(step: Step, end: StepEnd): ListAnswer {
  const { request, result } = end.exchange ?? {};
  const { answer } = result ?? {};
  const status = answer?.status ?? 0;
  const body = Buffer.from(request?.body ?? "", "latin1").toString();
  return {
    request:
      request === undefined
        ? step.request
        : `${describeRequest(request)} ${body} ${describeSender(step)}`.replace(/[\s\p{Cc}]+/gu, " ").trim(),
    status: answer === undefined ? "no answer" : `${status}`,
    type:
      request === undefined
        ? "refused"
        : status === 0 || status >= 500
          ? "failed"
          : status >= 400
            ? "refused"
            : "accepted",
    body: answer === undefined ? null : (answer.json ?? answer.text),
    isTemporary: status === 0 || TEMPORARY.includes(status),
    opensSession:
      answer !== undefined && (result?.isRedirected === true || getHeader(answer, "set-cookie") !== undefined),
    problem: end.type === "succeeded" ? undefined : end.reason.replace(/^the last request/, "it"),
  };
}
