// The list of a scenario: one round of its first workload with requests, with fixed values, alone on its stack.
import type { Plain } from "../../../data/plain.ts";
import type { ListStep, PinnedRound, RequestList, StepFacts } from "../../../lab/pack/request-list.ts";
import { listStartOrder } from "../../../lab/scenario/start-order.ts";
import { recheck } from "../../../plans/generate-plan.ts";
import { loadList } from "../../../races/scripted-client.ts";
import { findListRules, findListWorkload } from "../../../lab/scenario/check-list-rules.ts";
import type { ListRuleName, ListRuleOptions } from "../../../lab/scenario/list-rules.ts";
import type { LoadedScenario, ScenarioInput } from "../../../lab/scenario/model.ts";
import type { Experiment } from "../../../races/experiment.ts";
import { writeExperiment } from "../../../races/written.ts";
import { withEvenLatency } from "../../../plans/variations.ts";
import type { StepRef, TestCaseRef, ExperimentRef } from "../../../races/pair-model.ts";
import { findScenarioSecrets } from "../../../lab/secrets/scenario-secrets.ts";

/** Virtual time of a run that holds many experiments. */
const DURATION = "10h";
/** The steps of a finding must end well within the default limit of a run. */
const USUAL_LENGTH_MS = 300_000;

export function indexOf(ref: StepRef): number {
  return typeof ref === "number" ? ref : ref.index;
}

export class List {
  readonly pack: RequestList;
  readonly facts: readonly StepFacts[];
  /** Those of the steps of `setup`. */
  readonly setup: readonly StepFacts[];
  readonly rules: Partial<Record<ListRuleName, ListRuleOptions>>;
  /** The scenario for runs whose client follows a script. */
  readonly testbedScenario: LoadedScenario;
  readonly secrets: ReturnType<typeof findScenarioSecrets>;
  readonly loaded: LoadedScenario;
  readonly #round: PinnedRound;
  /** Equal references give the same object, by which a runner finds its checkpoints. */
  readonly #resolved = new Map<string, ListStep>();

  static async load(loaded: LoadedScenario): Promise<List> {
    return new List(loaded, await loadList(loaded.scenario));
  }

  constructor(loaded: LoadedScenario, pack: RequestList) {
    const { scenario } = loaded;
    this.pack = pack;
    this.loaded = loaded;
    this.secrets = findScenarioSecrets(loaded.input);
    this.rules = findListRules(scenario);
    this.#round = pack.pin(scenario.workload[findListWorkload(scenario)]?.fields["steps"] as readonly ListStep[]);
    this.facts = this.#round.steps.map((step) => this.describe(step));
    const { setup = [] } = scenario.workload[findListWorkload(scenario)]?.fields ?? {};
    this.setup = (setup as readonly ListStep[]).map((step) => pack.describe(step));
    this.testbedScenario = recheck(loaded, { ...this.#createInput(this.#round.steps), duration: DURATION, checks: [] });
  }

  /** Time for which the tokens of its steps are valid, if a recording knows that. */
  get tokenLifetimeMs(): number {
    return this.rules.serializable?.recording?.tokenLifetimeMs ?? Infinity;
  }

  /** A recording knows the routes of its service, which a path such as `/apps/demo` does not show. */
  describe(step: ListStep): StepFacts {
    const facts = this.pack.describe(step);
    return { ...facts, route: this.rules.serializable?.recording?.patterns?.[facts.route] ?? facts.route };
  }

  resolve(ref: StepRef): ListStep {
    if (typeof ref === "number") return this.#round.steps[ref] as ListStep;
    const key = JSON.stringify(ref);
    const { index, round = 0, client, ...change } = ref;
    const step = this.#resolved.get(key) ?? this.pack.vary(this.#round.renew(index, round, client), change);
    this.#resolved.set(key, step);
    return step;
  }

  /** True if two steps send the same request. */
  areEqual(a: number, b: number): boolean {
    const write = (index: number): string => JSON.stringify(omit(this.resolve({ index }), ["keep", "expect"]));
    return write(a) === write(b);
  }

  /** True if a later round sends other values. */
  isRenewable(index: number): boolean {
    return JSON.stringify(this.#round.renew(index, 1)) !== JSON.stringify(this.#round.steps[index]);
  }

  /** True if another client sends other values. */
  namesClient(index: number): boolean {
    return JSON.stringify(this.#round.renew(index, 0, 1)) !== JSON.stringify(this.#round.steps[index]);
  }

  resolveCase({ before, requests, probes, restMs, isSameNode }: TestCaseRef): Omit<Experiment, "schedule"> {
    const once = (ref: StepRef): ListStep => this.resolve(typeof ref === "number" ? { index: ref } : ref);
    const steps = { before: before.map((ref) => this.resolve(ref)), probes: probes.map(once) };
    return { ...steps, requests: [once(requests[0]), once(requests[1])], restMs, isSameNode };
  }

  /** Returns a finding as an ordinary scenario. */
  write(testCase: ExperimentRef): LoadedScenario {
    const { schedule, bookkeeping, before, restMs } = testCase;
    const rule = schedule.type === "interrupt" ? "atomic" : "serializable";
    const { ignore } = this.rules[rule] ?? {};
    const options = { ...(ignore && { ignore }), ...(bookkeeping.length > 0 && { bookkeeping: [...bookkeeping] }) };
    const lengthMs = before.length * restMs;
    const until = lengthMs > USUAL_LENGTH_MS ? { until: `${lengthMs + USUAL_LENGTH_MS}ms` } : {};
    const input = this.#createInput(writeExperiment({ ...this.resolveCase(testCase), schedule }), until);
    return recheck(this.loaded, {
      ...input,
      checks: [Object.keys(options).length === 0 ? rule : { [rule]: options }],
    });
  }

  /** The stack without faults and rules, and one client that sends these steps once. */
  #createInput(steps: readonly ListStep[], more: Readonly<Record<string, Plain>> = {}): ScenarioInput {
    const { input, scenario } = this.loaded;
    const entry = input.workload?.[findListWorkload(scenario)] ?? {};
    const own = this.pack.withSteps(omit(entry, ["clients", "rate", "from", "until"]), steps);
    const rest = omit(input, [
      "duration",
      "faults",
      "plan",
      "explore",
      "expect",
      "finally",
      "sometimes",
      "checks",
      "found",
    ]);
    const faults = listStartOrder(input);
    const workload = [{ ...own, ...more }];
    return withEvenLatency({ ...rest, workload, ...(faults.length > 0 && { faults }) } as unknown as ScenarioInput);
  }
}

function omit(object: object, keys: readonly string[]): Record<string, unknown> {
  return Object.fromEntries(Object.entries(object).filter(([key]) => !keys.includes(key)));
}
