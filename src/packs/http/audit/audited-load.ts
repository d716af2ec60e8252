// The auditor's rounds for one workload.
//
// The rounds as they are written would show little. One that ends with a DELETE leaves nothing to lose, and a later write covers a loss.
// So the auditor retires its keys after a few seconds, ends a round after a random step, and writes some keys only once.
import type { Plain } from "../../../data/plain.ts";
import { nameSubject, type AuditedStep, type Exchange } from "../../../history/promises/audit.ts";
import type { AuditedLoadConfig } from "../../../lab/pack/workload.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import type { Message } from "../../../ports/transport.ts";
import { listMembers } from "../../workloads/client/members.ts";
import { isPath } from "../content.ts";
import { createUuid, listPlaceholders } from "../values.ts";
import { formatKey, Prepared, type KeptNames } from "../workload/session.ts";
import { toStep } from "../workload/sql-step.ts";
import { findStepsForKeys, listKeptNames } from "../workload/step-names.ts";
import type { Step, WrittenStep } from "../workload/steps.ts";
import { findTeam } from "../workload/team.ts";
import { parseHttpUrl } from "../workload/user-agent.ts";
import { describeSteps, isLogin } from "./audited-steps.ts";
import { isAudited } from "./exchanges.ts";
import { FIRST_NUMBER } from "./marks.ts";
import { MemberClient, type Round } from "./member-client.ts";

const LOAD = {
  /** The mean time between two steps of a round. */
  stepGapMs: 250,
  sharedKeys: 3,
  /** Every so many rounds, one has a key of its own and ends with its first write. */
  writeOnceEvery: 4,
  /** If `setup` prepares each key, the auditor prepares so many before it begins, and then takes them in turn. */
  preparedKeys: 48,
  timeout: "2s",
} as const;

/** What the workloads of one auditor share. */
export interface AuditParts {
  readonly exchanges: Exchange[];
  readonly rounds: Round[];
  /** The index of the auditor's first key, beyond those of all clients. */
  readonly firstKey: number;
  /** Its value of `{client}`. */
  readonly client: number;
  readonly sleepAbout: (meanMs: number) => Promise<void>;
}

/** Reads one thing at one member. */
export type ReadSubject = (member: string, phase: Exchange["phase"]) => Promise<boolean>;

export class AuditedLoad {
  /** The member that gets only reads. */
  spared: string | undefined;
  members: readonly string[];
  readonly #env: NodeEnv;
  readonly #parts: AuditParts;
  readonly #first: number;
  readonly #steps: readonly Step[];
  readonly #audited: readonly Omit<AuditedStep, "members">[];
  readonly #reads: readonly number[];
  readonly #keySetup: readonly Step[];
  readonly #prepared: Prepared;
  readonly #client: MemberClient;
  readonly #rounds: Round[] = [];
  /** With {@link #keySetup}: the names of each key that it has prepared. */
  readonly #preparedKeys: KeptNames[] = [];
  #crossReads = 0;

