// One client of a workload. The first prepares the system; all then make operations; and one makes the final reads.
import type { NodeEnv, RunningProgram } from "../../../ports/node.ts";
import type { Message } from "../../../ports/transport.ts";
import { REFUSAL_MS, SETTLE_MS, TIMEOUT_MS, toMilliseconds } from "../fields.ts";
import { drawWrite, type Completion, type Generator, type Kind, type Request, type Turn } from "../kind.ts";
import { POINTS } from "../points.ts";
import { ClientError } from "../results.ts";
import { readFinally, readOnce, type FinalReadsEnd } from "./final-reads.ts";
import { followMembers } from "./members.ts";
import { startModuleProber } from "./module-prober.ts";
import { Recorder } from "./recorder.ts";
import { describeError, Session } from "./session.ts";
import { findTeam, type ModuleClientConfig, type Team } from "./team.ts";
import { Waits } from "./waits.ts";
import { mayBeUnavailable, probeWrites } from "./write-probe.ts";

interface SettledOrder {
  /** Time until the run ends. */
  readonly leftMs: number;
  /** Time that a search adds for the recovery. */
  readonly extraMs: number;
}

/** Time in which the cluster must let the first client in. */
const START_MS = 60_000;
const REOPEN_PAUSE_MS = 250;
/** Time for the result of `setup` to reach the replicas. */
const AFTER_SETUP_MS = 500;
/** Time limit of a write in a burst. Six clients then send 200 within the half second for which a cut-off leader of Raft may go on. */
const BURST_TIMEOUT_MS = 5;
/** A quiet client makes one operation in so many. */
const QUIET_ONE_IN = 4;

export function startClient(env: NodeEnv, config: ModuleClientConfig, kind: Kind): RunningProgram {
  // Drivers emit `error` when a fault breaks an idle connection. The next call then fails, and opens the client again.
  const caught: RunningProgram["caught"] = (error) => {
    if (error instanceof DriverBug) return false;
    env.observer.point(POINTS.uncaught, { error: describeError(error) });
    return true;
  };
  if (config.probe !== undefined) {
    startModuleProber(env, config, kind);
    return { caught };
  }
  const client = new Client(env, config, kind);
  client.start();
  return {
    control: (order) => {
      if (order.type === "workload.burst") client.onBurst(order);
      else if (order.type === "workload.members") client.onMembers(order);
      else if (order.type === "workload.lull") client.isResting = order["isResting"] === true;
      else client.onSettled(order);
    },
    caught,
  };
}

/** An error in the code of this pack, which must end the process unlike those of the user's drivers. */
class DriverBug extends Error {}

class Client {
  isResting = false;
  readonly #env: NodeEnv;
  readonly #config: ModuleClientConfig;
  readonly #kind: Kind;
  readonly #team: Team;
  readonly #waits: Waits;
  readonly #session: Session;
  readonly #recorder: Recorder;
  readonly #nodes: string[];
  /** True if it moves to the next node after an error. The others stay, and so keep asking a deposed leader. */
  readonly #follows: boolean;
  #place: number;
  /** The nodes that are to get a burst, each with this client's number of writes. */
  readonly #bursts: { readonly node: string; readonly writes: number }[] = [];
  #quietUntilMs = 0;
  /** Its phases run one after another. */
  #work: Promise<void> = Promise.resolve();

