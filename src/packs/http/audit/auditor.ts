// The *auditor* is one further client beside the `http` workloads. It sends their steps to every member, in a way that leaves
// evidence, and reads everything at every member after the load. `history/promises` judges what it records.
import { nameSubject, type Exchange } from "../../../history/promises/audit.ts";
import { PROMISES } from "../../../history/promises/names.ts";
import { listBreaches, listReadsOf, type Breach } from "../../../history/promises/breaches.ts";
import { guessReading } from "../../../history/promises/learn.ts";
import { prepareAudit } from "../../../history/promises/pages.ts";
import { AUDIT_END_POINT, type AuditEnd } from "../../../lab/checkers/history/audit-log.ts";
import { findUntilMs, type AuditorConfig, type ClientConfig } from "../../../lab/pack/workload.ts";
import type { NodeEnv, RunningProgram } from "../../../ports/node.ts";
import type { Message } from "../../../ports/transport.ts";
import { AuditedLoad } from "./audited-load.ts";

/** The mean time between two rounds of a workload, at any member. It keeps the load of a large cluster as low as that of a small one. */
const ROUND_GAP_MS = 250;
/** A new key takes the place of the oldest one this often. */
const KEY_TURN_MS = 1_000;
/** The first pauses before the final reads. A write that no member shows after them will not come back. */
const QUIET_MS = [2_000, 4_000, 24_000];
/** The final reads at a member that lets each of them time out end after this time. */
const READING_MAX_MS = 20_000;
/** The auditor's keys begin this far beyond those of the clients. */
const FIRST_KEY = 100;

export class Auditor implements RunningProgram {
  readonly #env: NodeEnv;
  readonly #config: Omit<ClientConfig, "fields">;
  readonly #audit: AuditorConfig;
  readonly #loads: readonly AuditedLoad[];
  readonly #exchanges: Exchange[] = [];
  readonly #startMs: number;
  #isResting = false;

  constructor(env: NodeEnv, config: Omit<ClientConfig, "fields">, audit: AuditorConfig) {
    const parts = {
      exchanges: this.#exchanges,
      rounds: [],
      firstKey: Math.max(...audit.loads.map(({ keys }) => keys)) + FIRST_KEY,
      client: config.client + 1,
      sleepAbout: (meanMs: number) => this.#sleepAbout(meanMs),
    };
    this.#env = env;
    this.#config = config;
    this.#audit = audit;
    this.#loads = audit.loads.map((load) => new AuditedLoad(env, load, parts));
    this.#startMs = env.clock.monotonic();
    void Promise.all(this.#loads.map((load) => this.#play(load))).then(() => env.observer.state("workload", "done"));
  }

  control(order: Message): void {
    for (const load of this.#loads) {
      if (order.type === "workload.members") load.followMembers(order);
      if (order.type === "workload.reads-only") load.spared = order["node"] as string | undefined;
    }
    if (order.type === "workload.lull") this.#isResting = order["isResting"] === true;
    if (order.type !== "workload.settled") return;
    const { observer } = this.#env;
    observer.state("workload", "final");
    void this.#readFinally(this.#now + Number(order["leftMs"])).then((isSettled) => {
      const end: AuditEnd = { steps: this.#loads.flatMap(({ steps }) => steps), isSettled };
      observer.point(AUDIT_END_POINT, { audit: JSON.stringify(end) });
      for (const load of this.#loads) load.closeIdle();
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

  async #play(load: AuditedLoad): Promise<void> {
    const isOver = (): boolean => this.#now >= this.#span.untilMs;
    while (this.#now < this.#span.fromMs && !isOver()) await this.#sleep(ROUND_GAP_MS);
    while (!isOver() && !(await load.prepare())) await this.#sleep(ROUND_GAP_MS);
    const begunAtMs = this.#now;
    const open: Promise<void>[] = [];
    while (!isOver()) {
      if (!this.#isResting) open.push(load.playRound(Math.floor((this.#now - begunAtMs) / KEY_TURN_MS)));
      await this.#sleepAbout(ROUND_GAP_MS);
    }
    await Promise.all(open);
    load.closeIdle();
  }

  /** Reads until its own evidence shows nothing wrong. @returns false if the end of the run has cut that short. */
  async #readFinally(endMs: number): Promise<boolean> {
    const loads = this.#loads.map((load) => ({ load, subjects: load.listSubjects() }));
    const read = async (phase: "final" | "later", wanted?: ReadonlySet<string>): Promise<void> => {
      for (const { load, subjects } of loads) {
        const limitMs = this.#now + READING_MAX_MS;
        load.closeIdle();
        const readAt = async (member: string): Promise<void> => {
          for (const [name, readSubject] of subjects)
            if (wanted?.has(name) !== false && this.#now < limitMs) await readSubject(member, phase);
        };
        await Promise.all(load.members.map(readAt));
      }
    };
    let open: Set<string> | undefined;
    for (const [turn, quietMs] of listPauses(this.#audit.withinMs).entries()) {
      if (this.#now + quietMs + Math.min(quietMs, READING_MAX_MS) > endMs) return false;
      await this.#sleep(quietMs);
      await read("final", open);
      const mayHeal = ({ promise }: Breach): boolean => promise === "agree" || turn + 1 < QUIET_MS.length;
      open = new Set(this.#listOwnBreaches().filter(mayHeal).flatMap(listReadsOf).map(nameSubject));
      if (open.size === 0) break;
    }
    if (this.#audit.watchMs > 0) {
      await this.#sleep(this.#audit.watchMs);
      await read("later");
    }
    return this.#writeAgain(endMs);
  }

  #listOwnBreaches(): Breach[] {
    const audit = prepareAudit({ steps: this.#loads.flatMap(({ steps }) => steps), exchanges: this.#exchanges });
    const promises = PROMISES.filter((name) => name !== "fresh");
    return listBreaches(audit, guessReading(audit), promises);
  }

  async #writeAgain(endMs: number): Promise<boolean> {
    for (const quietMs of [0, ...QUIET_MS]) {
      if (this.#now + 2 * quietMs > endMs) return false;
      await this.#sleep(quietMs);
      await Promise.all(this.#loads.map((load) => load.writeAgain()));
      const isSilent = (breach: Breach): boolean => breach.type === "silence" && breach.exchange.phase === "again";
      const hasFailed = this.#exchanges.some(
        ({ phase, status }) => phase === "again" && (status === 0 || status >= 500),
      );
      if (!hasFailed || !this.#listOwnBreaches().some(isSilent)) break;
    }
    return true;
  }
}

/** The pauses before the final reads, which last `withinMs` in all. After the first ones, each is three times the wait so far. */
function listPauses(withinMs: number): number[] {
  const pauses: number[] = [];
  for (let waitedMs = 0; waitedMs < withinMs; waitedMs += pauses.at(-1) as number)
    pauses.push(Math.min(withinMs - waitedMs, QUIET_MS[pauses.length] ?? 3 * waitedMs));
  return pauses;
}
