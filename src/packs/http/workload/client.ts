// A client of the workload `http`: rounds of steps at a rate, judged by `expect`.
import type { ClientConfig } from "../../../lab/pack/workload.ts";
import { crc32 } from "../../../system/ports/crc32.ts";
import type { NodeEnv } from "../../../system/ports/node.ts";
import type { Timer } from "../../../system/ports/timers.ts";
import type { Plain } from "../../../trace/plain.ts";
import { formatDuration } from "../../../trace/units.ts";
import { isPath, type Content } from "../content.ts";
import { createUuid, fillValue, sortedEntries, toCanonicalText, type Scope } from "../values.ts";
import { requireMachine } from "../wire.ts";
import { createCall, describeMissingPath, isSuccess, markAsRetry, OperationJudge } from "./operations.ts";
import {
  describeExpected,
  describeRequest,
  describeResult,
  fillRequest,
  isUnavailable,
  parseMilliseconds,
  Requester,
} from "./request.ts";
import type { Step } from "./steps.ts";
import { parseHttpUrl, type Result } from "./user-agent.ts";

export interface HttpClientConfig extends Omit<ClientConfig, "fields"> {
  readonly fields: { readonly steps: readonly Step[]; readonly settle?: string };
}

interface StepState {
  readonly step: Step;
  readonly judge: OperationJudge;
  hasSucceeded: boolean;
  /** Why the run proves nothing about this step; empty if it does. */
  doubt: string;
}

/** A step after its last attempt. */
interface Finished {
  readonly request: string;
  readonly result: Result;
  readonly attempts: number;
  /** Time since its first attempt, or since the earlier use of its connection. */
  readonly exposedMs: number;
}

export const SETTLE_MS = 5_000;
/** A step that still fails this long after the faults must succeed again before the run ends. */
const AFTERMATH_MS = 1_000;

export class HttpClient {
  readonly #env: NodeEnv;
  readonly #config: HttpClientConfig;
  readonly #target: URL | undefined;
  readonly #steps: readonly StepState[];
  readonly #requester: Requester;
  readonly #nextRound: Timer;
  readonly #untilMs: number;
  /** A state that the clients of this workload share. Its name is a checksum of target and steps. */
  readonly #doubtKey: string;
  #dueAtMs: number;
  #rounds = 0;
  #hasConnected = false;
  #names = new Map<string, Plain>();

