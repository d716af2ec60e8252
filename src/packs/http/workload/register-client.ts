// `generator: register`: the steps stand in for the module of the workload `register`, whose client then does all else.
import type { ClientModule } from "../../../sim/client-module.ts";
import type { NodeEnv, NodeId, RunningProgram } from "../../../ports/node.ts";
import type { Random } from "../../../ports/random.ts";
import type { Plain } from "../../../data/plain.ts";
import { startClient } from "../../workloads/client/client.ts";
import { TIMEOUT_MS } from "../../workloads/fields.ts";
import type { Caller, Generator, Request } from "../../workloads/kind.ts";
import { register } from "../../workloads/kinds/register.ts";
import { ClientError } from "../../workloads/results.ts";
import { fillText } from "../values.ts";
import type { HttpClientConfig } from "./client.ts";
import { createCall, OperationJudge } from "./operations.ts";
import { findKeyTemplate } from "./register-steps.ts";
import {
  describeExpected,
  describeRequest,
  describeResult,
  fillRequest,
  isExpected,
  isUnavailable,
  parseMilliseconds,
  type FilledRequest,
} from "./request.ts";
import { formatKey, Prepared } from "./session.ts";
import { Setup } from "./setup.ts";
import { toStep } from "./sql-step.ts";
import { findStepsForKeys } from "./step-names.ts";
import { createScope, StepRunner } from "./step-runner.ts";
import { StepVerdicts } from "./step-verdicts.ts";
import { SETTLE_MS, type Step } from "./steps.ts";
import { findTeam, type Team } from "./team.ts";
import { parseHttpUrl, UserAgent, type Result } from "./user-agent.ts";

export type RegisterStepsConfig = HttpClientConfig & { readonly url: string };

/** The argument of `read` and `write`. */
interface FilledStep {
  /** Its place in `steps`. */
  readonly index: number;
  readonly request: FilledRequest;
  readonly user: string;
  readonly isProbe: boolean;
}

export function startRegisterClient(env: NodeEnv, config: RegisterStepsConfig): RunningProgram {
  const { steps, setup = [] } = config.fields;
  const timeoutMs = Math.max(...steps.map(({ timeout }) => parseMilliseconds(timeout, TIMEOUT_MS)));
  const functions = new StepFunctions(env, config, timeoutMs);
  const module: ClientModule = {
    name: "the steps",
    load: () => Promise.resolve(functions.load()),
    watchConnections: () => ({ stop: () => undefined, destroy: () => undefined }),
  };
  const hasKeys = steps.every((step) => findKeyTemplate(step).includes("{key}"));
  // A new key would lack what `setup` has created for the others.
  const canCreateKeys = hasKeys && findStepsForKeys(setup).size === 0;
  const writeOnceKeys = canCreateKeys && (config.fields.writeOnceKeys ?? config.keys > 1);
  const createGenerator: typeof register.createGenerator = (options) =>
    createStepGenerator(register.createGenerator(options), { env, config });
  return startClient(
    env,
    { ...config, keys: hasKeys ? config.keys : 1, module, fields: { timeout: `${timeoutMs}ms`, writeOnceKeys } },
    { ...register, createGenerator },
  );
}

/** Turns each operation of the generator into one of the steps that do it, with the key and the value that this step sends. */
function createStepGenerator(
  generator: Generator,
  { env, config }: { env: NodeEnv; config: RegisterStepsConfig },
): Generator {
  const team = findTeam(env, config.firstClient ?? env.id);
  const steps = config.fields.steps.map(toStep);
  // A burst copies its requests, but not their arguments.
  const originals = new WeakMap<Request["arguments"], Request>();
  const findOriginal = (request: Request): Request => originals.get(request.arguments) as Request;
  let count = 0;
  const fill = (original: Request, { client, random }: { client: number; random: Random }): Request => {
    const isRead = original.isRead === true;
    const fitting = steps.filter(({ as }) => (as?.read !== undefined) === isRead);
    const step = fitting[random.integer(0, fitting.length - 1)] as Step;
    const kept = findPrepared(team).listNames(formatKey(Number(original.key) - 1));
    const scope = createScope({ random }, new Map<string, Plain>([["client", client + 1], ["n", ++count], ...kept]));
    const request = fillRequest(step, parseHttpUrl(config.url), scope);
    if (typeof request === "string") throw new ClientError(`the step "${step.request}" cannot be sent: ${request}`);
    const { key = "", value } = createCall(step, request, scope);
    const isProbe = original.isProbe === true;
    const filled: FilledStep = { index: steps.indexOf(step), request, user: fillText(step.user ?? "", scope), isProbe };
    const common = { call: original.call, arguments: [filled], key, isProbe };
    const own: Request = isRead
      ? { ...common, value: null, isRead, parse: (returned) => ({ outcome: "ok", value: returned as Plain }) }
      : { ...common, value: (value as { readonly value: Plain }).value };
    originals.set(own.arguments, original);
    return own;
  };
  const { probe } = generator;
  return {
    next: ({ last, ...turn }) =>
      fill(generator.next({ ...turn, last: last && { ...last, request: findOriginal(last.request) } }), turn),
    onAttempt: ({ request, ...attempt }) =>
      generator.onAttempt?.({ ...attempt, request: request && { ...findOriginal(request), value: request.value } }),
    ...(probe && {
      probe: {
        write: (turn) => fill(probe.write(turn), turn),
        read: (write, turn) => fill(probe.read(findOriginal(write), turn), turn),
      },
    }),
    isWaiting: () => generator.isWaiting?.() === true,
    readAll(caller, part) {
      const turn = { client: config.client, random: env.random };
      const filling: Caller = {
        node: caller.node,
        perform: (request) => caller.perform(fill(request, turn)),
        probe: (request) => caller.probe(fill(request, turn)),
      };
      return generator.readAll?.(filling, part) ?? Promise.resolve(undefined);
    },
  };
}

