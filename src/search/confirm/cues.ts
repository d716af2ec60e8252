// What the replay of a finding shows about its faults: when each one started, after which milestone, and who led at that time.
import type { RunExtension, Steering } from "../../lab/run/extension.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import { LeaderWatch, type LeaderEvidence } from "../../topology/leadership.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";

/** Moments of a start-up that every run has, however long its programs take. They come in this order in most runs. */
export const MILESTONES = {
  start: "the start",
  message: "the first message",
  leader: "the first election",
  operation: "the first successful operation",
} as const;
export type Milestone = keyof typeof MILESTONES;

export interface Leader {
  readonly node: string;
  readonly evidence: LeaderEvidence;
}

export interface Cues {
  readonly milestones: Map<Milestone, Micros>;
  /** The leader at the start of each fault, by the fault's id. */
  readonly leaders: Map<string, Leader>;
  /** The time at which the first client began its load. */
  loadStart: Micros;
}

/** @returns cues that the run with the extension fills in. */
export function noteCues(): { readonly cues: Cues; readonly extension: RunExtension } {
  const cues: Cues = { milestones: new Map(), leaders: new Map(), loadStart: 0 };
  const extension: RunExtension = (scenario) => ({
    connect(run) {
      cues.milestones.clear();
      cues.leaders.clear();
      const watch = watchStartUp(scenario, run, (milestone, time) => cues.milestones.set(milestone, time));
      let hasLoad = false;
      const on = (record: TraceRecord): void => {
        if (record.kind === "state" && record.value === "running" && !hasLoad) {
          hasLoad = true;
          cues.loadStart = record.time;
        }
        if (record.kind !== "fault" || record.phase !== "start") return;
        const evidence = watch.findEvidence(record.time);
        const node = evidence && findLeader(watch, evidence, record.time);
        if (evidence !== undefined && node !== undefined) cues.leaders.set(record.fault, { node, evidence });
      };
      run.cluster.trace.listen({ triggers: ["fault", "state:workload"], on });
    },
  });
  return { cues, extension };
}

/** Reports each milestone once. @returns a watch that follows the run. */
export function watchStartUp(
  scenario: Scenario,
  { cluster }: Steering,
  onMilestone: (milestone: Milestone, time: Micros) => void,
): LeaderWatch {
  const watch = new LeaderWatch(scenario.nodeList.memberIds);
  const reached = new Set<Milestone>();
  const reach = (milestone: Milestone, time: Micros): void => {
    if (reached.has(milestone)) return;
    reached.add(milestone);
    onMilestone(milestone, time);
  };
  const on = (record: TraceRecord): void => {
    const { time, node } = record;
    if (record.kind === "sent") reach("message", time);
    else if (record.kind === "state" && watch.findLeader("role", time) !== undefined) reach("leader", time);
    else if (record.kind === "complete" && record.outcome === "ok")
      if (cluster.board.get(node, "workload")?.value !== "setup") reach("operation", time);
  };
  cluster.trace.listen(watch);
  cluster.trace.listen({ triggers: ["sent", "state:role", "complete"], on });
  reach("start", 0);
  return watch;
}

/** A node that only has the most messages is no leader, unless the others hardly talk to each other. */
export function findLeader(watch: LeaderWatch, evidence: LeaderEvidence, now: Micros): string | undefined {
  const node = watch.findLeader(evidence, now);
  return node === undefined || (evidence === "messages" && !watch.isCentre(node)) ? undefined : node;
}
