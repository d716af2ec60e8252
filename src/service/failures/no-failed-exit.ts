import type { Crash } from "../../trace/crash.ts";
import { describeEnd, isCleanExit, isOwnEnd, isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, StateRecord, TraceRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { defineChecker, type CheckerContext, type CheckerFold } from "../../lab/checkers/checker.ts";
import { PROMPT } from "../calls/handlers-view.ts";
import type { OtherRuns } from "../../lab/checkers/other-runs.ts";
import { placeAt } from "../recovery/circumstances.ts";
import { inquiryView } from "../recovery/inquiry.ts";
import { LastingFailures, UNKNOWN, type Course, type Failures } from "../recovery/lasting.ts";
import { exitLog, watchExits } from "../recovery/recurring-exits.ts";
import { OutageErrors } from "./outage-errors.ts";
import { TIMES } from "../times.ts";
import { faultLog } from "../../lab/checkers/faults/fault-log.ts";
import { peersView } from "../../lab/checkers/faults/peers.ts";
import { isAllowed, mayHaveFaults, OUTPUT } from "../../lab/checkers/stack/views.ts";
import { DISK_WORKS, exposeToDisk } from "../../lab/checkers/disk-failures.ts";
import type { Assumption, Exposure } from "../../lab/checkers/assumption.ts";
import type { Violation } from "../../results/verdict.ts";
import { disturbanceLog } from "../../lab/checkers/views/disturbance-log.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import { FailedStarts, NO_FAULT_AT_START } from "./failed-starts.ts";
import { findGroup } from "../../lab/checkers/views/calls-view.ts";
import { generalize } from "../../lab/checkers/sites.ts";
import { isProgrammingError } from "./programming-errors.ts";
import { startUpView } from "./start-up.ts";
import { STABLE } from "../../lab/stack/supervisor.ts";

/** Failed starts in a row that make a crash loop. */
const LOOP_MIN = 3;

const NO_FAULT_ENDS_IT: Assumption = {
  text: "No fault begins an outage. During one, a process with a `restart` policy may exit, and its supervisor starts it again.",
  brokenBy: ["fault"],
  isExpected: true,
};

const SERVERS_ARE_UP: Assumption = {
  text: "The servers that a process with a `restart` policy connects to have come up. It may wait for them by restarting.",
  brokenBy: ["start-up"],
  isExpected: true,
};

const IS_MEMBER: Assumption = {
  text: "A node is a member of its group. One that is removed, or is not yet added, may refuse to run.",
  brokenBy: ["removal"],
  isExpected: true,
};

export const noFailedExit = defineChecker("no-failed-exit", {
  title: "No process exits with an error code",
  headline: "A process exited with an error",
  rule: "A process exits with code 0, unless the scenario permits the error.",
  assumptions: [DISK_WORKS, NO_FAULT_ENDS_IT, NO_FAULT_AT_START, SERVERS_ARE_UP, IS_MEMBER],
  live: "safety",
  triggers: ["state:process", "point:uncaught.handled", "point:uncaught.exit"],
  create: (context) => new NoFailedExit(context),
});

interface Life {
  /** Start of its current process; `undefined` while it is down. */
  start: StateRecord | undefined;
  /** True if no fault acted on it, or on a server that it needs, at that start. */
  isCalmStart: boolean;
  /** Failures in a row of processes that started without a fault, and the last one with its output. */
  failures: number;
  last?: { readonly record: StateRecord; readonly output: string; readonly crash: Crash | undefined };
  /** The server that was not up yet at that failure. */
  awaited: string | undefined;
  /** The last uncaught error that a handler took, and the time of the exit that followed it. */
  handled?: string;
  crashedAt?: Micros;
}

class NoFailedExit implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #faults;
  readonly #peers;
  readonly #errors;
  readonly #exits;
  readonly #inquiry;
  readonly #output;
  readonly #disturbances;
  readonly #startUp;
  readonly #failedStarts;
  readonly #lives = new Map<string, Life>();
  /** By node: its last exit that an outage has covered. */
  readonly #counted = new Map<string, Violation>();
  #course: Course<Failures> = UNKNOWN;

  constructor(context: CheckerContext) {
    this.#context = context;
    const { run, views } = context;
    const hasSupervisor = (run.stack?.supervised.length ?? 0) > 0;
    const mayHaveOutages = hasSupervisor && mayHaveFaults(run);
    this.#faults = views.of(faultLog);
    this.#peers = mayHaveOutages ? views.of(peersView) : undefined;
    this.#errors = mayHaveOutages ? new OutageErrors(views) : undefined;
    this.#exits = mayHaveOutages ? views.of(exitLog) : undefined;
    this.#inquiry = mayHaveOutages ? views.of(inquiryView) : undefined;
    this.#startUp = hasSupervisor ? views.of(startUpView) : undefined;
    this.#failedStarts = FailedStarts.create(views);
    this.#disturbances = views.of(disturbanceLog);
    this.#output = views.of(OUTPUT);
    for (const { id, role } of run.nodes)
      if (role === "node")
        this.#lives.set(id, { start: undefined, isCalmStart: true, failures: 0, awaited: undefined });
  }

  on(record: TraceRecord): void {
    const life = this.#lives.get(record.node);
    if (life !== undefined && record.kind === "point") {
      if (record.name === "uncaught.exit") life.crashedAt = record.time;
      else life.handled = textOf(record.fields["error"]);
    }
    if (life === undefined || !isProcessRecord(record)) return;
    if (isStart(record)) Object.assign(life, { start: record, isCalmStart: !this.#isUnderFault(record.node) });
    if (isStart(record) && this.#context.isListed) this.#context.judged();
    if (record.value !== "down") return;
    if (isOwnEnd(record) && !isCleanExit(record)) this.#onFailure(life, record);
    else life.failures = 0;
    life.start = undefined;
  }

  consults(): "early" | "never" {
    return this.#counted.size === 0 ? "never" : "early";
  }

  async consult(runs: OtherRuns, endTime: Micros): Promise<void> {
    const inquiry = this.#inquiry;
    await this.#errors?.consult(runs);
    const nodes = this.#listRelapsed(endTime);
    if (inquiry === undefined || nodes.length === 0 || this.#errors?.listOwn(endTime)[0] !== undefined) return;
    const lasting = new LastingFailures(watchExits(nodes, noFailedExit.name), { inquiry, runs, endTime });
    this.#course = await lasting.judge({ now: endTime, read: (view) => this.#context.views.of(view) });
  }

  end(endTime: Micros): void {
    for (const own of this.#errors?.listOwn(endTime) ?? []) this.#context.violated(own);
    this.#reportCrashLoop(endTime);
    this.#reportRelapse(endTime);
  }

  /** The nodes on which a process that started after the faults has failed, and that their supervisors have not given up. */
  #listRelapsed(endTime: Micros): string[] {
    const circumstances = this.#inquiry?.circumstances;
    return [...this.#counted.keys()].filter((node) => {
      const { startedAt = -1 } = this.#exits?.failed.get(node) ?? {};
      const place = placeAt(node);
      if (circumstances === undefined || circumstances.findLastingDamage(place, endTime) !== undefined) return false;
      return startedAt >= circumstances.findHealedAt(place) && this.#context.run.stack?.maxRestarts?.has(node) !== true;
    });
  }

  #reportRelapse(endTime: Micros): void {
    const course = this.#course;
    if (course.type === "ended") return;
    const { id: node = "" } = course.type === "unknown" ? (this.#findOverdue(endTime) ?? {}) : course.failures;
    const last = this.#counted.get(node);
    if (last === undefined) return;
    const ending = course.type === "unknown" ? "lasted until the end of the run" : course.ending;
    const relapse = `${node} kept exiting after the faults. That ${ending}`;
    if (course.type === "warning") this.#context.warn(relapse);
    else
      this.#context.violated({
        ...last,
        message: `${relapse}. ${last.message}`,
        ...("facts" in course && { facts: course.facts }),
      });
  }

  /** For a run that cannot be continued. */
  #findOverdue(endTime: Micros): Failures | undefined {
    const findDeadline = (node: string): Micros =>
      (this.#inquiry?.circumstances.findHealedAt(placeAt(node)) ?? 0) + TIMES.patience;
    return this.#exits
      ?.list(this.#listRelapsed(endTime), endTime)
      .find(({ id, isOver, lastAt }) => !isOver && lastAt > findDeadline(id));
  }

  #reportCrashLoop(endTime: Micros): void {
    const { type } = this.#course;
    const recovered = type === "ended" || type === "warning" ? this.#listRelapsed(endTime) : [];
    for (const [node, { start, failures, last, awaited }] of this.#lives) {
      if (recovered.includes(node)) continue;
      if (last === undefined || endTime - (start?.time ?? endTime) >= STABLE) continue;
      if (!this.#isSupervised(node) || this.#isUnderFault(node)) continue;
      // A process may wait for its server by restarting, but only within its limit.
      const isGivenUp = failures > (this.#context.run.stack?.maxRestarts?.get(node) ?? Infinity);
      if (!isGivenUp && awaited !== undefined && this.#startUp?.isUp(awaited) === true) continue;
      const { record, output, crash } = last;
      const lastEnd = `${describeEnd(record)} at ${formatSeconds(record.time)}`;
      if (failures >= LOOP_MIN || isGivenUp) {
        const message = `${node} is in a crash loop: it failed ${failures} times in a row without a fault, and last ${lastEnd}. ${output}`;
        this.#context.violated(
          this.#describeExit(record, { message, expected: "a process that keeps running after the faults", crash }),
        );
      } else if (awaited !== undefined)
        this.#context.inconclusive(`${node} ${lastEnd}, and ${awaited} had accepted no connection when the run ended`);
    }
  }

  #onFailure(life: Life, record: StateRecord): void {
    const { node, time, fields } = record;
    const startedAt = life.start?.time ?? 0;
    const lastLines = this.#output.quote(node);
    const crash = fields["reason"] === "exit" ? this.#output.findCrash(node, time) : undefined;
    // The last lines after an assertion are usually the end of a crash report.
    const output = crash?.signature === undefined ? lastLines : `It failed with "${crash.message}".`;
    // A complaint about the disk from long before says nothing about this exit.
    const error = textOf(fields["error"]) || this.#output.readFinalOutput(node, time);
    const disk = exposeToDisk({ startedAt, endedAt: time, error });
    const isOfDisk = this.#disturbances.find({
      ...disk,
      kinds: DISK_WORKS.brokenBy,
      nodes: [node],
      from: startedAt,
      until: time,
    });
    const isRemoved = this.#disturbances.find({ kinds: IS_MEMBER.brokenBy, nodes: [node], from: time, until: time });
    const awaited = this.#isSupervised(node) ? this.#startUp?.findAwaited(node) : undefined;
    // Failures while it waited for a server do not add to later ones.
    const earlier = life.awaited !== undefined && awaited === undefined ? 0 : life.failures;
    const mayLoop = life.isCalmStart && time - startedAt < STABLE && isOfDisk === undefined;
    life.failures = mayLoop ? earlier + 1 : 0;
    if (isOfDisk === undefined && isRemoved === undefined)
      Object.assign(life, { last: { record, output, crash }, awaited });
    const message = `${node} ${describeEnd(record)} at ${formatSeconds(time)}. ${output}`;
    if (fields["reason"] !== "exit" || isAllowed(this.#context.run, `${message} ${lastLines} ${error}`)) return;
    // The rule about uncaught errors reports that crash.
    if (life.crashedAt === time && !isAllowed(this.#context.run, life.handled ?? "")) return;
    const expected = this.#isSupervised(node) ? "exit code 0, or an error that allowErrors lists" : "exit code 0";
    const isStale = error === "" && lastLines.includes('"');
    const violation = this.#describeExit(record, { message, expected, crash });
    if (crash !== undefined && isProgrammingError(crash.message, crash.stack)) return this.#context.violated(violation);
    const ofFaults = this.#isSupervised(node)
      ? this.#exposeSupervised(record, violation, awaited)
      : (this.#failedStarts?.suspect(record, life.start)?.() ?? []);
    const exposures = [{ assumption: IS_MEMBER }, ...ofFaults, disk];
    if ((isOfDisk ?? isRemoved) !== undefined) this.#counted.delete(node);
    this.#context.violated({ ...violation, ...(isStale && { facts: { isOutputOld: true } }) }, ...exposures);
  }

  #exposeSupervised(record: StateRecord, violation: Violation, awaited: string | undefined): Exposure[] {
    const cause = this.#errors
      ?.add(record, { violation, begunAt: record.time - PROMPT })
      .find(({ hasTouched }) => hasTouched);
    const fault = cause && this.#disturbances.findFault(cause.id);
    if (fault !== undefined) {
      this.#counted.set(record.node, violation);
      return [{ assumption: NO_FAULT_ENDS_IT, disturbance: fault }];
    }
    if (awaited === undefined) return [];
    const what = `${awaited} was not listening yet`;
    return [
      {
        assumption: SERVERS_ARE_UP,
        disturbance: { kind: "start-up", nodes: [awaited], from: 0, until: record.time, what },
      },
    ];
  }

  #isSupervised(node: string): boolean {
    return this.#context.run.stack?.supervised.includes(node) === true;
  }

  #isUnderFault(node: string): boolean {
    return this.#faults.effective.some((fault) => fault.to === Infinity && this.#peers?.isBehind(node, fault));
  }

  #describeExit(
    record: StateRecord,
    { message, expected, crash }: Pick<Violation, "message" | "expected"> & { readonly crash: Crash | undefined },
  ): Violation {
    const { id, time, node } = record;
    const { run } = this.#context;
    const observed = describeEnd(record);
    const site = `${findGroup(run, node)} ${generalize(crash?.signature ?? observed, run)}`;
    return { record: id, time, nodes: [node], site, message, expected, observed, ...(crash && { crash }) };
  }
}
