import type { RunResult } from "../../trace/result.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { TraceWriter } from "../../trace/trace-writer.ts";
import type { Cluster } from "../../sim/cluster.ts";
import { scheduleFaults, type FaultRun } from "../../sim/faults/schedule.ts";
import { Kernel, type KernelOptions } from "../../sim/kernel/kernel.ts";
import { toKernelLimits } from "../scenario/limits-schema.ts";
import { CheckerSet } from "../checkers/checker-set.ts";
import type { Scenario, Catalog } from "../scenario/model.ts";
import { SeparateClusters } from "./clusters.ts";
import { checkerRequest, declaredStateKeys, faultFacts } from "./checks.ts";
import { createCluster, shimsFor } from "./create-cluster.ts";
import { restoreStores, withoutSetUp, type Snapshot } from "./snapshot/snapshot.ts";
import { Expectations } from "./expectations.ts";
import { Notes } from "./notes.ts";
import { SimulatorLimits } from "./simulator-limits.ts";
import { PrintedLines } from "./printed-lines.ts";
import { ObserveWatch } from "./observed.ts";
import { OutcomeCounter } from "./outcome.ts";
import { runsProjectCode } from "../catalog/lookups.ts";
import type { OriginLog } from "./origins/origin-log.ts";
import { RunFiles } from "./files-of-run.ts";
import { createStory, type Story } from "./story.ts";
import { resolveNodes } from "../scenario/nodes.ts";
import { loadMachines } from "./machines.ts";
import { Stack } from "../stack/stack.ts";
import { createNodeNames } from "../scenario/check-calls.ts";
import { callsView } from "../checkers/calls/calls-view.ts";
import type { Script } from "../serial/stage.ts";
import { hasComparedStep } from "../scenario/check-list-rules.ts";

export interface AssembleOptions extends Omit<KernelOptions, "trace"> {
  readonly seed: string;
  /** Keep every record. Default false: digest, verdicts and story alone. */
  readonly keepTrace?: boolean;
  /** With `keepTrace`: notes the request and the line of code behind each step in `trace.origins`. The digest stays the same. */
  readonly notesOrigins?: boolean;
  /** Of a run with more records none are kept: they would not fit into memory. */
  readonly keptMax?: number;
  /** Freeze messages and refuse what is not plain data. Default true. */
  readonly strict?: boolean;
  /** See records beside the run's own judges. */
  readonly listeners?: readonly TraceListener[];
  /** @internal The stores from which the run starts. */
  readonly snapshot?: Snapshot | undefined;
  /** @internal Replaces the round of the workload that has a list of requests. */
  readonly script?: Script | undefined;
  /** @internal Called before the first event, by a search that adds faults during the run. */
  readonly steer?: (steering: Steering) => void;
}

/** Access of a search to its run. */
export interface Steering {
  readonly cluster: Cluster;
  readonly faults: Pick<FaultRun, "observe">;
  /** {@link FaultRun.add}, and the rules learn of the fault. */
  readonly addFault: FaultRun["add"];
}

/** Every live part of one run, wired, not yet started. */
export interface AssembledRun {
  readonly kernel: Kernel;
  readonly trace: TraceWriter;
  readonly cluster: Cluster;
  readonly stack: Stack;
  readonly faults: FaultRun;
  readonly checkers: CheckerSet;
  readonly expects: Expectations;
  readonly story: Story;
  readonly outcomes: OutcomeCounter;
  readonly observed: ObserveWatch;
  readonly printed: PrintedLines;
  readonly notes: Notes;
  readonly separate: SeparateClusters;
  readonly limits: SimulatorLimits;
  readonly nodes: RunResult["nodes"];
  readonly files: RunFiles;
  readonly origins: OriginLog | undefined;
}

