// The *auditor* is one further client of an `http` workload. It sends the workload's steps to every member, in a way that leaves
// evidence, and reads everything at every member after the load. `history/promises` judges what it records.
//
// The rounds as they are written would show little. One that ends with a DELETE leaves nothing to lose, and a later write covers a loss.
// So the auditor retires its keys after a few seconds, ends a round after a random step, and writes some keys only once.
import type { Plain } from "../../../data/plain.ts";
import { nameSubject, PROMISES, type Audit, type AuditedStep } from "../../../history/promises/audit.ts";
import { listBreaches, listReadsOf, type Breach } from "../../../history/promises/breaches.ts";
import { guessReading } from "../../../history/promises/learn.ts";
import { AUDIT_END_POINT, type AuditEnd } from "../../../lab/checkers/history/audit-log.ts";
import { findUntilMs, type AuditorConfig, type ClientConfig } from "../../../lab/pack/workload.ts";
import type { NodeEnv, RunningProgram } from "../../../ports/node.ts";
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
import { describeSteps, FIRST_NUMBER } from "./exchanges.ts";
import { MemberClient, type Round } from "./member-client.ts";

const LOAD = {
  /** The mean time between two steps of a round. */
  stepGapMs: 250,
  /** The mean time between two rounds, at any member. It keeps the load of a large cluster as low as that of a small one. */
  roundGapMs: 250,
  /** A new key takes the place of the oldest one this often. */
  keyTurnMs: 1_000,
  sharedKeys: 3,
  /** Every so many rounds, one has a key of its own and ends with its first write. */
  writeOnceEvery: 4,
  /** If `setup` prepares each key, the auditor prepares so many before it begins, and then takes them in turn. */
  preparedKeys: 48,
  timeout: "2s",
} as const;
/** The pauses before the final reads. A store may repair its copies only once a minute. */
const QUIET_MS = [2_000, 4_000, 24_000, 90_000, 180_000];
/** A write that no member shows after so many of those pauses will not come back. */
const LOSS_PAUSES = 3;
/** The final reads at a member that lets each of them time out end after this time. */
const READING_MAX_MS = 20_000;
/** The auditor's keys begin this far beyond those of the clients. */
const FIRST_KEY = 100;

interface AuditedConfig extends Omit<ClientConfig, "fields"> {
  readonly fields: { readonly setup?: readonly WrittenStep[] | undefined; readonly steps: readonly WrittenStep[] };
}

export class Auditor implements RunningProgram {
  readonly #env: NodeEnv;
  readonly #config: AuditedConfig;
  readonly #audit: AuditorConfig;
  readonly #steps: readonly Step[];
  readonly #audited: readonly AuditedStep[];
  readonly #reads: readonly number[];
  readonly #keySetup: readonly Step[];
  readonly #prepared: Prepared;
  readonly #client: MemberClient;
  readonly #startMs: number;
  readonly #rounds: Round[] = [];
  /** With {@link #keySetup}: the names of each key that it has prepared. */
  readonly #preparedKeys: KeptNames[] = [];
  #members: readonly string[];
  /** The member that gets only reads. */
  #spared: string | undefined;
  #isResting = false;
  #crossReads = 0;