  constructor(env: NodeEnv, config: ModuleClientConfig, kind: Kind) {
    const { client, target, module, fields } = config;
    this.#env = env;
    this.#config = config;
    this.#kind = kind;
    this.#team = findTeam(env, config.firstClient ?? kind.name);
    this.#waits = new Waits(env.timers);
    this.#nodes = config.nodes.includes(target) ? [target] : [...config.nodes];
    this.#follows = target === "leader" || (target !== "all" && client % 2 === 0);
    // A follower and a client that stays share each node, unless that would leave a node without a client.
    const areFew = config.clients < 2 * this.#nodes.length;
    this.#place = target === "all" || (areFew && kind.subscribes !== true) ? client : Math.floor(client / 2);
    const timeoutMs = toMilliseconds(fields.timeout, TIMEOUT_MS);
    const context = { nodes: this.#nodes, client: client + 1 };
    this.#session = new Session(env, { kind, module, waits: this.#waits, timeoutMs, context });
    this.#recorder = new Recorder({
      model: kind.name,
      clock: env.clock,
      observer: env.observer,
      session: this.#session,
      team: this.#team,
    });
  }

  start(): void {
    const { observer } = this.#env;
    if (this.#config.client === 0 && this.#team.generator === undefined) {
      observer.point(POINTS.begins(this.#kind.name));
      observer.state("workload", "setup");
      this.#enqueue(
        () => this.#prepare(),
        () => observer.state("workload", "running"),
      );
    }
    const subscribes = this.#kind.subscribes === true && this.#config.client % 2 === 1;
    this.#enqueue(
      () => (subscribes ? this.#subscribe() : this.#makeLoad()),
      () => observer.state("workload", "done"),
    );
  }

  /** Without final reads, nothing would show what became of writes that no client waits for. */
  onBurst(order: Message): void {
    const { node, writes, quietMs } = order as Message & { node: string; writes: number; quietMs: number };
    if (!this.#nodes.includes(node) || this.#team.generator?.readAll === undefined) return;
    this.#bursts.push({ node, writes: Math.ceil(writes / this.#config.clients) });
    this.#quietUntilMs = this.#env.clock.monotonic() + quietMs;
    this.#waits.wake();
  }

  /** A client with one node as its target keeps that. */
  onMembers(order: Message): void {
    if (!this.#config.nodes.includes(this.#config.target)) followMembers(order, this.#nodes, this.#team);
  }

  /** The first client to get this order makes the final reads, and then the write probes if they are needed. */
  onSettled(order: Message): void {
    const { observer } = this.#env;
    const team = this.#team;
    const { generator } = team;
    if (order.type !== "workload.settled" || team.hasFinalReader || generator === undefined) return;
    const needsProbes = mayBeUnavailable(this.#env, team);
    if (generator.readAll === undefined && !needsProbes) return;
    const { leftMs, extraMs } = order as Message & SettledOrder;
    team.hasFinalReader = true;
    const misrouting = team.ownership.findMisrouting();
    if (misrouting !== undefined) observer.point(POINTS.misrouted, { ...misrouting });
    observer.state("workload", "final");
    this.#enqueue(
      async () => {
        const end = generator.readAll && (await this.#readFinally(generator, { leftMs, extraMs }));
        // If no node even answers a read, the run is inconclusive already.
        if (!needsProbes || end?.answered === 0) return;
        await probeWrites(this.#env, {
          waits: this.#waits,
          session: this.#session,
          recorder: this.#recorder,
          team,
          nodes: this.#nodes,
          drawWrite: () => this.#drawWrite(generator),
          limitMs: SETTLE_MS + extraMs,
        });
      },
      () => observer.state("workload", "done"),
    );
  }

  async #readFinally(generator: Generator, { leftMs, extraMs }: SettledOrder): Promise<FinalReadsEnd> {
    const { settle } = this.#config.fields;
    const { quietMs } = this.#kind;
    const limitMs = toMilliseconds(settle, quietMs ?? SETTLE_MS) + extraMs;
    const end = await (quietMs === undefined ? readFinally : readOnce)({
      clock: this.#env.clock,
      waits: this.#waits,
      session: this.#session,
      recorder: this.#recorder,
      generator,
      nodes: this.#nodes,
      servers: this.#team.servers,
      responders: this.#team.responders,
      limitMs,
      leftMs,
      refusalMs: settle === undefined ? REFUSAL_MS : limitMs,
    });
    this.#env.observer.point(POINTS.finalReads, { model: this.#kind.name, ...end });
    return end;
  }

  #enqueue(phase: () => Promise<void>, onEnd: () => void): void {
    this.#work = this.#work.then(async () => {
      try {
        if (!this.#team.isStopped) await phase();
      } catch (error) {
        if (!(error instanceof ClientError)) throw new DriverBug(describeError(error), { cause: error });
        this.#stopAll(error.message);
      }
      onEnd();
    });
  }

  #stopAll(problem: string): void {
    if (this.#team.isStopped) return;
    this.#team.isStopped = true;
    const message = `${this.#config.module.name} does not work as a client of "${this.#kind.name}": ${problem}`;
    this.#env.observer.point(POINTS.invalid, { model: this.#kind.name, message });
  }

  get #node(): string {
    return this.#nodes[this.#place % this.#nodes.length] as string;
  }

  /** Tries one node after another, until one lets the client in and sets the system up. */
  async #prepare(): Promise<void> {
    const { clock } = this.#env;
    const session = this.#session;
    const endMs = clock.monotonic() + START_MS;
    const firstPlace = this.#place;
    /** The first error of the furthest step: a repeated `setup` may fail only because of its first attempt. */
    const problems: { open?: string; setup?: string; prepare?: string } = {};
    let isSetUp = false;
    for (let attempt = 0; clock.monotonic() < endMs; attempt++) {
      if (attempt > 0) await this.#waits.sleep(REOPEN_PAUSE_MS);
      this.#place = firstPlace + attempt;
      const node = this.#node;
      await session.close();
      const notOpened = await session.open(node);
      if (notOpened !== undefined) {
        if (node === this.#nodes[0]) problems.open = `it could not be opened at ${node}: ${notOpened}`;
        continue;
      }
      const generator = this.#createGenerator();
      const needsSetup = session.hasSetup && !isSetUp;
      const notSetUp = needsSetup ? await session.setUp(generator.setupArguments ?? []) : undefined;
      if (notSetUp !== undefined) {
        problems.setup ??= `setup failed at ${node}: ${notSetUp}`;
        continue;
      }
      if (needsSetup && this.#nodes.length > 1) await this.#waits.sleep(AFTER_SETUP_MS);
      isSetUp = true;
      const unprepared = await generator.prepare?.(this.#recorder);
      if (unprepared !== undefined) {
        problems.prepare = unprepared;
        continue;
      }
      this.#team.generator = generator;
      if (!this.#follows) this.#place = firstPlace;
      return;
    }
    const problem = problems.prepare ?? problems.setup ?? problems.open ?? "";
    throw new ClientError(`${problem}. The first client tried for ${START_MS / 1_000} s`);
  }

  #createGenerator(): Generator {
    const counts = new Map(this.#kind.functions.map(({ name }) => [name, this.#session.countParameters(name)]));
    const keys = this.#kind.keys !== undefined || this.#session.takesKey ? this.#config.keys : 1;
    return this.#kind.createGenerator({
      keys,
      fields: this.#config.fields,
      countParameters: (name) => counts.get(name),
    });
  }

  /** Pauses are random, so that the operations of different clients overlap in every way. */
  async #makeLoad(): Promise<void> {
    const { clock, random } = this.#env;
    const { intervalMs, fromMs, untilMs, findUntilMs = () => untilMs } = this.#config;
    const generator = this.#team.generator as Generator;
    const startMs = clock.monotonic();
    let dueMs = clock.monotonic() + fromMs + random.integer(0, intervalMs);
    let last: Turn["last"];
    while (Math.max(dueMs, clock.monotonic()) < startMs + findUntilMs() && !this.#team.isStopped) {
      await this.#waits.rest(this.#bursts.length > 0 ? 0 : dueMs - clock.monotonic());
      for (const burst of this.#bursts.splice(0)) await this.#sendBurst(generator, burst);
      const pauseMs = random.integer(1, Math.min(2 * intervalMs, 0xffff_ffff));
      dueMs = clock.monotonic() + pauseMs;
      if (this.isResting) continue;
      if (clock.monotonic() < this.#quietUntilMs && random.integer(1, QUIET_ONE_IN) > 1) continue;
      const node = this.#node;
      const notOpened = await this.#session.open(node);
      if (notOpened !== undefined) {
        const completion: Completion = { outcome: "fail", error: notOpened };
        generator.onAttempt?.({ node, request: undefined, completion });
        this.#recorder.noteWrite(completion);
        if (this.#follows) this.#place++;
        else dueMs = clock.monotonic() + REOPEN_PAUSE_MS;
        continue;
      }
      const turn = this.#createTurn(last);
      if (generator.isIdle?.(turn) === true) continue;
      const request = generator.next(turn);
      const completion = await this.#perform(generator, request);
      last = request.isProbe === true ? undefined : { ...completion, request };
      if (request.startsHold === true && completion.outcome === "ok") dueMs = clock.monotonic() + pauseMs;
      if (completion.error !== undefined && this.#follows) this.#place++;
    }
    const request = this.#team.isStopped ? undefined : generator.finish?.(this.#createTurn(last));
    if (request !== undefined) {
      await this.#waits.sleep(dueMs - clock.monotonic());
      if ((await this.#session.open(this.#node)) === undefined) await this.#perform(generator, request);
    }
    await this.#session.close();
  }

  /** The client then stays open. To restore a subscription after a fault is the task of its module. */
  async #subscribe(): Promise<void> {
    const { clock, observer } = this.#env;
    const endMs = clock.monotonic() + START_MS;
    const request = this.#team.generator?.subscribe?.(this.#config.client, observer) as Request;
    if (this.#config.module.callRemote !== undefined) throw new ClientError("subscribe(deliver) cannot run live");
    while (clock.monotonic() < endMs) {
      const isOpen = (await this.#session.open(this.#node)) === undefined;
      if (isOpen && (await this.#recorder.perform(request)).outcome === "ok") return;
      await this.#session.close();
      await this.#waits.sleep(REOPEN_PAUSE_MS);
    }
    throw new ClientError(
      `subscribe never succeeded at ${this.#node}: ${this.#recorder.lastError ?? "it could not be opened"}`,
    );
  }

  #createTurn(last: Turn["last"]): Turn {
    const { clock, random } = this.#env;
    return { client: this.#config.client, random, node: this.#recorder.node, nowMs: clock.monotonic(), last };
  }

  /** After an unknown outcome the client is closed, so that a late answer cannot pass for that of the next request. */
  async #perform(generator: Generator, request: Request): Promise<Completion> {
    const recorder = this.#recorder;
    const { node } = recorder;
    const completion = await (request.isProbe === true ? recorder.probe(request) : recorder.perform(request));
    generator.onAttempt?.({ node, request, completion });
    if (completion.outcome === "info") await this.#session.close();
    return completion;
  }

  /** Each write is an ordinary operation that soon times out, so that no two calls share a connection. */
  async #sendBurst(generator: Generator, { node, writes }: { node: string; writes: number }): Promise<void> {
    for (let sent = 0; sent < writes && (await this.#session.open(node)) === undefined; sent++)
      await this.#perform(generator, { ...this.#drawWrite(generator), timeoutMs: BURST_TIMEOUT_MS });
  }

  #drawWrite(generator: Generator): Request {
    return drawWrite(generator, this.#createTurn(undefined));
  }
}
