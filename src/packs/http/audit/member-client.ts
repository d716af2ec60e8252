// Sends the auditor's requests to chosen members, finds their marks, and records them.
import type { AuditedStep, Exchange } from "../../../history/promises/audit.ts";
import { toExchange } from "../../../lab/checkers/history/audit-log.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Message } from "../../../ports/transport.ts";
import { createUuid } from "../values.ts";
import type { KeptNames, Users } from "../workload/session.ts";
import { StepRunner, type Exchange as Sent, type StepEnd } from "../workload/step-runner.ts";
import type { Step } from "../workload/steps.ts";
import { findMarks, recordExchange } from "./exchanges.ts";

/** One pass through the steps. */
export interface Round {
  /** From 1. */
  readonly number: number;
  readonly key: string;
  readonly names: KeptNames;
  /** The marks that its writes have sent so far. */
  readonly sent: Set<string>;
}

export interface MemberClientOptions {
  readonly target: URL | undefined;
  readonly users: Users;
  readonly steps: readonly Step[];
  readonly audited: readonly AuditedStep[];
}

export class MemberClient {
  /** Their times are in µs of the auditor's clock. */
  readonly exchanges: Exchange[] = [];
  /** The latest order `workload.members`. */
  members: Message | undefined;
  readonly #env: NodeEnv;
  readonly #options: MemberClientOptions;
  /** By member: the connections that carry no request. */
  readonly #idle = new Map<string, StepRunner[]>();
  /** By step: how often a successful answer repeats a value of its URL although no such data exists. Absent if it then fails. */
  readonly #echoes = new Map<number, number>();

  constructor(env: NodeEnv, options: MemberClientOptions) {
    this.#env = env;
    this.#options = options;
  }

  /** Sends a request that is no part of the audit. */
  async run(member: string, step: Step, names: KeptNames): Promise<StepEnd> {
    const idle = this.#idle.getOrInsertComputed(member, () => []);
    const runner = idle.pop() ?? this.#connect(member);
    if (this.members !== undefined) runner.follow(this.members);
    const end = await new Promise<StepEnd>((resolve) =>
      runner.run(step, { names, users: this.#options.users }, resolve),
    );
    idle.push(runner);
    return end;
  }

  /** Reads data that nobody has written, to learn what the answer looks like then. @returns false without an answer. */
  async readBlank(member: string, step: number, names: KeptNames): Promise<boolean> {
    const { exchange } = await this.run(member, this.#options.steps[step] as Step, names);
    const answer = exchange?.result.answer;
    if (exchange === undefined || answer === undefined || answer.status >= 500) return false;
    const asked = findMarks(exchange.request.path);
    if (answer.status < 300)
      this.#echoes.set(step, findMarks(answer.text).filter((mark) => asked.includes(mark)).length);
    return true;
  }

  /** @returns true if the round can go on. */
  async send(
    member: string,
    step: number,
    { round, phase }: { round: Round; phase: Exchange["phase"] },
  ): Promise<boolean> {
    const { isWrite, scope } = this.#options.audited[step] as AuditedStep;
    const written = this.#options.steps[step] as Step;
    round.names.set("uuid", createUuid(this.#env.random));
    const after = this.exchanges.length;
    const { type, exchange } = await this.run(member, written, round.names);
    if (exchange === undefined) return false;
    const marks = isWrite ? listSentMarks(exchange, round) : this.#listShownMarks(exchange, step, round);
    // A read that does not depend on its round or its key is the same read in every round.
    const subject = {
      round: isWrite || scope === "round" ? round.number : 0,
      key: isWrite || scope !== "all" ? round.key : "",
    };
    const fields = recordExchange(this.#env, { step, phase, marks, after, ...subject }, exchange);
    const record = { time: 1_000 * this.#env.clock.monotonic(), id: this.exchanges.length };
    if (fields !== undefined) this.exchanges.push(toExchange(fields, record, this.exchanges));
    return type === "succeeded" || (!isWrite && written.keep === undefined);
  }

  /** A fault may have broken a connection without a sign. */
  closeIdle(): void {
    for (const runners of this.#idle.values()) for (const runner of runners) runner.close();
  }

  #connect(member: string): StepRunner {
    const runner = new StepRunner(this.#env, this.#options.target, 0);
    runner.recordsOperations = false;
    runner.stayAt(member);
    return runner;
  }

  #listShownMarks({ request, result: { answer } }: Sent, step: number, round: Round): string[] {
    if (answer === undefined || answer.status >= 300) return [];
    const asked = findMarks(request.path);
    const found = findMarks(answer.text);
    const others = found.filter((mark) => !asked.includes(mark));
    const echoes = this.#echoes.get(step);
    const exists = echoes === undefined || found.length - others.length > echoes;
    const isOfRound = this.#options.audited[step]?.scope === "round";
    return [...new Set([...others, ...(exists ? asked : []), ...(exists && isOfRound ? [nameRound(round)] : [])])];
  }
}

/** The values that tell a write from the earlier ones of its round. Without any, it can only show by the existence of its subject. */
function listSentMarks({ request }: Sent, round: Round): string[] {
  const all = findMarks(`${request.path} ${request.body ?? ""}`);
  const values = [...new Set(all)].filter((mark) => mark !== round.key);
  const fresh = values.filter((mark) => !round.sent.has(mark));
  for (const mark of fresh) round.sent.add(mark);
  if (values.length > 0) return fresh.length > 0 ? fresh : values;
  return [all.includes(round.key) ? round.key : nameRound(round)];
}

function nameRound({ number }: Round): string {
  return `round ${number}`;
}
