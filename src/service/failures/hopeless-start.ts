// Ends a run whose program cannot start. With `restart`, a wrong path in a config file would boot a framework again and again, and each
// boot can cost seconds of CPU time. The run has failed by then, so its end changes no verdict.
import { OUTPUT } from "../../lab/checkers/stack/views.ts";
import { addNotes, type RunFindings, type RunHooks, type Steering } from "../../lab/run/extension.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { STABLE } from "../../lab/stack/supervisor.ts";
import { CRASH_RULES } from "../../results/findings.ts";
import { isCleanExit, isOwnEnd, isProcessRecord, isStart } from "../../trace/process-ends.ts";
import type { Micros, StateRecord } from "../../trace/record.ts";
import { startUpView } from "./start-up.ts";

/** The parts of a log line that differ between two boots: times of day, and long numbers such as process ids. */
const VARYING = /\d\d:\d\d:\d\d(?:[.,]\d+)?|\d{4,}/g;

interface Attempts {
  startedAt: Micros;
  /** How its previous process ended, if that was a failed start. */
  lastWords?: string | undefined;
}

/** @returns no hooks for a scenario that restarts nothing, or whose script decides when the run ends. */
export function stopHopelessStart(scenario: Scenario): RunHooks {
  // A node with a limit of its own stops at that limit.
  const supervised = scenario.nodeList.members.filter(
    ({ group }) => (group.restart ?? "no") !== "no" && group.maxRestarts === undefined,
  );
  if (supervised.length === 0 || scenario.script !== undefined) return {};
  const watch = new StartWatch(supervised.map(({ id }) => id));
  return {
    views: [OUTPUT, startUpView],
    connect: (steering) => watch.connect(steering),
    review: (findings) => watch.review(findings),
  };
}

class StartWatch {
  /** The nodes that have never been ready. */
  readonly #starting: Map<string, Attempts>;
  #hopeless: string | undefined;

  constructor(ids: readonly string[]) {
    this.#starting = new Map(ids.map((id) => [id, { startedAt: 0 }]));
  }

  connect(steering: Steering): void {
    const { cluster, readiness } = steering;
    const { onListen } = cluster;
    cluster.onListen = (id, port) => {
      // The start order knows the readiness only of the nodes that others wait for.
      if (!cluster.node(id).isAwaited) this.#starting.delete(id);
      onListen?.(id, port);
    };
    cluster.trace.listen({
      triggers: ["state:process", "fault"],
      on: (record) => {
        // After a fault, a failed start may be its effect, and what follows is part of the test.
        if (record.kind === "fault") this.#starting.clear();
        if (readiness.times.has(record.node)) this.#starting.delete(record.node);
        const attempts = this.#starting.get(record.node);
        if (attempts === undefined || !isProcessRecord(record)) return;
        if (isStart(record)) attempts.startedAt = record.time;
        if (record.value !== "down") return;
        const isFailedStart = isOwnEnd(record) && !isCleanExit(record) && record.time - attempts.startedAt < STABLE;
        // The rules may not have read this record yet.
        if (isFailedStart) cluster.at(record.time, () => this.#judge(record, attempts, steering));
        else this.#starting.delete(record.node);
      },
    });
  }

  review(findings: RunFindings): RunFindings {
    if (this.#hopeless === undefined) return findings;
    const verdicts = findings.verdicts.map((verdict) => {
      const { checker, violation } = verdict;
      if (violation === undefined || !CRASH_RULES.includes(checker)) return verdict;
      return { ...verdict, violation: { ...violation, facts: { ...violation.facts, isHopelessStart: true } } };
    });
    const note = `The run ended early, because ${this.#hopeless} failed to start twice in the same way, without a fault.`;
    return addNotes({ ...findings, verdicts }, [note]);
  }

  #judge({ node, fields }: StateRecord, attempts: Attempts, { cluster, readView, listViolated }: Steering): void {
    const previous = attempts.lastWords;
    const waitsForServer = readView(startUpView).findAwaited(node) !== undefined;
    const words = JSON.stringify([fields["code"], fields["error"], readView(OUTPUT).findLast(node)]);
    attempts.lastWords = waitsForServer ? undefined : words.replace(VARYING, "");
    if (previous === undefined || previous !== attempts.lastWords) return;
    // With `allowErrors`, a later start may still let the run pass.
    if (!CRASH_RULES.some((rule) => listViolated(rule).length > 0)) return;
    this.#hopeless = node;
    cluster.kernel.stop();
  }
}