/** Makes a world of a scenario and a seed. */
export async function assemble(scenario: Scenario, options: AssembleOptions): Promise<AssembledRun> {
  const { catalog } = scenario;
  const files = new RunFiles();
  for (const path of scenario.use ?? []) files.addUsed(path);
  const { snapshot } = options;
  for (const [path, hash] of snapshot?.files ?? []) files.add(path, hash);
  const written = await loadMachines(scenario, files);
  const started = snapshot === undefined ? written : withoutSetUp(written, snapshot);
  const { machines, stage } =
    options.script === undefined && !hasComparedStep(scenario)
      ? { machines: started, stage: undefined }
      : await (await import("./compared/take-over.ts")).takeOver(scenario, started, options.script);
  const mayAddFaults = options.steer !== undefined || (stage !== undefined && options.script?.endsRun !== true);
  const { specs, nodes, devices } = machines;
  const list = resolveNodes(scenario);
  const facts = scenario.faults.map((fault) => faultFacts(fault, catalog));
  const request = checkerRequest(scenario, machines, { faults: facts, mayAddFaults });
  const checkers = new CheckerSet({
    ...request,
    isKept: options.keepTrace ?? false,
    views: options.notesOrigins === true ? [callsView] : [],
  });
  const expects = new Expectations(scenario.expect, list, declaredStateKeys(scenario));
  const story = await createStory(scenario, nodes, list.finalIds);
  const outcomes = new OutcomeCounter();
  const observed = new ObserveWatch(scenario);
  const printed = new PrintedLines(observed.triggers);
  const notes = new Notes([...list.hostNames.keys(), ...list.memberIds], catalog.packs);
  const limits = new SimulatorLimits();
  const effects = devices.map((device) => device.effect());
  const separate = new SeparateClusters(scenario);
  const judges = [
    ...checkers.listeners,
    ...expects.listeners,
    ...story.listeners,
    outcomes,
    observed,
    printed,
    notes,
    separate,
    limits,
  ];
  // A user's program may change an object after recording it, and a user's rule may read live objects.
  const isBatched = !runsProjectCode(scenario);
  const trace = new TraceWriter({
    keep: options.keepTrace ?? false,
    keptMax: options.keptMax,
    listeners: [...(isBatched ? [] : judges), ...effects, ...(options.listeners ?? [])],
    batched: isBatched ? judges : undefined,
  });
  checkers.onDone = () => {
    trace.reroute();
  };
  const origins = options.notesOrigins === true ? await createOriginLog(trace, catalog, checkers) : undefined;
  const shims = await shimsFor(specs, options, origins);
  const kernel = new Kernel({ ...toKernelLimits(scenario.limits), ...options, trace });
  const { seed, strict = true } = options;
  const cluster = createCluster(scenario, { kernel, specs, seed, strict, shims, epochMs: snapshot?.epochMs });
  if (snapshot !== undefined) restoreStores(cluster, machines, snapshot);
  for (const effect of effects) effect.connect(cluster);
  const calls = { decoders: catalog.decoders, names: createNodeNames(scenario), onFaultStep: origins?.onFaultStep };
  const schedule = (): FaultRun =>
    scheduleFaults({ cluster, faults: scenario.faults, kinds: catalog.faultKinds, calls });
  const stack = new Stack({ scenario, plan: machines, cluster, scheduleFaults: schedule });
  const { faults } = stack;
  const addFault: FaultRun["add"] = (spec) => {
    facts.push(faultFacts(spec, catalog));
    return faults.add(spec);
  };
  options.steer?.({ cluster, faults, addFault });
  stage?.connect({ cluster, faults, addFault });
  return {
    kernel,
    trace,
    cluster,
    stack,
    faults,
    checkers,
    expects,
    story,
    outcomes,
    observed,
    printed,
    notes,
    separate,
    limits,
    nodes,
    files,
    origins,
  };
}

async function createOriginLog(
  trace: TraceWriter,
  { packs, decoders }: Catalog,
  checkers: CheckerSet,
): Promise<OriginLog> {
  const { OriginLog } = await import("./origins/origin-log.ts");
  const drivers = await Promise.all(packs.flatMap(({ drivers }) => drivers?.() ?? []));
  return new OriginLog(trace, { tracker: checkers.read(callsView), decoders, drivers: drivers.flat() });
}
