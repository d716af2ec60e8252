// A live run is the ordinary run with one more extension, which puts a real process behind each node, and with the real clock.
import { readFileSync } from "node:fs";
import { loadavg, release } from "node:os";
import { createLiveCommand } from "../../hosts/live/command-program.ts";
import { LiveHost, type LiveNode, type LiveProgram } from "../../hosts/live/live-host.ts";
import { createLiveNodeProgram } from "../../hosts/live/node-program.ts";
import { findWorkload } from "../../lab/pack/lookups.ts";
import type { RunExtension } from "../../lab/run/extension.ts";
import { describeProcess, RunFiles, type FileProgramSpec } from "../../lab/run/files-of-run.ts";
import { describeCommands } from "../../lab/run/group-commands.ts";
import { runOnce, type FinishedRun } from "../../lab/run/run-once.ts";
import type { ReliableRunOptions } from "../../lab/run/run-reliably.ts";
import type { LoadedScenario, Scenario } from "../../lab/scenario/model.ts";
import type { NodeSpec } from "../../sim/process/node-world.ts";
import type { LiveFacts, RunResult } from "../../results/result.ts";
import { plural } from "../../text/words.ts";
import type { LiveOptions } from "../run-spec.ts";
import {
  cutsPower,
  hasClientModule,
  keepsFiles,
  listGroupsWithDisks,
  requireLive,
  needsHeldSyncs,
} from "./obstacles.ts";
import { LiveRules, summarizeLags } from "./live-rules.ts";
import { withUnproven } from "../../lab/run/warnings.ts";

/** @throws {ScenarioError} with one problem for each thing that cannot run live. */
export async function runLive(
  loaded: LoadedScenario,
  options: ReliableRunOptions,
  live: LiveOptions,
): Promise<FinishedRun> {
  const { scenario, input } = loaded;
  await requireLive([loaded], live);
  const withDisks = listGroupsWithDisks(scenario, live).flatMap(({ ids }) => ids);
  const { holdsSyncs = withDisks.length > 0 || input.disk !== undefined || needsHeldSyncs(scenario) } = live;
  const host = new LiveHost({ holdsSyncs, hostNames: scenario.nodeList.hostNames });
  const rules = new LiveRules(scenario, host.pacer.stalls);
  const extension: RunExtension = () => ({
    changeMachines: (machines) => ({ ...machines, specs: placeNodes(machines.specs, { scenario, host, withDisks }) }),
    changeRule: (rule) => rules.admit(rule),
    connect: ({ cluster }) => host.connect(cluster),
    review: (findings) => rules.review(findings),
  });
  const { listeners = [], extensions = [] } = options;
  let run: FinishedRun;
  let lostFrames: number;
  try {
    run = await runOnce(loaded, {
      ...options,
      pacer: host.pacer,
      listeners: typeof listeners === "function" ? listeners() : listeners,
      extensions: [...extensions, extension],
    });
  } finally {
    lostFrames = await host.close();
  }
  const facts: LiveFacts = {
    lagMs: summarizeLags(host.pacer.lags),
    lostFrames,
    loadAverage: Math.round((loadavg()[0] ?? 0) * 10) / 10,
    kernel: `Linux ${release()}`,
    heldSyncs: holdsSyncs,
    ...(withDisks.length > 0 && {
      dirtyExpireMs: 10 * Number(readFileSync("/proc/sys/vm/dirty_expire_centisecs", "utf8")),
    }),
    unchecked: rules.unchecked,
  };
  const notes = [...(run.result.notes ?? []), ...listNotes(facts, run.result)];
  const result = { ...run.result, ...(notes.length > 0 && { notes }), digest: "", live: facts };
  const text = `The run could not keep up with the network, and lost ${plural(lostFrames, "frame")} that no fault dropped.`;
  return { ...run, result: lostFrames > 0 ? withUnproven(result, `${text} Lower the rate of its workload.`) : result };
}

/** The ways in which the real machine, and not the scenario, has shaped the run. */
function listNotes({ dirtyExpireMs }: LiveFacts, { faults }: RunResult): string[] {
  const cuts = faults.filter(({ spec, touched }) => touched > 0 && cutsPower(spec as object));
  const notes: string[] = [];
  if (dirtyExpireMs !== undefined && cuts.length > 0)
    notes.push(
      `The real ext4 decided what survived a power loss, so the lost bytes are not recorded. This machine writes unsynced data by itself after ${dirtyExpireMs / 1_000} s.`,
    );
  if (cuts.some(({ spec }) => "loses" in (spec as object)))
    notes.push("The key loses of a crash has no effect in a live run.");
  return notes;
}

interface Placing {
  readonly scenario: Scenario;
  readonly host: LiveHost;
  /** The nodes that get a real file system. */
  readonly withDisks: readonly string[];
}

/** Gives each machine its real process. */
function placeNodes(specs: readonly NodeSpec[], { scenario, host, withDisks }: Placing): NodeSpec[] {
  const { groups, finalIds } = scenario.nodeList;
  const programs = listUserPrograms(scenario);
  const withFiles = groups.flatMap((group) => (keepsFiles(scenario, group) ? group.ids : []));
  return specs.map((spec) => {
    const { id, peers } = spec;
    const { name } = spec.program;
    // The client of a final `exec` never starts.
    if (finalIds.includes(id) && !programs.has(id)) return spec;
    const program = programs.get(id) ?? createLiveNodeProgram({ type: "program", name });
    const disk: LiveNode["disk"] = withDisks.includes(id) ? "ext4" : withFiles.includes(id) ? "memory" : "none";
    return { ...spec, program: host.add({ id, peers, program, disk }, name) };
  });
}

/** The programs of all machines that run a command or a file, by their names. */
function listUserPrograms(scenario: Scenario): Map<string, LiveProgram> {
  const { groups, workloads, finalIds } = scenario.nodeList;
  const programs = new Map<string, LiveProgram>();
  const add = (ids: readonly string[], program: LiveProgram): void => ids.forEach((id) => programs.set(id, program));
  const describe = (spec: Omit<FileProgramSpec, "program">) =>
    describeProcess({ ...spec, program: "" }, new RunFiles());
  const versions = scenario.faults.flatMap((fault) =>
    "run" in fault && typeof fault.run === "string" ? fault.run : [],
  );
  for (const group of groups) {
    const { spec, ids } = group;
    const commands = describeCommands(scenario, group);
    if (commands !== undefined) add(ids, createLiveCommand({ config: spec.config, spec: commands, ids }));
    else if (spec.run !== undefined)
      add(ids, createLiveNodeProgram({ type: "file", process: describe({ ...spec, group: ids }), versions }));
  }
  for (const { spec, ids } of workloads) {
    if (spec.run !== undefined)
      add(ids, createLiveNodeProgram({ type: "file", process: describe({ ...spec, group: ids }) }));
    else if (hasClientModule(spec)) {
      const process = describe({ ...spec, run: spec.client, group: ids });
      add(ids, createLiveNodeProgram({ type: "client", process, driver: findWorkload(scenario, spec.kind).program }));
    }
  }
  for (const [i, spec] of scenario.finally.entries()) {
    const group = finalIds.slice(i, i + 1);
    if (spec.run !== undefined)
      add(group, createLiveNodeProgram({ type: "file", process: describe({ ...spec, group }) }));
  }
  return programs;
}
