// Runs one step: builds its request, sends it, records each attempt as an operation, and keeps values of the answer.
// The caller chooses the steps and their order, and decides what a failure means.
import type { NodeEnv } from "../../../ports/node.ts";
import type { Message } from "../../../ports/transport.ts";
import type { Plain } from "../../../data/plain.ts";
import { isPath, type Content } from "../content.ts";
import { createUuid, fillText, fillValue, sortedEntries, type Scope } from "../values.ts";
import {
  createCall,
  describeMissingPath,
  isReadRequest,
  isReadStep,
  isSuccess,
  markAsRetry,
  OperationJudge,
} from "./operations.ts";
import { parseMilliseconds, describeResult, fillRequest, Requester, type FilledRequest } from "./request.ts";
import type { KeptNames, Users } from "./session.ts";
import { fillStatement, parseDatabaseUrl } from "./sql-step.ts";
import { WITHIN_MS, type Step } from "./steps.ts";
import type { Result } from "./user-agent.ts";
import type { Random } from "../../../ports/random.ts";
import { Abandoner } from "./abandoner.ts";
import type { Standstill } from "./standstill.ts";

/** A request after its last attempt. */
export interface Exchange {
  readonly request: FilledRequest;
  readonly result: Result;
  readonly attempts: number;
  /** Time since its first attempt. */
  readonly tookMs: number;
  /** Time since its first attempt, or since the earlier use of its connection. */
  readonly exposedMs: number;
}

export type StepEnd =
  /** `missedValue` describes an answer without the value that `as` reads. */
  | { readonly type: "succeeded"; readonly exchange: Exchange; readonly missedValue: string | undefined }
  /** It got no answer, or another status than it needs. */
  | { readonly type: "failed"; readonly exchange: Exchange; readonly reason: string }
  /** Its URL is none, or its answer lacks a value to keep. */
  | { readonly type: "unusable"; readonly exchange?: Exchange; readonly reason: string };

export interface StepContext {
  readonly names: KeptNames;
  readonly users: Users;
  /** Draws `oneOf` and `between`; default the client's own numbers. */
  readonly random?: Random | undefined;
  /** True after a failed step of the same round, so that a server may rightly decline this one. */
  readonly followsFailure?: true;
  /** Receives each attempt of a step with `until` that comes after its `within`, and is not the last. */
  readonly onOverdue?: (step: Step, exchange: Exchange) => void;
}

/** Runs one step at a time, on connections of its own. */
export class StepRunner {
  /** True once any attempt got further than a refused connection. */
  hasConnected = false;
  /** The number of the clients that run the same steps. */
  clients = 1;
  /** True lets it choose its next node after any failure, as the clients of a history do. Otherwise all may end up at standbys. */
  seeksLeader = false;
  /** Present once the run goes on beyond its end. */
  standstill: Standstill | undefined;
  /** False for an auditor, whose requests are no part of the load. */
  recordsOperations = true;
  /** Receives each request after its last attempt. */
  onExchange: ((step: Step, names: KeptNames, exchange: Exchange) => void) | undefined;
  readonly abandoner: Abandoner;
  readonly #env: NodeEnv;
  readonly #client: number;
  readonly #target: URL | undefined;
  readonly #database: URL | undefined;
  readonly #requester: Requester;
  readonly #judges = new Map<Step, OperationJudge>();

  /** @param turn  Index of the node of a group that its first connection goes to. */
  constructor(env: NodeEnv, target: URL | undefined, turn: number, database?: string) {
    this.#database = parseDatabaseUrl(database);
    this.#env = env;
    this.#client = turn;
    this.#target = target;
    this.abandoner = new Abandoner(env);
    this.#requester = new Requester(env, turn);
  }