  constructor(env: NodeEnv, config: HttpClientConfig) {
    this.#env = env;
    this.#config = config;
    this.#doubtKey = `undecided>${crc32(toCanonicalText([config.target, config.fields as unknown as Plain])).toString(16)}`;
    this.#target = parseHttpUrl(config.target);
    this.#requester = new Requester(env, config.client);
    this.#steps = config.fields.steps.map((step) => ({
      step,
      judge: new OperationJudge(step),
      hasSucceeded: false,
      doubt: `the step "${step.request}" never succeeded: the run ended before its answer`,
    }));
    this.#nextRound = env.timers.create("next round", () => this.#beginRound());
    const now = env.clock.monotonic();
    // Clients are spread over the interval, so that their rounds interleave.
    const offsetMs = Math.floor((config.client * config.intervalMs * this.#steps.length) / config.clients);
    this.#dueAtMs = now + config.fromMs + offsetMs;
    this.#untilMs = now + config.untilMs;
  }

  start(): void {
    this.#reportDoubt();
    this.#scheduleRound();
  }

  #scheduleRound(): void {
    const now = this.#env.clock.monotonic();
    // A slow round does not lead to a burst afterwards.
    this.#dueAtMs = Math.max(this.#dueAtMs, now);
    this.#nextRound.arm(Math.max(0, Math.min(this.#dueAtMs, this.#untilMs) - now));
  }

  #beginRound(): void {
    const { clock, observer, random } = this.#env;
    const { client, clients, keys, intervalMs } = this.#config;
    if (clock.monotonic() >= this.#untilMs) {
      this.#requester.close();
      observer.state("workload", "done");
      return;
    }
    this.#dueAtMs += intervalMs * this.#steps.length;
    this.#names = new Map<string, Plain>([
      ["client", client + 1],
      ["n", this.#rounds++ * clients + client + 1],
      ["key", `k${random.integer(0, keys - 1)}`],
    ]);
    this.#runStep(0);
  }

  #runStep(index: number): void {
    const state = this.#steps[index];
    if (state === undefined) return this.#scheduleRound();
    const { step } = state;
    const { observer, clock } = this.#env;
    const scope = this.#createScope();
    const drawn = sortedEntries(step.keep ?? {}).filter(([, value]) => !isPath(value));
    for (const [name, value] of drawn.map(([key, part]) => [key, fillValue(part, scope)] as const))
      this.#names.set(name, value);
    const request = fillRequest(step, this.#target, scope);
    if (typeof request === "string") return this.#fail(state, `${JSON.stringify(request)} is no HTTP URL`);
    const call = createCall(step, request, scope);
    const startedAtMs = clock.monotonic();
    let operation = 0;
    let idleMs = 0;
    this.#requester.send(step, request, {
      onStart: (attempt) => {
        operation = observer.invoke(attempt === 1 ? call : markAsRetry(call));
      },
      onResult: (result, attempts, isLast) => {
        const { outcome, value } = state.judge.judge(result);
        const answer = result.answer === undefined ? { error: result.error } : { status: result.answer.status };
        const facts = { request: step.request, latencyMs: result.latencyMs, ...answer };
        observer.complete(operation, outcome, value === undefined ? facts : { ...facts, value });
        idleMs = Math.max(idleMs, result.idleMs);
        this.#hasConnected ||= result.answer !== undefined || result.error !== "ECONNREFUSED";
        if (!isLast) return;
        if (result.answer !== undefined && isSuccess(step, result.answer.status)) {
          this.#succeed(index, state, result.answer);
          return;
        }
        const exposedMs = clock.monotonic() - startedAtMs + idleMs;
        if (!this.#hasConnected && !requireMachine(this.#env).isDisturbed(exposedMs))
          return this.#awaitServer(state, request.url);
        this.#judgeFailure(state, { request: describeRequest(request), result, attempts, exposedMs });
        this.#fail(state, `the last request got ${describeResult(result)}`);
      },
    });
  }

  /** `{uuid}` is new in each step, and the same in its attempts. */
  #createScope(): Scope {
    const { random } = this.#env;
    let uuid: string | undefined;
    const lookUp = (name: string): Plain | undefined =>
      name === "uuid" && !this.#names.has(name) ? (uuid ??= createUuid(random)) : this.#names.get(name);
    return { random, lookUp };
  }

  #succeed(index: number, state: StepState, answer: Content): void {
    for (const [name, path] of sortedEntries(state.step.keep ?? {})) {
      if (!isPath(path)) continue;
      const value = answer.select(path);
      if (value === undefined) return this.#fail(state, describeMissingPath(answer, path));
      this.#names.set(name, value);
    }
    if (state.step.expect !== undefined) this.#env.observer.point("client.expected");
    state.hasSucceeded = true;
    const missed = state.judge.missedValue;
    state.doubt = missed === undefined ? "" : `the step "${state.step.request}" never read a value: ${missed}`;
    this.#reportDoubt();
    this.#env.observer.state("request", "ok");
    this.#runStep(index + 1);
  }

  #judgeFailure(state: StepState, { request, result, attempts, exposedMs }: Finished): void {
    const { step } = state;
    if (step.expect === undefined) return;
    const machine = requireMachine(this.#env);
    const settleMs = parseMilliseconds(this.#config.fields.settle, SETTLE_MS);
    const isOutage = isUnavailable(step, result);
    if (isOutage && machine.isDisturbed(exposedMs + settleMs)) {
      if (state.hasSucceeded && !machine.isDisturbed(exposedMs + AFTERMATH_MS))
        state.doubt = `the step "${step.request}" did not succeed again after the faults: the last request got ${describeResult(result)}. Let the workload run longer`;
      return;
    }
    const attempt = attempts > 1 ? ` at attempt ${attempts}` : "";
    const calm = isOutage
      ? ` No fault acted during the request or in the ${formatDuration(settleMs * 1_000)} before it.`
      : "";
    const message = `${request} got ${describeResult(result)}${attempt}; expected ${describeExpected(step)}.${calm}`;
    this.#env.observer.point("client.violation", {
      message,
      expected: describeExpected(step),
      observed: describeResult(result),
    });
  }

  /** A node is ready with its first port, which may be another one. Refusals before the first connection are therefore no failure. */
  #awaitServer(state: StepState, { host }: URL): void {
    state.doubt = `the step "${state.step.request}" never succeeded: ${host} refuses connections. Check the port, and that the server listens on 0.0.0.0`;
    this.#reportDoubt();
    this.#scheduleRound();
  }

  /** Ends the round. */
  #fail(state: StepState, reason: string): void {
    const { request } = state.step;
    if (!state.hasSucceeded) state.doubt = `the step "${request}" never succeeded: ${reason}`;
    this.#reportDoubt();
    this.#env.observer.state("request", "failed", { step: request, reason });
    this.#scheduleRound();
  }

  #reportDoubt(): void {
    this.#env.observer.state(this.#doubtKey, this.#steps.find(({ doubt }) => doubt !== "")?.doubt ?? "");
  }
}
