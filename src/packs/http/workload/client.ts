// A client of the workload `http`: the steps of `setup` if it is the first, and then rounds of steps at a rate.
import { findUntilMs, type ClientConfig } from "../../../lab/pack/workload.ts";
import { crc32 } from "../../../ports/crc32.ts";
import type { NodeEnv, RunningProgram } from "../../../ports/node.ts";
import type { Timer } from "../../../ports/timers.ts";
import { toCanonicalText } from "../../../data/exact-json.ts";
import type { Plain } from "../../../data/plain.ts";
import { requireMachine } from "../wire.ts";
import { Auditor } from "../audit/auditor.ts";
import { recordWrites } from "../audit/exchanges.ts";
import { RegisterAdvice } from "./register-advice.ts";
import { findRegisterProblem } from "./register-steps.ts";
import { RoundGuard } from "./round-guard.ts";
import { describeResult, isUnavailable, parseMilliseconds } from "./request.ts";
import { formatKey, Prepared } from "./session.ts";
import { Setup, START_WAIT_MS } from "./setup.ts";
import { reportShortfall } from "./shortfall.ts";
import { toStep } from "./sql-step.ts";
import { Standstill } from "./standstill.ts";
import { startStepProber } from "./step-prober.ts";
import { StepRunner, type StepContext, type StepEnd } from "./step-runner.ts";
import { StepVerdicts } from "./step-verdicts.ts";
import { SETTLE_MS, type Step, type WorkloadFields, type WrittenStep } from "./steps.ts";
import { findTeam, type Team } from "./team.ts";
import { parseHttpUrl } from "./user-agent.ts";
import { createSharedRandom, Lockstep } from "./collisions.ts";
import { LaterSteps, SKIP_POINT } from "./later-steps.ts";

export interface HttpClientConfig extends Omit<ClientConfig, "fields"> {
  /** A round with an overlap has a player instead of this client. */
  readonly fields: Omit<WorkloadFields, "steps"> & { readonly steps: WrittenStep[] };
}

export const ROUND_TIMER = "next round";

/** With `keepGoing`: the end of one step. */
export const STEP_POINT = "client.step";

function describeEnd(end: StepEnd): Readonly<Record<string, string | number>> {
  const result = end.exchange?.result;
  const answer = {
    status: result?.answer?.status ?? 0,
    answer: result === undefined ? "no answer" : describeResult(result),
  };
  return end.type === "unusable" ? { ...answer, problem: end.reason } : answer;
}

/** True if a working server has given another answer than the step needs. */
function isDeclined(step: Step, end: StepEnd): boolean {
  return end.type === "unusable" || (end.type === "failed" && !isUnavailable(step, end.exchange.result));
}

/** It takes the orders `workload.resume`, `workload.rest`, `workload.lull`, `workload.members`, `workload.reads-only` and `workload.abandon`. */
export function startClient(env: NodeEnv, config: HttpClientConfig): RunningProgram {
  if (config.audit !== undefined) return new Auditor(env, config, config.audit);
  if (config.probe !== undefined) return startStepProber(env, config);
  const { client, keys, target, fields } = config;
  const setup = fields.setup?.map(toStep);
  const steps = fields.steps.map(toStep);
  const team = findTeam(env, config.firstClient ?? env.id);
  const runner = new StepRunner(env, parseHttpUrl(target), client, fields.database);
  runner.clients = config.clients;
  runner.seeksLeader = config.isProbed === true;
  if (config.firstAuditedStep !== undefined) recordWrites(env, runner, { steps, first: config.firstAuditedStep });
  const name = crc32(toCanonicalText([target, fields as unknown as Plain])).toString(16);
  const createVerdicts = (steps: readonly Step[], suffix = ""): StepVerdicts =>
    new StepVerdicts(env, {
      name: name + suffix,
      steps,
      settleMs: parseMilliseconds(fields.settle, SETTLE_MS),
      mayEndEarly: fields.mayEndEarly,
    });
  let rounds: Rounds | undefined;
  let isResting = false;
  const beginRounds = (): void => {
    const { setup: prepared = new Prepared() } = team;
    if (prepared !== "failed") {
      rounds = new Rounds(env, config, {
        team,
        runner,
        prepared,
        steps,
        verdicts: createVerdicts(steps),
        isResting: () => isResting,
      });
      return rounds.schedule();
    }
    runner.close();
    env.observer.state("workload", "done");
  };
  const onEnd = (prepared: Prepared | undefined): void => {
    team.setup = prepared ?? "failed";
    env.observer.state("workload", "running", { isPrepared: prepared !== undefined });
    beginRounds();
  };
  if (setup === undefined || team.setup !== undefined) beginRounds();
  else {
    env.observer.state("workload", "setup");
    new Setup(env, { steps: setup, keys, runner, verdicts: createVerdicts(setup, "-setup"), onEnd }).next();
  }
  return {
    control(order) {
      if (order.type === "workload.resume") {
        runner.standstill = team.standstill ??= new Standstill(config.clients);
        rounds?.resume();
      }
      if (order.type === "workload.rest") rounds?.rest();
      if (order.type === "workload.abandon") runner.abandoner.send(steps);
      if (order.type === "workload.members") runner.follow(order);
      if (order.type === "workload.reads-only") runner.avoid(order["node"] as string | undefined);
      if (order.type === "workload.lull") isResting = order["isResting"] === true;
      if (isResting) team.hadLull = true;
    },
  };
}