  run(step: Step, context: StepContext, onEnd: (end: StepEnd) => void): void {
    const { names, users, random = this.#env.random, onOverdue } = context;
    const { observer, clock } = this.#env;
    const scope = { ...createScope(this.#env, names), random };
    const drawn = sortedEntries(step.keep ?? {}).filter(([, value]) => !isPath(value));
    for (const [name, value] of drawn.map(([key, part]) => [key, fillValue(part, scope)] as const))
      names.set(name, value);
    const request =
      step.sql === undefined
        ? fillRequest(step, this.#target, scope)
        : fillStatement(step, this.#database as URL, scope);
    if (typeof request === "string") return onEnd({ type: "unusable", reason: request });
    const judge = this.#judges.get(step) ?? new OperationJudge(step);
    this.#judges.set(step, judge);
    const call = createCall(step, request, scope);
    const cookies = users.findCookies(fillText(step.user ?? "", scope));
    const startedAtMs = clock.monotonic();
    let operation = 0;
    let idleMs = 0;
    this.#requester.send(
      { spec: step, request, cookies },
      {
        onStart: (attempt) => {
          if (this.recordsOperations) operation = observer.invoke(attempt === 1 ? call : markAsRetry(call));
        },
        onResult: (result, attempts, isLast) => {
          const { outcome, value } = judge.judge(result);
          const { answer } = result;
          const end = answer === undefined ? { error: result.error } : { status: answer.status };
          const asked = step.as !== undefined && result.node !== undefined && { node: result.node };
          const facts = {
            request: step.request,
            latencyMs: result.latencyMs,
            ...end,
            ...asked,
            ...(step.until !== undefined && attempts > 1 && { waitedMs: clock.monotonic() - startedAtMs }),
            ...(isReadStep(step) && !isReadRequest(step.request) && { isRead: true }),
            ...(context.followsFailure && { followsFailure: true }),
          };
          const isStuck = this.standstill?.note(step.request, { client: this.#client, isServed: outcome === "ok" });
          if (isStuck === true && result.node !== undefined) this.#requester.moveOn(request.url);
          else if ((asked !== false || (this.seeksLeader && result.node !== undefined)) && outcome !== "ok")
            this.#requester.followOrStay(request.url, { client: this.#client, clients: this.clients });
          if (this.recordsOperations)
            observer.complete(operation, outcome, value === undefined ? facts : { ...facts, value });
          idleMs = Math.max(idleMs, result.idleMs);
          this.hasConnected ||= answer !== undefined || result.error !== "ECONNREFUSED";
          const waitedMs = clock.monotonic() - startedAtMs;
          const exchange = { request, result, attempts, tookMs: waitedMs, exposedMs: waitedMs + idleMs };
          if (!isLast) {
            if (step.until !== undefined && waitedMs >= parseMilliseconds(step.within, WITHIN_MS))
              onOverdue?.(step, exchange);
            return;
          }
          this.onExchange?.(step, names, exchange);
          if (answer === undefined || !isSuccess(step, answer))
            return onEnd({ type: "failed", exchange, reason: `the last request got ${describeResult(result)}` });
          this.abandoner.note(step, { request, cookies, latencyMs: result.latencyMs });
          const reason = keepValues(step, answer, names);
          if (reason !== undefined) onEnd({ type: "unusable", exchange, reason });
          else onEnd({ type: "succeeded", exchange, missedValue: judge.missedValue });
        },
      },
    );
  }

  /** Sends all later requests for a host with several nodes to this one. */
  stayAt(node: string): void {
    this.#requester.stayAt(node);
  }

  /** Sends no request for a host with several nodes to this one. `undefined` ends that. */
  avoid(node: string | undefined): void {
    this.#requester.avoid(node);
  }

  follow(order: Message): void {
    this.#requester.follow(order, this.#client);
  }

  returnAfterRestart(): void {
    this.#requester.returnAfterRestart();
  }

  close(): void {
    this.#requester.close();
  }
}

/** `{uuid}` is new in each step, and the same in its attempts. */
export function createScope({ random }: Pick<NodeEnv, "random">, names: KeptNames): Scope {
  let uuid: string | undefined;
  const lookUp = (name: string): Plain | undefined =>
    name === "uuid" && !names.has(name) ? (uuid ??= createUuid(random)) : names.get(name);
  return { random, lookUp };
}

/** @returns the description of an answer that lacks one of the paths. */
function keepValues(step: Step, answer: Content, names: KeptNames): string | undefined {
  for (const [name, path] of sortedEntries(step.keep ?? {})) {
    if (!isPath(path)) continue;
    const value = answer.select(path);
    if (value === undefined) return describeMissingPath(answer, path);
    names.set(name, value);
  }
  return undefined;
}
