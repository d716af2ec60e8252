import type { Micros, PointRecord, TraceRecord } from "../../trace/record.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { TraceTarget } from "../../trace/route.ts";
import { formatSeconds } from "../../trace/units.ts";
import type { EffectOrder, Verdict, Violation } from "../../trace/verdict.ts";
import { misdefined, type Checker, type CheckerContext, type CheckerFold, type Excuse } from "./checker.ts";
import { Cluster } from "./cluster.ts";
import type { RunFacts } from "./facts.ts";
import { nearestName } from "./nearest.ts";
import { Views } from "./views/views.ts";

/** A name in `checks` that no checker has. */
export class UnknownCheckerError extends Error {
  override name = "UnknownCheckerError";
  readonly code = "UNKNOWN_CHECKER";
  readonly got: string;
  readonly known: readonly string[];
  readonly nearest: string | undefined;
  constructor(got: string, known: readonly string[]) {
    const nearest = nearestName(got, known);
    const hint = nearest === undefined ? "" : ` Did you mean "${nearest}"?`;
    super(`UNKNOWN_CHECKER: unknown checker "${got}".${hint} Expected one of ${known.join(", ")}.`);
    this.got = got;
    this.known = known;
    this.nearest = nearest;
  }
}

/**
 * The checkers of one run. Give {@link listeners} to a `TraceWriter` (online) or to `replayTrace` (offline), then call
 * {@link finish}: both give the same verdicts.
 */
export class CheckerSet {
  /** In the order in which they must see a record: shared folds first. */
  readonly listeners: readonly TraceListener[];
  /** Hears that one of the listeners needs to see no more. */
  onDone: (() => void) | undefined;
  readonly #views: Views;
  readonly #runs: readonly CheckerRun[];
  /** Judged unasked: they speak up only when they find something. */
  readonly #unasked: readonly CheckerRun[];