interface RoundParts {
  readonly team: Team;
  readonly runner: StepRunner;
  readonly prepared: Prepared;
  readonly steps: readonly Step[];
  readonly verdicts: StepVerdicts;
  readonly isResting: () => boolean;
}

class Rounds {
  readonly #env: NodeEnv;
  readonly #config: HttpClientConfig;
  readonly #parts: RoundParts;
  readonly #users;
  readonly #nextRound: Timer;
  /** Time between the starts of two rounds. */
  readonly #periodMs: number;
  /** The time from which `until` counts; `Infinity` if that does not end it. */
  #originMs: number;
  /** Number of rounds after which it ends. */
  #rounds: number | undefined;
  /** With `collide`: the clients' common order, and the work that waits for its slot. */
  #lockstep: Lockstep | undefined;
  readonly #guard: RoundGuard | undefined;
  readonly #advice: RegisterAdvice;
  readonly #later: LaterSteps | undefined;
  #slot: { readonly timer: Timer; work: () => void } | undefined;
  #dueAtMs: number;
  #isDone = false;
  #begunAtMs = 0;
  #begun = 0;
  /** Rounds that ended at once, because the server did not listen yet. */
  #early = 0;
  /** Time in rounds, and the part of it that delayed the next round although no fault acted. */
  #busyMs = 0;
  #lateMs = 0;

  constructor(env: NodeEnv, config: HttpClientConfig, parts: RoundParts) {
    this.#env = env;
    this.#config = config;
    this.#parts = parts;
    this.#users = parts.prepared.users.copy();
    this.#advice = new RegisterAdvice(env, parts.steps);
    this.#later = config.fields.laterSteps === "send" ? new LaterSteps() : undefined;
    this.#nextRound = env.timers.create(ROUND_TIMER, () => this.#begin());
    this.#periodMs = config.intervalMs * config.fields.steps.length;
    const now = env.clock.monotonic();
    // Clients are spread over the interval, so that their rounds interleave.
    const offsetMs = Math.floor((config.client * this.#periodMs) / config.clients);
    const { collide, inTurn: isInTurn = false, rounds } = config.fields;
    this.#dueAtMs = now + config.fromMs + (collide === undefined ? offsetMs : 0);
    this.#originMs = collide === undefined ? now : Infinity;
    this.#rounds = rounds;
    const keepsEvidence = findRegisterProblem(config.fields) === undefined;
    this.#guard = keepsEvidence ? (parts.team.guard ??= new RoundGuard()) : undefined;
    if (collide === undefined) return;
    // The number of rounds must not depend on their order, so it is the one that the rate gives.
    const planned = Math.ceil((config.untilMs - config.fromMs - offsetMs) / this.#periodMs);
    this.#rounds = Math.min(rounds ?? Infinity, Math.max(1, planned));
    this.#lockstep = parts.team.lockstep ??= new Lockstep({
      clients: config.clients,
      seed: env.random.uint32(),
      isInTurn,
    });
  }

  get #untilMs(): number {
    return this.#originMs + findUntilMs(this.#config);
  }

