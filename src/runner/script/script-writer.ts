// Adds the actions of a script to its run, and writes them down as a scenario with the same digest.
import type { Steering } from "../../lab/run/extension.ts";
import type { LoadedScenario, ScenarioInput } from "../../lab/scenario/model.ts";
import { formatProblem, type Problem } from "../../lab/scenario/problems.ts";
import { parseStep, type WrittenStep } from "../../lab/scenario/script-schema.ts";
import { SCRIPT_NODE } from "../../trace/script-records.ts";
import { checkScenario } from "../../lab/scenario/validate.ts";
import type { ScriptPlayer } from "../../lab/stack/script-player.ts";
import { isAtCall } from "../../sim/faults/trigger.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import { FaultWriter, type NamedFault } from "../steering/fault-writer.ts";
import { ScriptError } from "./script-error.ts";

/** The end of a `hold` that lasts until another call has passed its own. */
const OVERTAKEN = "overtaken";

/** A fault of the script that has not ended. */
export interface OpenFault {
  readonly written: NamedFault;
  readonly end: () => void;
  /** The time at which it is due to end, if that is known. */
  until: Micros | undefined;
  hasStarted: boolean;
}

export class ScriptWriter {
  /** Time of the latest action. */
  actedAt: Micros = 0;
  /** The number of faults that the script has started or healed. */
  actionCount = 0;
  readonly #run: Steering;
  readonly #loaded: LoadedScenario;
  readonly #player: ScriptPlayer;
  readonly #faults: FaultWriter;
  readonly #steps: WrittenStep[] = [];
  readonly #required: NamedFault[] = [];
  readonly #open = new Map<string, OpenFault>();
  /** The number of events when the latest action was added, if that was a step. */
  #eventsAtStep: number | undefined;

  constructor(run: Steering, loaded: LoadedScenario) {
    this.#run = run;
    this.#loaded = loaded;
    this.#player = run.script as ScriptPlayer;
    this.#player.isOpen = true;
    this.#faults = new FaultWriter(run, loaded.scenario);
    run.faults.expectCalls();
    run.cluster.trace.listen({
      triggers: ["fault"],
      on: (record) => {
        if (record.kind !== "fault") return;
        const fault = this.#open.get(record.fault);
        if (fault !== undefined) fault.hasStarted = true;
        if (record.phase === "stop") this.#open.delete(record.fault);
      },
    });
  }

  /** The faults that the test has not called `optional`. They may have no effect, but they must start. */
  get requiredFaults(): readonly NamedFault[] {
    return this.#required;
  }

  /** The scenario that repeats the run so far. */
  get written(): ScenarioInput {
    const { input } = this.#loaded;
    return { ...input, faults: [...(input.faults ?? []), ...this.#faults.faults], script: this.#steps };
  }

  get faults(): readonly NamedFault[] {
    return this.#faults.faults;
  }

  get openFaults(): OpenFault[] {
    return [...this.#open.values()];
  }

  /** Adds a step. Those of one turn share their time, so that concurrent requests start together. @returns its index. */
  addStep(fields: Omit<WrittenStep, "at">): number {
    const { events } = this.#run.cluster.kernel;
    if (this.#eventsAtStep !== events) this.actedAt = this.#faults.findNextMoment().time;
    this.#eventsAtStep = events;
    const step = { at: formatDuration(this.actedAt), ...fields };
    const index = this.#player.add(parseStep(step));
    this.#steps.push(step);
    return index;
  }

  /** Adds the last step. The run then ends as that of the written scenario does. */
  close(step: Pick<WrittenStep, "text" | "fails">): void {
    this.addStep(step);
    this.#player.isOpen = false;
  }

  /** @param name  The member of `Sim`, for errors. @throws {ScriptError} for a fault that a scenario could not list. */
  addFault(name: string, { kind, at: step, for: length, ...fields }: Readonly<Record<string, unknown>>): OpenFault {
    refuseOwnTimes(name, { ...fields, at: step });
    const { time, at } = this.#faults.findNextMoment();
    const start = step === undefined ? at : { ...(step as object), since: at };
    const draft = this.#faults.draft(String(kind), { ...fields, at: start, for: length });
    this.#check(name, draft);
    if (fields["optional"] !== true) this.#required.push(draft);
    // A record has `for`, but not `until`, which an earlier heal can therefore replace.
    const until =
      typeof draft.for !== "string" || step !== undefined ? undefined : time + (parseDuration(draft.for) as Micros);
    if (until !== undefined) {
      delete draft.for;
      draft.until = formatDuration(until);
    }
    const fault = { written: draft, until, hasStarted: false, end: this.#faults.start(draft) };
    this.#open.set(draft.id, fault);
    this.#onAction(time);
    return fault;
  }

  /** Does nothing for a fault that ends by itself, or has ended. */
  heal(fault: OpenFault): void {
    const { written, until = Infinity } = fault;
    if (!this.#open.has(written.id) || this.#loaded.scenario.catalog.faultKinds.find(written.kind)?.endsItself) return;
    const { time } = this.#faults.findNextMoment();
    if (until <= time || written.until === OVERTAKEN) return;
    fault.until = time;
    written.until = formatDuration(time);
    this.#run.cluster.at(time, fault.end);
    this.#onAction(time);
  }

  #onAction(time: Micros): void {
    this.actedAt = time;
    this.actionCount++;
    this.#eventsAtStep = undefined;
  }

  /** Checks the fault as part of the written scenario. Faults that have ended cannot contradict it, and would only cost time. */
  #check(name: string, draft: NamedFault): void {
    const { input, scenario } = this.#loaded;
    const kinds = scenario.catalog.faultKinds;
    const relevant = this.#faults.faults.filter(({ id, kind }) => this.#open.has(id) || kinds.find(kind)?.mayLeaveDown);
    const faults = [...(input.faults ?? []), ...relevant, draft];
    const { loaded, problems } = checkScenario({ ...input, faults }, scenario.catalog);
    const spec = loaded?.scenario.faults.at(-1);
    if (spec === undefined) throw new ScriptError("SCRIPT_ARGUMENT", `${name}: ${problems.map(describe).join("\n")}`);
    const kind = kinds.of(spec);
    if (kind.family === "processes" && kind.groups(spec).flat().includes(SCRIPT_NODE))
      throw new ScriptError(
        "SCRIPT_ARGUMENT",
        `${name}: "${SCRIPT_NODE}" is the script's client, which cannot be stopped.`,
      );
  }
}

/** A script has its own steps for times and states. */
function refuseOwnTimes(name: string, { at, when, until, since }: Readonly<Record<string, unknown>>): void {
  const refuse = (key: string, advice: string): never => {
    throw new ScriptError("SCRIPT_ARGUMENT", `${name}: a fault of a script takes no ${key}. ${advice}`);
  };
  if (at !== undefined && (!isAtCall(at) || at.since !== undefined))
    refuse(
      '"at" with a time',
      'Use sim.sleep(), or a call or message such as at: { before: "client -> server edit" }.',
    );
  if (since === "ready") refuse('"since"', "Await sim.ready() before it.");
  if (when !== undefined) refuse('"when"', 'Use sim.until(), or at: { after: "n1 state role=leader" }.');
  if (until !== undefined && until !== OVERTAKEN) refuse('"until"', 'Use "for" or heal().');
}

/** A problem without its place in a scenario, which the author of the script has not written. */
function describe(problem: Problem): string {
  const text = formatProblem(problem);
  return text.slice(text.indexOf(`${problem.code}: `) + problem.code.length + 2);
}