  /**
   * @param checks  `"all"`, or names of checkers, each of which must judge something.
   * @param always  Checkers that always run, and have a verdict only for a violation.
   * @param isKept  True if the run's records are kept. Verdicts then include details for readers. Default false.
   * @throws {UnknownCheckerError} for a name that is not in `catalogue`.
   */
  constructor(options: {
    run: RunFacts;
    checks: "all" | readonly string[];
    catalogue: readonly Checker[];
    always?: readonly Checker[];
    isKept?: boolean;
  }) {
    const { run, checks, catalogue, always = [], isKept = false } = options;
    const cluster = new Cluster(run);
    this.#views = new Views(cluster);
    const chosen = checks === "all" ? catalogue : checks.map((name) => find(name, catalogue));
    const begin = (checker: Checker, named: boolean): CheckerRun =>
      new CheckerRun(checker, {
        run,
        cluster,
        views: this.#views,
        named,
        isKept,
        onDone: () => this.onDone?.(),
      });
    this.#runs = chosen.map((checker) => begin(checker, checks !== "all" || checker.isAsked === true));
    this.#unasked = always.filter((checker) => !chosen.includes(checker)).map((checker) => begin(checker, false));
    const runs = [...this.#runs, ...this.#unasked];
    this.listeners = [...this.#views.listeners(), ...runs];
  }

  /** True as soon as any checker has found a violation: a sweep may stop the run there. */
  get hasViolation(): boolean {
    return [...this.#runs, ...this.#unasked].some((one) => one.violation !== undefined);
  }

  /** Ends the run at `endTime` and gives one verdict a checker, in the order of the catalogue or of `checks`. Call it once. */
  finish(endTime: Micros): Verdict[] {
    this.#views.end(endTime);
    const unasked = this.#unasked.map((one) => one.finish(endTime));
    return [...this.#runs.map((one) => one.finish(endTime)), ...unasked.filter(isViolated)];
  }
}

function isViolated({ verdict }: Verdict): boolean {
  return verdict === "violated";
}

function find(name: string, catalogue: readonly Checker[]): Checker {
  const checker = catalogue.find((one) => one.name === name);
  if (checker === undefined) {
    throw new UnknownCheckerError(
      name,
      catalogue.map((one) => one.name),
    );
  }
  return checker;
}

/** A node's log holds another configuration than the founding one, or held one; a member has lost its disk, and with it its vote. */
const GROUP_CHANGES = ["point:raft.config", "point:disk.lost"];

function isGroupChange({ name, fields }: PointRecord): boolean {
  return name === "raft.config" || (name === "disk.lost" && fields["what"] === "wipe");
}

/** Creates a fold. One that cannot take records fails with the first of them, as an error of the run. */
function foldOf(checker: Checker, context: CheckerContext): CheckerFold {
  const fold = (checker.create(context) as Partial<CheckerFold> | undefined) ?? {};
  fold.on ??= () => {
    throw misdefined(checker.name, "has no method on", "create: (context) => ({ on(record) {} })");
  };
  return fold as CheckerFold;
}

class CheckerRun implements TraceListener, CheckerContext {
  readonly triggers: readonly string[];
  readonly run: RunFacts;
  readonly cluster: Cluster;
  readonly views: Views;
  readonly isKept: boolean;
  readonly target: TraceTarget;
  isDone = false;
  violation: Violation | undefined;
  readonly #checker: Checker;
  readonly #named: boolean;
  readonly #fold: CheckerFold | undefined;
  readonly #countsVoters: boolean;
  readonly #onDone: () => void;
  readonly #orders: EffectOrder[] = [];
  readonly #excuses: Excuse[] = [];
  #judged = 0;
  /** Why it judges no more, or never did; what that makes of the verdict is in the name. */
  #undecided: string | undefined;
  #leftRun: string | undefined;
  #judgedUntil: string | undefined;

  constructor(
    checker: Checker,
    options: {
      run: RunFacts;
      cluster: Cluster;
      views: Views;
      named: boolean;
      isKept: boolean;
      onDone: () => void;
    },
  ) {
    this.#checker = checker;
    this.#onDone = options.onDone;
    this.isKept = options.isKept;
    this.triggers = checker.countsVoters === true ? [...checker.triggers, ...GROUP_CHANGES] : checker.triggers;
    this.run = options.run;
    this.cluster = options.cluster;
    this.views = options.views;
    this.#named = options.named;
    const isWeighted = checker.countsVoters === true && options.cluster.isWeighted;
    const otherKind = isWeighted ? "the voters have weights" : checker.premises?.(options.run, options.cluster);
    this.#countsVoters = checker.countsVoters === true;
    if (otherKind === undefined) this.#fold = foldOf(checker, this);
    else this.notApplicable(otherKind);
    this.target = this.#targetOf(this.#fold);
  }

  get rowMembers(): Cluster {
    return this.cluster;
  }

  /** The fold itself, unless something is to be seen before it sees it. */
  #targetOf(fold: CheckerFold | undefined): TraceTarget {
    if (fold === undefined) return this;
    if (!this.#countsVoters) return fold;
    const onMessage = fold.onMessage === undefined ? {} : { onMessage: fold.onMessage.bind(fold) };
    return { on: this.on.bind(this), rowReaders: fold.rowReaders ?? [], ...onMessage };
  }

  on(record: TraceRecord): void {
    if (this.isDone) return;
    if (this.#countsVoters && record.kind === "point" && GROUP_CHANGES.includes(`point:${record.name}`)) {
      // Of other losses of a disk the rule has asked to hear nothing.
      if (isGroupChange(record)) this.#onConfig(record.node, record.time);
    } else this.#fold?.on(record);
  }

  #onConfig(node: string, time: Micros): void {
    if (this.isDone || this.cluster.number(node) < 0) return;
    const reason = "the members of the group changed";
    if (this.#judged === 0) this.notApplicable(reason);
    else {
      this.#judgedUntil = `until ${formatSeconds(time)}: ${reason}`;
      this.#end();
    }
  }

  bound(own: Micros): Micros {
    return this.run.bounds[this.#checker.name]?.bound ?? own;
  }
  judged(count = 1): void {
    if (!this.isDone) this.#judged += count;
  }
  ordered(order: EffectOrder): void {
    if (!this.isDone) this.#orders.push(order);
  }
  violated(violation: Violation): void {
    if (this.isDone) return;
    const { time, message, nodes = [], expected = "", observed = "" } = violation as Partial<Violation>;
    if (typeof time !== "number" || typeof message !== "string") {
      const example = "violated({ record: record.id, time: record.time, nodes, message, expected, observed })";
      throw misdefined(this.#checker.name, "reported a violation without a time or a message", example);
    }
    const excuse = this.#excuses.find(({ from, until = Infinity }) => from <= time && time <= until);
    if (excuse === undefined) this.violation = { ...violation, nodes, expected, observed };
    else this.#undecided = `${message}; ${excuse.reason}`;
    this.#end();
  }
  excuse(excuse: Excuse): void {
    this.#excuses.push(excuse);
  }
  inconclusive(reason: string): void {
    if (this.isDone) return;
    this.#undecided = reason;
    this.#end();
  }
  premiseBroken(reason: string): void {
    this.inconclusive(reason);
  }
  notApplicable(reason: string): void {
    if (this.isDone) return;
    this.#leftRun = reason;
    this.#end();
  }

  #end(): void {
    this.isDone = true;
    this.#onDone();
  }

  finish(endTime: Micros): Verdict {
    if (!this.isDone) this.#fold?.end?.(endTime);
    const { name, invariant, rule, title } = this.#checker;
    const base = { checker: name, invariant, rule, title, judged: this.#judged };
    // A named checker was asked a question: silence is not an answer.
    const silent = this.#named ? "inconclusive" : "not-exercised";
    const orders = this.#orders.length === 0 ? {} : { orders: this.#orders };
    if (this.violation !== undefined) return { ...base, verdict: "violated", violation: this.violation, ...orders };
    if (this.#undecided !== undefined) return { ...base, verdict: "inconclusive", reason: this.#undecided };
    if (this.#leftRun !== undefined) return { ...base, verdict: silent, reason: this.#leftRun };
    if (this.#judged === 0) return { ...base, verdict: silent, reason: this.#silence() };
    const part = this.#judgedUntil === undefined ? {} : { reason: this.#judgedUntil };
    return { ...base, verdict: "holds", ...part, ...orders };
  }

  /** A checker that was requested by name also explains its missing events. */
  #silence(): string {
    const reason = this.#checker.unexercised ?? "nothing to judge";
    return this.#named ? `${reason}; it judges ${this.#checker.triggers.join(", ")}` : reason;
  }
}