  /** Runs the work of a step in its slot. Of neighbours, every other client is one step behind. */
  #inSlot(round: number, index: number, work: () => void): void {
    const lockstep = this.#lockstep;
    const { client, fields } = this.#config;
    if (lockstep === undefined) return work();
    const slot = (this.#slot ??= {
      work,
      timer: this.#env.timers.create("next step", () => {
        lockstep.enter(client);
        slot.work();
      }),
    });
    slot.work = work;
    const lag = fields.collide === "neighbours" ? client % 2 : 0;
    lockstep.await(client, round * (fields.steps.length + 1) + index + lag, slot.timer);
  }

  /** Goes on at its rate, with its users and its count of rounds, and no longer in step with the others. */
  resume(): void {
    const { client, clients } = this.#config;
    this.#originMs = Infinity;
    this.#rounds = undefined;
    if (!this.#isDone) return;
    this.#isDone = false;
    this.#lockstep = undefined;
    this.#dueAtMs = this.#env.clock.monotonic() + Math.floor((client * this.#periodMs) / clients);
    this.schedule();
  }

  rest(): void {
    this.#originMs = -Infinity;
  }

  schedule(): void {
    if (this.#begun - this.#early === this.#rounds) return this.#finish();
    this.#inSlot(this.#begun, 0, () => {
      const now = this.#env.clock.monotonic();
      // A slow round does not lead to a burst afterwards.
      this.#dueAtMs = Math.max(this.#dueAtMs, now);
      this.#nextRound.arm(Math.max(0, Math.min(this.#dueAtMs, this.#untilMs) - now));
    });
  }

  #begin(): void {
    const { clock, random } = this.#env;
    const { client, clients, keys } = this.#config;
    this.#begunAtMs = clock.monotonic();
    if (this.#begunAtMs >= this.#untilMs) return this.#finish();
    this.#dueAtMs += this.#periodMs;
    if (this.#parts.isResting() && this.#lockstep === undefined) {
      // A user's browser would not keep its connection for minutes either.
      this.#parts.runner.close();
      return this.schedule();
    }
    // The clients of a history have their own way: half of them stay at their node.
    if (this.#parts.steps.every(({ as }) => as === undefined)) this.#parts.runner.returnAfterRestart();
    const seed = this.#config.fields.collide === "same-step" ? undefined : this.#lockstep?.seed;
    const shared = seed === undefined ? undefined : createSharedRandom(`${seed} ${this.#begun}`);
    // Many races need a key that is new, so clients that share their keys go through all of them.
    const key = seed === undefined ? random.integer(0, keys - 1) : (seed + this.#begun) % keys;
    const names = new Map<string, Plain>([
      ["client", client + 1],
      ["n", this.#begun++ * clients + client + 1],
      ...this.#parts.prepared.listNames(formatKey(key)),
    ]);
    const onOverdue: StepContext["onOverdue"] = (step, exchange) => this.#parts.verdicts.judgeWait(step, exchange);
    this.#runStep(0, { names, users: this.#users, random: shared, onOverdue });
  }

  #runStep(index: number, context: StepContext): void {
    const { steps } = this.#parts;
    if (this.#guard?.needsRead({ client: this.#env.id, step: steps[index] as Step, context }) === true) {
      const read = steps.findIndex(({ as }) => as?.read !== undefined);
      return this.#send(read, context, (hasSucceeded) =>
        hasSucceeded ? this.#sendWritten(index, context) : this.#end(),
      );
    }
    this.#sendWritten(index, context);
  }

  /** Sends a step at its place in the round, and goes on with the next one. */
  #sendWritten(index: number, context: StepContext): void {
    const { runner, steps } = this.#parts;
    const step = steps[index] as Step;
    const goOn = (goesOn: boolean): void => {
      if (goesOn && index + 1 < steps.length)
        return this.#inSlot(this.#begun - 1, index + 1, () => this.#runStep(index + 1, context));
      this.#later?.endRound(context);
      this.#end();
    };
    const own = this.#later === undefined ? context : this.#later.prepare(step, context);
    if (own === undefined) {
      this.#env.observer.point(SKIP_POINT, { step: step.request });
      return goOn(true);
    }
    this.#send(index, own, (hasSucceeded) => {
      if (hasSucceeded) return goOn(true);
      this.#later?.fail(step);
      // A step that also fails without faults, as at a standby, must not change the rounds for good.
      const recentMs = this.#env.clock.monotonic() - this.#begunAtMs + SETTLE_MS;
      const isTested = this.#later !== undefined && requireMachine(this.#env).isDisturbed(recentMs);
      goOn(runner.hasConnected && (isTested || this.#config.fields.keepGoing === true));
    });
  }

  #send(index: number, context: StepContext, onEnd: (hasSucceeded: boolean) => void): void {
    const { runner, verdicts, steps } = this.#parts;
    const step = steps[index] as Step;
    runner.run(step, context, (end) => {
      if (runner.hasConnected) this.#guard?.onEnd({ client: this.#env.id, step, context }, end);
      this.#advice.onEnd(step, end, context.names);
      // A server that never listens must not keep a workload without `until` alive.
      if (!runner.hasConnected && verdicts.excuseEarlyRefusal(step, end))
        this.#early += this.#begun * this.#periodMs < START_WAIT_MS ? 1 : 0;
      else if (context.followsFailure !== true || !isDeclined(step, end)) verdicts.judge(step, end);
      if (this.#config.fields.keepGoing === true) this.#env.observer.point(STEP_POINT, { index, ...describeEnd(end) });
      onEnd(end.type === "succeeded");
    });
  }

  #end(): void {
    const now = this.#env.clock.monotonic();
    const tookMs = now - this.#begunAtMs;
    const isLast = this.#begun - this.#early === this.#rounds;
    this.#busyMs += tookMs;
    if (!isLast && this.#lockstep === undefined && !requireMachine(this.#env).isDisturbed(tookMs))
      this.#lateMs += Math.max(0, Math.min(now, this.#untilMs) - this.#dueAtMs);
    this.schedule();
  }

  #finish(): void {
    const { team, runner } = this.#parts;
    const { ended } = team;
    const { clients, fields } = this.#config;
    this.#isDone = true;
    runner.close();
    this.#lockstep?.leave(this.#config.client);
    ended.rounds += this.#begun;
    ended.busyMs += this.#busyMs;
    ended.missedRounds += this.#lateMs / this.#periodMs;
    ended.unsentRounds += fields.rounds === undefined ? 0 : fields.rounds - this.#begun + this.#early;
    if (++ended.clients === clients) reportShortfall(this.#env, this.#config, team);
    this.#env.observer.state("workload", "done");
  }
}
