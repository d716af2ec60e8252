// One rule's part in the inquiry of a run.
import type { Micros } from "../../trace/record.ts";
import { isPlainService, ROUTINE } from "../regular/regular-work.ts";
import { canMultiply } from "../regular/normal.ts";
import type { CheckerContext } from "../../lab/checkers/checker.ts";
import type { OtherRuns } from "../../lab/checkers/other-runs.ts";
import { inquiryView, type Findings, type Inquiry } from "./inquiry.ts";
import type { Conclusion, Symptom } from "./suspicion.ts";
import { formatRoughly, listSome, report } from "./words.ts";
import { Leftovers } from "./leftovers.ts";

export class RegularWorkCheck {
  /** Absent if no other run was consulted. */
  findings: Findings | undefined;
  readonly #context: CheckerContext;
  readonly #inquiry: Inquiry;
  readonly #leftovers: Leftovers | undefined;
  #leftoverFindings: readonly Conclusion[] = [];

  constructor(context: CheckerContext, symptom: Symptom, rule: string) {
    this.#context = context;
    this.#inquiry = context.views.of(inquiryView);
    this.#inquiry.rules[symptom] = rule;
    this.#leftovers = symptom === "stopped" ? new Leftovers(context.views) : undefined;
  }

  /** @param options.hasComponents  True if the service announces one of our components. */
  async consult(runs: OtherRuns, endTime: Micros, { hasFailed = false, hasComponents = false }): Promise<void> {
    const { isListed } = this.#context;
    const isWanted = isListed || (!hasFailed && (hasComponents || isPlainService(this.#inquiry.log)));
    if (!isWanted || this.#inquiry.hasOtherFinding) return;
    this.findings = await this.#inquiry.find(runs, endTime);
    const { stopped, doubled } = this.findings;
    if ((stopped?.type !== "failure" || stopped.isSymptom === true) && doubled?.type !== "failure")
      this.#leftoverFindings = (await this.#leftovers?.find(runs, endTime)) ?? [];
  }

  get hasSubject(): boolean {
    return this.findings?.routine.work[0] !== undefined || this.#leftoverFindings.length > 0;
  }

  /** Saves the inquiry, because a more specific check has explained the stall. */
  dismiss(): void {
    this.#inquiry.hasOtherFinding = true;
  }

  /** The number of kinds of work whose rate is judged. */
  countWrites(): number {
    const { log } = this.#inquiry;
    const hasReplicas = (cluster: string): boolean =>
      log.run.nodes.filter(({ id }) => log.findCluster(id) === cluster).length > 1;
    const writes = this.findings?.routine.work.filter(canMultiply) ?? [];
    return writes.filter(({ type, cluster }) => type !== "upkeep" || hasReplicas(cluster)).length;
  }

  reportDoubling(): void {
    this.#context.judged(this.countWrites());
    report(this.#context, this.findings?.doubled, "stays doubled");
  }

  /** Reports whether the work has resumed: the finding, or else what was judged. */
  reportResumption(endTime: Micros): void {
    const context = this.#context;
    const { routine, isPending = false, stopped, doubled } = this.findings ?? {};
    // A run whose faults had no effect is its own control.
    const work = routine?.work[0] === undefined ? ROUTINE.read(this.#inquiry.log, endTime).work : routine.work;
    context.judged(work.length);
    for (const conclusion of [...this.#leftoverFindings, stopped]) report(context, conclusion, "resumes");
    if (stopped?.type === "warning" || doubled?.type === "failure") return;
    if (!isPending) for (const fact of this.#describeNormal()) context.learned(fact);
    if (routine?.rare[0] !== undefined)
      context.unchecked(`${listSome(routine.rare)}, because the scenario is too short to show a rhythm`);
  }

  listLateFacts(): string[] {
    return this.findings?.isPending === true ? this.#describeNormal() : [];
  }

  #describeNormal(): string[] {
    const normal = this.findings?.listNormal() ?? [];
    const labels = [...new Set(normal.map((kind) => kind.work.label))];
    const time = formatRoughly(Math.max(0, ...normal.map(({ delay }) => delay)));
    // A sweep lists each distinct fact once.
    const when = this.#context.isKept ? `within ${time} of the faults' end` : "after the faults";
    return labels.length === 0 ? [] : [`${listSome(labels)} succeeded again ${when}`];
  }
}