function findPrepared({ setup }: Team): Prepared {
  return setup instanceof Prepared ? setup : new Prepared();
}

/** The module of one client. */
class StepFunctions {
  readonly #env: NodeEnv;
  readonly #config: RegisterStepsConfig;
  readonly #timeoutMs: number;
  readonly #team: Team;
  readonly #steps: readonly { readonly step: Step; readonly judge: OperationJudge }[];
  #users: Prepared["users"] | undefined;

  constructor(env: NodeEnv, config: RegisterStepsConfig, timeoutMs: number) {
    this.#env = env;
    this.#config = config;
    this.#timeoutMs = timeoutMs;
    this.#team = findTeam(env, config.firstClient ?? env.id);
    this.#steps = config.fields.steps.map(toStep).map((step) => ({ step, judge: new OperationJudge(step) }));
  }

  /** A copy of the module, with its own connection. A prober has one for each of its open requests. */
  load(): object {
    const agent = new UserAgent(this.#env, this.#config.client);
    // A function with a rest parameter fits any signature.
    const send = (...parameters: [FilledStep]): Promise<Plain | undefined> => this.#send(agent, ...parameters);
    return {
      open: (node: NodeId) => agent.stayAt(node),
      close: () => agent.close(),
      read: send,
      write: send,
      ...(this.#config.fields.setup && { setup: () => this.#setUp() }),
    };
  }

  async #setUp(): Promise<void> {
    const { url, client, keys, fields, firstClient } = this.#config;
    const steps = fields.setup?.map(toStep) ?? [];
    const runner = new StepRunner(this.#env, parseHttpUrl(url), client, fields.database);
    const verdicts = new StepVerdicts(this.#env, { name: `${firstClient ?? ""}-setup`, steps, settleMs: SETTLE_MS });
    const prepared = await new Promise<Prepared | undefined>((onEnd) => {
      new Setup(this.#env, { steps, keys, runner, verdicts, onEnd }).next();
    });
    runner.close();
    if (prepared === undefined) throw new Error("one of its steps did not succeed");
    this.#team.setup = prepared;
  }

  async #send(agent: UserAgent, { index, request, user, isProbe }: FilledStep): Promise<Plain | undefined> {
    const { step, judge } = this.#steps[index] as { step: Step; judge: OperationJudge };
    const cookies = (this.#users ??= findPrepared(this.#team).users.copy()).findCookies(user);
    // The client's own limit comes first.
    const options = { timeoutMs: 2 * this.#timeoutMs, cookies, isFinal: (status: number) => isExpected(step, status) };
    const result = await new Promise<Result>((resolve) => agent.fetch(request, options, resolve));
    const observed = describeResult(result);
    if (step.expect !== undefined && !isUnavailable(step, result) && !isExpected(step, result.answer?.status ?? 0)) {
      // The service need not take keys that its scenario does not name.
      if (isProbe) throw new Error(observed);
      const expected = describeExpected(step);
      const message = `${describeRequest(request)} got ${observed}; expected ${expected}.`;
      this.#env.observer.point("client.violation", { message, expected, observed, step: step.request });
    }
    const { outcome, value } = judge.judge(result);
    if (outcome === "ok") return value;
    const isUnreadable =
      judge.missedValue !== undefined && (result.answer?.status ?? 0) < 300 && result.answer !== undefined;
    throw Object.assign(new Error(isUnreadable ? judge.missedValue : observed), { definite: outcome === "fail" });
  }
}