  constructor(env: NodeEnv, config: AuditedLoadConfig, parts: AuditParts) {
    const fields = config.fields as { readonly setup?: readonly WrittenStep[]; readonly steps: readonly WrittenStep[] };
    const { setup: prepared } = findTeam(env, config.firstClient);
    const setup = fields.setup?.map(toStep) ?? [];
    const limit = ({ until: _, within: __, ...step }: Step): Step => ({ ...step, timeout: LOAD.timeout });
    this.#env = env;
    this.#parts = parts;
    this.#first = config.firstStep;
    this.#steps = fields.steps.map(toStep).filter(isAudited).map(limit);
    this.#audited = describeSteps(this.#steps, setup);
    this.#reads = [...this.#audited.keys()].filter((step) => this.#audited[step]?.isWrite === false);
    this.#keySetup = [...findStepsForKeys(setup)];
    this.#prepared = typeof prepared === "object" ? prepared : new Prepared();
    this.members = config.nodes;
    const all = [...setup.map(limit), ...this.#steps];
    this.#client = new MemberClient(env, {
      target: parseHttpUrl(config.target),
      users: this.#prepared.users.copy(),
      steps: this.#steps,
      audited: this.#audited,
      logins: all.filter((step) => isLogin(step, all)),
      first: config.firstStep,
      exchanges: parts.exchanges,
    });
  }

  get steps(): AuditedStep[] {
    return this.#audited.map((step) => ({ ...step, members: this.members }));
  }

  followMembers(order: Message): void {
    this.members = listMembers(order, this.members);
    this.#client.members = order;
  }

  closeIdle(): void {
    this.#client.closeIdle();
  }

  /** Prepares the keys, and reads data that does not exist. @returns false if no member serves yet. */
  async prepare(): Promise<boolean> {
    const member = this.members[this.#crossReads++ % this.members.length] as string;
    while (this.#keySetup.length > 0 && this.#preparedKeys.length < LOAD.preparedKeys) {
      // A key that a failed step has left half prepared is not tried again.
      const names = this.#prepared.listNames(
        this.#nameKey(LOAD.preparedKeys * this.#crossReads + this.#preparedKeys.length),
      );
      for (const step of this.#keySetup)
        if ((await this.#client.run(member, step, names)).type !== "succeeded") return false;
      this.#preparedKeys.push(names);
    }
    const keeps = this.#steps.flatMap(({ keep = {} }) => Object.entries(keep));
    const names = new Map([...this.#createNames(0), ["n", FIRST_NUMBER] as const]);
    for (const [name, value] of keeps) if (!isPath(value)) names.set(name, createUuid(this.#env.random));
    if (!(await this.#logIn(member, names))) return false;
    for (const step of this.#reads.filter((read) => this.#canSend(read, names)))
      if (!(await this.#client.readBlank(member, step, names))) return false;
    return true;
  }

  /** The shared keys have even indexes, and those that are written once have odd ones. */
  async playRound(oldestKey: number): Promise<void> {
    const { random } = this.#env;
    const member = this.members[this.#rounds.length % this.members.length] as string;
    // By chance, so that every member gets such rounds.
    const isWrittenOnce = random.integer(1, LOAD.writeOnceEvery) === 1;
    const round = this.#createRound(
      isWrittenOnce ? this.#freshKey : 2 * (oldestKey + random.integer(0, LOAD.sharedKeys - 1)),
    );
    const firstWrite = this.#audited.findIndex((step) => step.isWrite && step.isLogin !== true);
    const last = Math.max(0, firstWrite, isWrittenOnce ? 0 : random.integer(0, this.#steps.length));
    for (const [step, { isWrite, isLogin: logsIn }] of [...this.#audited.entries()].slice(0, last + 1)) {
      const changesData = isWrite && logsIn !== true;
      if (!this.#canSend(step, round.names) || (changesData && member === this.spared)) continue;
      if (!(await this.#client.send(member, step, { round, phase: "load" }))) return;
      // A read may repair a copy, so a key that is written once is left alone.
      if (changesData && !isWrittenOnce) await this.#readElsewhere(member, round);
      await this.#parts.sleepAbout(LOAD.stepGapMs);
    }
  }

  /** Each thing that one of its steps can read, by {@link nameSubject}. Its reads may also show the writes of other workloads. */
  listSubjects(): Map<string, ReadSubject> {
    const others = this.#keySetup.length > 0 ? [] : this.#parts.rounds.filter((round) => !this.#rounds.includes(round));
    const borrowed = others.map((round) => ({ ...round, names: this.#nameOtherKey(round.key) }));
    const subjects = this.#reads.flatMap((step) => {
      const { scope } = this.#audited[step] as AuditedStep;
      const rounds = [...(scope === "round" ? [] : borrowed), ...this.#rounds];
      return rounds
        .filter(({ names }) => this.#canSend(step, names))
        .map((round) => {
          const subject = { round: scope === "round" ? round.number : 0, key: scope === "all" ? "" : round.key };
          const read: ReadSubject = (member, phase) => this.#client.send(member, step, { round: copy(round), phase });
          return [nameSubject({ ...subject, step: this.#first + step }), read] as const;
        });
    });
    return new Map(subjects);
  }

  /** A member may answer reads, and still never take a write again. */
  async writeAgain(): Promise<void> {
    const lastWrite = this.#audited.findLastIndex(({ isWrite }) => isWrite);
    const writeAt = async (member: string): Promise<void> => {
      const round = this.#createRound(this.#freshKey);
      for (let step = 0; step <= lastWrite; step++)
        if (!(await this.#client.send(member, step, { round, phase: "again" }))) return;
    };
    await Promise.all(this.members.map(writeAt));
  }

  get #freshKey(): number {
    return 2 * this.#parts.rounds.length + 1;
  }

  async #logIn(member: string, names: KeptNames): Promise<boolean> {
    for (const [index, step] of this.#steps.entries())
      if (this.#audited[index]?.isLogin && (await this.#client.run(member, step, names)).type !== "succeeded")
        return false;
    return true;
  }

  #nameKey(index: number): string {
    return formatKey(this.#parts.firstKey + index);
  }

  #createNames(keyIndex: number): KeptNames {
    const ofKey = this.#preparedKeys[keyIndex % LOAD.preparedKeys] ?? this.#prepared.listNames(this.#nameKey(keyIndex));
    return new Map<string, Plain>([["client", this.#parts.client], ...ofKey]);
  }

  #nameOtherKey(key: string): KeptNames {
    return new Map(this.#rounds.at(-1)?.names ?? this.#createNames(0)).set("key", key);
  }

  #createRound(keyIndex: number): Round {
    const number = this.#parts.rounds.length + 1;
    const names = this.#createNames(keyIndex).set("n", FIRST_NUMBER + number);
    const round = { number, key: names.get("key") as string, names, sent: new Set<string>() };
    this.#rounds.push(round);
    this.#parts.rounds.push(round);
    return round;
  }

  /** True if the names that earlier steps keep for this one are known. */
  #canSend(step: number, names: KeptNames): boolean {
    const kept = listKeptNames(this.#steps.slice(0, step));
    return listPlaceholders(this.#steps[step] as Plain).every((name) => names.has(name) || !kept.includes(name));
  }

  /** Asks another member right after a write, when a copy is most likely to lag. */
  async #readElsewhere(writer: string, round: Round): Promise<void> {
    const others = this.members.filter((member) => member !== writer);
    const member = others.find((own) => own === this.spared) ?? others[this.#crossReads++ % others.length] ?? writer;
    const reads = this.#reads.filter((step) => this.#canSend(step, round.names));
    await Promise.all(reads.map((step) => this.#client.send(member, step, { round: copy(round), phase: "load" })));
  }
}

/** A read may keep names, which the steps of its round must not see. */
function copy(round: Round): Round {
  return { ...round, names: new Map(round.names) };
}