  constructor(env: NodeEnv, config: AuditedConfig, audit: AuditorConfig) {
    const { setup: prepared } = findTeam(env, config.firstClient ?? env.id);
    const setup = config.fields.setup?.map(toStep) ?? [];
    this.#env = env;
    this.#config = config;
    this.#audit = audit;
    this.#steps = config.fields.steps.map((written) => {
      const { until: _, within: __, ...step } = toStep(written);
      return { ...step, timeout: LOAD.timeout };
    });
    this.#audited = describeSteps(this.#steps, setup);
    this.#reads = [...this.#audited.keys()].filter((step) => this.#audited[step]?.isWrite === false);
    this.#keySetup = [...findStepsForKeys(setup)];
    this.#prepared = typeof prepared === "object" ? prepared : new Prepared();
    this.#members = audit.nodes;
    this.#startMs = env.clock.monotonic();
    const users = this.#prepared.users.copy();
    this.#client = new MemberClient(env, {
      target: parseHttpUrl(config.target),
      users,
      steps: this.#steps,
      audited: this.#audited,
    });
    void this.#load().then(() => env.observer.state("workload", "done"));
  }

  control(order: Message): void {
    if (order.type === "workload.members") {
      this.#members = listMembers(order, this.#members);
      this.#client.members = order;
    }
    if (order.type === "workload.lull") this.#isResting = order["isResting"] === true;
    if (order.type === "workload.reads-only") this.#spared = order["node"] as string | undefined;
    if (order.type !== "workload.settled") return;
    const { observer } = this.#env;
    observer.state("workload", "final");
    void this.#readFinally(this.#now + Number(order["leftMs"])).then((isSettled) => {
      const end: AuditEnd = { steps: this.#audited, members: this.#members, isSettled };
      observer.point(AUDIT_END_POINT, { audit: JSON.stringify(end) });
      this.#client.closeIdle();
      observer.state("workload", "done");
    });
  }

  get #now(): number {
    return this.#env.clock.monotonic() - this.#startMs;
  }

  /** A run whose length is still open moves these times while it is under way. */
  get #span(): { readonly fromMs: number; readonly untilMs: number } {
    const { fromMs, untilMs } = this.#audit.findSpan?.() ?? this.#audit;
    return { fromMs, untilMs: Math.min(untilMs, findUntilMs(this.#config)) };
  }

  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#env.timers.create("audit", resolve).arm(delayMs));
  }

  /** From half of the mean to one and a half. */
  #sleepAbout(meanMs: number): Promise<void> {
    return this.#sleep(meanMs / 2 + this.#env.random.integer(0, meanMs));
  }

  async #load(): Promise<void> {
    const isOver = (): boolean => this.#now >= this.#span.untilMs;
    while (this.#now < this.#span.fromMs && !isOver()) await this.#sleep(LOAD.roundGapMs);
    while (!isOver() && !(await this.#prepare())) await this.#sleep(LOAD.roundGapMs);
    const begunAtMs = this.#now;
    const open: Promise<void>[] = [];
    while (!isOver()) {
      if (!this.#isResting) open.push(this.#playRound(Math.floor((this.#now - begunAtMs) / LOAD.keyTurnMs)));
      await this.#sleepAbout(LOAD.roundGapMs);
    }
    await Promise.all(open);
    this.#client.closeIdle();
  }

  /** Prepares the keys, and reads data that does not exist. @returns false if no member serves yet. */
  async #prepare(): Promise<boolean> {
    const member = this.#members[this.#crossReads++ % this.#members.length] as string;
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
    for (const step of this.#reads.filter((read) => this.#canSend(read, names)))
      if (!(await this.#client.readBlank(member, step, names))) return false;
    return true;
  }

  #nameKey(index: number): string {
    return formatKey(this.#config.keys + FIRST_KEY + index);
  }

  #createNames(keyIndex: number): KeptNames {
    const ofKey = this.#preparedKeys[keyIndex % LOAD.preparedKeys] ?? this.#prepared.listNames(this.#nameKey(keyIndex));
    return new Map<string, Plain>([["client", this.#config.client + 1], ...ofKey]);
  }

  #createRound(keyIndex: number): Round {
    const number = this.#rounds.length + 1;
    const names = this.#createNames(keyIndex).set("n", FIRST_NUMBER + number);
    const round = { number, key: names.get("key") as string, names, sent: new Set<string>() };
    this.#rounds.push(round);
    return round;
  }

  /** True if the names that earlier steps keep for this one are known. */
  #canSend(step: number, names: KeptNames): boolean {
    const kept = listKeptNames(this.#steps.slice(0, step));
    return listPlaceholders(this.#steps[step] as Plain).every((name) => names.has(name) || !kept.includes(name));
  }

  /** The shared keys have even indexes, and those that are written once have odd ones. */
  async #playRound(oldestKey: number): Promise<void> {
    const { random } = this.#env;
    const turn = this.#rounds.length;
    const member = this.#members[turn % this.#members.length] as string;
    // By chance, so that every member gets such rounds.
    const isWrittenOnce = random.integer(1, LOAD.writeOnceEvery) === 1;
    const round = this.#createRound(
      isWrittenOnce ? 2 * turn + 1 : 2 * (oldestKey + random.integer(0, LOAD.sharedKeys - 1)),
    );
    const firstWrite = this.#audited.findIndex(({ isWrite }) => isWrite);
    const last = isWrittenOnce ? firstWrite : random.integer(0, this.#steps.length);
    for (const [step, { isWrite }] of [...this.#audited.entries()].slice(0, Math.max(0, last) + 1)) {
      if (!this.#canSend(step, round.names) || (isWrite && member === this.#spared)) continue;
      if (!(await this.#client.send(member, step, { round, phase: "load" }))) return;
      // A read may repair a copy, so a key that is written once is left alone.
      if (isWrite && !isWrittenOnce) await this.#readElsewhere(member, round);
      await this.#sleepAbout(LOAD.stepGapMs);
    }
  }

  /** Asks another member right after a write, when a copy is most likely to lag. */
  async #readElsewhere(writer: string, round: Round): Promise<void> {
    const others = this.#members.filter((member) => member !== writer);
    const member = others.find((own) => own === this.#spared) ?? others[this.#crossReads++ % others.length] ?? writer;
    const reads = this.#reads.filter((step) => this.#canSend(step, round.names));
    const copy = (): Round => ({ ...round, names: new Map(round.names) });
    await Promise.all(reads.map((step) => this.#client.send(member, step, { round: copy(), phase: "load" })));
  }

  /** Each thing that a step can read, with a round whose names select it. */
  #listSubjects(): Map<string, { readonly step: number; readonly round: Round }> {
    const subjects = this.#reads.flatMap((step) => {
      const { scope } = this.#audited[step] as AuditedStep;
      const rounds = this.#rounds.filter(({ names }) => this.#canSend(step, names));
      return rounds.map((round) => {
        const subject = { step, round: scope === "round" ? round.number : 0, key: scope === "all" ? "" : round.key };
        return [nameSubject(subject), { step, round }] as const;
      });
    });
    return new Map(subjects);
  }

  /** Reads until its own evidence shows nothing wrong. @returns false if the end of the run has cut that short. */
  async #readFinally(endMs: number): Promise<boolean> {
    const subjects = this.#listSubjects();
    const read = async (names: Iterable<string>, phase: "final" | "later"): Promise<void> => {
      const wanted = [...names].flatMap((name) => subjects.get(name) ?? []);
      const limitMs = this.#now + READING_MAX_MS;
      this.#client.closeIdle();
      const readAt = async (member: string): Promise<void> => {
        for (const { step, round } of wanted)
          if (this.#now < limitMs)
            await this.#client.send(member, step, { round: { ...round, names: new Map(round.names) }, phase });
      };
      await Promise.all(this.#members.map(readAt));
    };
    let open = new Set(subjects.keys());
    for (const [turn, quietMs] of QUIET_MS.entries()) {
      if (this.#now + 2 * quietMs > endMs) return false;
      await this.#sleep(quietMs);
      await read(open, "final");
      const awaited = this.#listOwnBreaches().filter(({ promise }) => promise === "agree" || turn + 1 < LOSS_PAUSES);
      open = new Set(awaited.flatMap(listReadsOf).map(nameSubject));
      if (open.size === 0) break;
    }
    if (this.#audit.watchMs > 0) {
      await this.#sleep(this.#audit.watchMs);
      await read(subjects.keys(), "later");
    }
    return this.#writeAgain(endMs);
  }

  #listOwnBreaches(): Breach[] {
    const audit: Audit = { steps: this.#audited, members: this.#members, exchanges: this.#client.exchanges };
    const promises = PROMISES.filter((name) => name !== "fresh");
    return listBreaches(audit, guessReading(audit), promises);
  }

  /** A member may answer reads, and still never take a write again. */
  async #writeAgain(endMs: number): Promise<boolean> {
    const lastWrite = this.#audited.findLastIndex(({ isWrite }) => isWrite);
    const writeAt = async (member: string): Promise<void> => {
      const round = this.#createRound(2 * this.#rounds.length + 1);
      for (let step = 0; step <= lastWrite; step++)
        if (!(await this.#client.send(member, step, { round, phase: "again" }))) return;
    };
    for (const quietMs of [0, ...QUIET_MS.slice(0, LOSS_PAUSES)]) {
      if (this.#now + 2 * quietMs > endMs) return false;
      await this.#sleep(quietMs);
      await Promise.all(this.#members.map(writeAt));
      const isSilent = (breach: Breach): boolean => breach.type === "silence" && breach.exchange.phase === "again";
      const hasFailed = this.#client.exchanges.some(
        ({ phase, status }) => phase === "again" && (status === 0 || status >= 500),
      );
      if (!hasFailed || !this.#listOwnBreaches().some(isSilent)) break;
    }
    return true;
  }
}
