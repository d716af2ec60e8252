// One rule's part in the inquiry of a run.
import type { Micros } from "../../../trace/record.ts";
import { ROUTINE } from "../../service/regular/regular-work.ts";
import { CLIENTS, type WorkKind } from "../../service/regular/success-log.ts";
import type { CheckerContext } from "../checker.ts";
import type { OtherRuns } from "../other-runs.ts";
import { inquiryView, type Findings, type Inquiry } from "./inquiry.ts";
import type { Symptom } from "./suspicion.ts";
import { formatRoughly, listSome, report } from "./words.ts";

export class RegularWorkCheck {
  /** Absent if no other run was consulted. */
  findings: Findings | undefined;
  readonly #context: CheckerContext;
  readonly #inquiry: Inquiry;

  constructor(context: CheckerContext, symptom: Symptom, rule: string) {
    this.#context = context;
    this.#inquiry = context.views.of(inquiryView);
    this.#inquiry.rules[symptom] = rule;
  }

  /** @param options.hasComponents  True if the service announces one of our components. */
  async consult(runs: OtherRuns, endTime: Micros, { hasFailed = false, hasComponents = false }): Promise<void> {
    const { isListed, isKept } = this.#context;
    const isWanted = isListed || (!hasFailed && (hasComponents || this.#isPlainService()));
    if (isWanted && !this.#inquiry.hasOtherFinding) this.findings = await this.#inquiry.find(runs, endTime, isKept);
  }

  /**
   * A program that is no file may share variables with a test, which a further run would change. And a store that only talks to its
   * peers and to clients that record a history is judged by the rules of that history.
   */
  #isPlainService(): boolean {
    const { log } = this.#inquiry;
    const { ownPrograms = [], hasHistory = false } = log.run.stack ?? {};
    const usesOthers = ({ cluster, lastCall }: WorkKind): boolean =>
      cluster !== CLIENTS && lastCall !== undefined && log.findCluster(lastCall.to) !== cluster;
    return ownPrograms.length === 0 && (!hasHistory || log.listKinds().some(usesOthers));
  }

  /** Saves the inquiry, because a more specific check has explained the stall. */
  dismiss(): void {
    this.#inquiry.hasOtherFinding = true;
  }

  /** The number of kinds of work that one of several replicas does alone. */
  countSolo(): number {
    const { log } = this.#inquiry;
    const hasReplicas = (cluster: string): boolean =>
      log.run.nodes.filter(({ id }) => log.findCluster(id) === cluster).length > 1;
    return this.findings?.routine.work.filter(({ isSolo, cluster }) => isSolo && hasReplicas(cluster)).length ?? 0;
  }

  reportDoubling(): void {
    this.#context.judged(this.countSolo());
    report(this.#context, this.findings?.doubled, "stays doubled");
  }

  /** Reports whether the work has resumed: the finding, or else what was judged. */
  reportResumption(endTime: Micros): void {
    const context = this.#context;
    const { routine, isPending = false, stopped, doubled } = this.findings ?? {};
    // A run whose faults had no effect is its own control.
    const work = routine?.work[0] === undefined ? ROUTINE.read(this.#inquiry.log, endTime).work : routine.work;
    context.judged(work.length);
    report(context, stopped, "resumes");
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
    const delays = normal.flatMap(({ delay }) => delay ?? []);
    const time =
      delays.length === 0 ? "after the faults" : `within ${formatRoughly(Math.max(...delays))} of the faults' end`;
    return labels.length === 0 ? [] : [`${listSome(labels)} succeeded again ${time}`];
  }
}
