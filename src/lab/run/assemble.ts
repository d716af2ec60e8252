import type { RunResult } from "../../results/result.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import { outsideNodes } from "../../sim/node/patches/sandbox.ts";
import { TraceWriter } from "../../trace/trace-writer.ts";
import type { SimWorld } from "../../sim/world.ts";
import { scheduleFaults, type FaultRun } from "../../sim/faults/schedule.ts";
import { awaitsSign } from "../../sim/faults/trigger.ts";
import type { CallOptions } from "../../sim/faults/triggers.ts";
import { Kernel, type KernelOptions } from "../../sim/kernel/kernel.ts";
import { toKernelLimits } from "../scenario/limits-schema.ts";
import type { Checker } from "../checkers/checker.ts";
import { CheckerSet } from "../checkers/checker-set.ts";
import type { Scenario, FaultInput } from "../scenario/model.ts";
import { checkerRequest, declaredStateKeys, faultFacts } from "./checks.ts";
import { createCluster, shimsFor } from "./create-cluster.ts";
import { restoreStores, withoutSetUp, type Snapshot } from "./snapshot/snapshot.ts";
import { Expectations } from "./expectations.ts";
import { listErrorFrames } from "./program-errors.ts";
import { OutcomeCounter } from "./outcome.ts";
import { runsSharedCode, sharesRecordsWithProject } from "../pack/lookups.ts";
import { RunFiles } from "./files-of-run.ts";
import { createStory, type Story } from "./story.ts";
import { loadMachines, type Machines } from "./machines.ts";
import { hasTail } from "../scenario/timeline.ts";
import { Stack } from "../stack/stack.ts";
import { createNodeNames } from "../scenario/check-calls.ts";
import { createBuiltInHooks } from "./built-in-extensions.ts";
import type { CodeObserver, RunExtension, RunHooks, Steering } from "./extension.ts";
import type { Metrics } from "../../results/metrics.ts";
import { joinMetrics, toMetrics } from "../checkers/meter.ts";
import type { RunFacts } from "../checkers/facts.ts";

export interface AssembleOptions extends Omit<KernelOptions, "trace"> {
  readonly seed: string;
  /** @internal The scenario as it was written, for its secrets. */
  readonly input?: unknown;
  /** Keep every record. Default false: digest, verdicts and story alone. */
  readonly keepTrace?: boolean;
  /** @internal With `keepTrace`: the verdicts are those of a run without records, and lack the details for readers. */
  readonly isBrief?: boolean;
  /** Of a run with more records none are kept: they would not fit into memory. */
  readonly keptMax?: number;
  /** Freeze messages and refuse what is not plain data. Default true. */
  readonly strict?: boolean;
  /** See records beside the run's own judges. */
  readonly listeners?: readonly TraceListener[];
  /** @internal The stores from which the run starts. */
  readonly snapshot?: Snapshot | undefined;
  /** @internal Features that take part in the run, beside the built-in ones. */
  readonly extensions?: readonly RunExtension[];
}

/** Every live part of one run, wired, not yet started. */
export interface AssembledRun {
  readonly kernel: Kernel;
  readonly trace: TraceWriter;
  readonly cluster: SimWorld;
  readonly stack: Stack;
  readonly faults: FaultRun;
  /** The faults that extensions have added so far. */
  readonly addedFaults: Scenario["faults"];
  /** What the rules know of the run before it starts. */
  readonly facts: RunFacts;
  readonly checkers: CheckerSet;
  readonly expects: Expectations;
  /** The metrics that packs and rules add. Those of rules are whole only after the verdicts. */
  readonly readAddedMetrics: (now: Micros) => Metrics;
  readonly story: Story;
  readonly outcomes: OutcomeCounter;
  readonly nodes: RunResult["nodes"];
  readonly files: RunFiles;
  /** The nodes that are analysed as services. */
  readonly services: readonly string[];
  readonly listenTimes: ReadonlyMap<string, readonly Micros[]>;
  readonly hooks: readonly RunHooks[];
  readonly code: CodeObserver | undefined;
  readonly steering: Steering;
  /** Present if the run may go on after its verdicts. From then on, only the views and the world receive its records. */
  readonly stopJudging: (() => void) | undefined;
  /** False if its programs hold much outside the simulation, such as a booted server that the next run would reuse. */
  readonly allowsOverlap: boolean;
}

/** Makes a world of a scenario and a seed. */
export async function assemble(
  scenario: Scenario,
  options: AssembleOptions,
  analysis = scenario.catalog.analysis.extension(scenario),
): Promise<AssembledRun> {
  const { catalog, nodeList } = scenario;
  const { seed, snapshot, strict = true, keepTrace = false } = options;
  const files = new RunFiles();
  let machines = await loadStartingMachines(scenario, files, options);
  const extending: RunHooks[] = [];
  for (const extend of options.extensions ?? []) extending.push(await extend(scenario));
  const own: RunHooks[] = [...createBuiltInHooks(scenario), analysis];
  if (hasTail(scenario)) own.push((await import("./load-tail.ts")).endLoadAfterFaults(scenario));
  // It needs the models of all histories.
  const writes =
    scenario.script !== undefined || scenario.faults.some(awaitsSign) ? await import("./served-writes.ts") : undefined;
  const hooks = [...own, ...extending];
  for (const hook of hooks) machines = hook.changeMachines?.(machines) ?? machines;
  const { specs, nodes, devices } = machines;

  const facts = scenario.faults.map((fault) => faultFacts(fault, catalog));
  const mayAddFaults = hooks.some(({ addsFaults }) => addsFaults === true);
  const request = await checkerRequest(scenario, machines, { faults: facts, mayAddFaults });
  const changeRule = (rule: Checker): Checker =>
    hooks.reduce((changed, hook) => hook.changeRule?.(changed) ?? changed, rule);
  const listenTimes = new Map<string, Micros[]>();
  // Both ask the host, and a rule gets its records during the step of any node.
  const findErrorFrames = (record: number): string[] | undefined =>
    outsideNodes(() => listErrorFrames(cluster.errors, record));
  const mask = files.createMask(options.input);
  const packMeters = catalog.packs.flatMap(({ name, meters = [] }) =>
    meters.filter(({ applies }) => applies?.(request.run) ?? true).map((own) => ({ ...own, pack: name })),
  );
  const known = { ...request.run, mask: (text: string): string => outsideNodes(() => mask(text)) };
  const checkers = new CheckerSet({
    ...request,
    run: { ...known, listenTimes, findErrorFrames, isLive: options.pacer !== undefined },
    catalogue: request.catalogue.map(changeRule),
    always: (request.always ?? []).map(changeRule),
    isKept: keepTrace && options.isBrief !== true,
    views: [
      ...hooks.flatMap(({ views = [] }) => views),
      ...analysis.listViews(request.run),
      ...packMeters.map(({ view }) => view),
    ],
  });
  const readAddedMetrics = (now: Micros): Metrics =>
    joinMetrics([
      ...packMeters.map(({ view, metrics, pack }) => toMetrics(checkers.read(view).read(now), metrics, pack)),
      ...checkers.rules.map(({ metrics }) => metrics),
    ]);
  const expects = new Expectations(scenario.expect, nodeList, declaredStateKeys(scenario));
  const story = await createStory(scenario, nodes, nodeList.finalIds);
  const outcomes = new OutcomeCounter();
  const judges = [checkers, expects, story, ...hooks].flatMap(({ listeners = [] }) => listeners).concat(outcomes);
  const effects = devices.flatMap((device) => device.effect?.() ?? []);
  const codeHook = hooks.find((hook) => "watchCode" in hook);
  // A user's program may change an object after recording it. A user's rule may read live objects, and so does a watcher of code.
  const isBatched = !sharesRecordsWithProject(scenario) && codeHook === undefined;
  const trace = new TraceWriter({
    keep: keepTrace,
    keptMax: options.keptMax,
    listeners: [...(isBatched ? [] : judges), ...effects, ...(options.listeners ?? [])],
    batched: isBatched ? judges : undefined,
  });
  checkers.onDone = () => {
    trace.reroute();
  };

  const code = codeHook?.watchCode?.({ trace, checkers });
  const ofVariables = hooks.flatMap(({ variableWatcher }) => variableWatcher ?? []);
  const shims = await shimsFor(specs, options, { ofCode: code?.watcher, ofVariables });
  const kernel = new Kernel({ ...toKernelLimits(scenario.limits), ...options, trace });
  const cluster = createCluster(scenario, { kernel, specs, seed, strict, shims, epochMs: snapshot?.epochMs });
  if (snapshot !== undefined) restoreStores(cluster, machines, snapshot);
  for (const effect of effects) effect.connect(cluster);

  const calls: CallOptions = {
    decoders: catalog.decoders,
    names: createNodeNames(scenario),
    onFaultStep: code?.onFaultStep,
    watchWrites: (listener) => writes?.watchServedWrites(scenario, trace, listener),
  };
  const hidesEnds = scenario.script !== undefined;
  const schedule = (): FaultRun =>
    scheduleFaults({ cluster, faults: scenario.faults, kinds: catalog.faultKinds, calls, hidesEnds });
  const stack = new Stack({
    scenario,
    plan: machines,
    cluster,
    tellsReadiness: mayAddFaults,
    scheduleFaults: schedule,
  });
  noteListenTimes(cluster, listenTimes);
  cluster.asideListeners.push((_, aside) => {
    if (aside.type === "real-read") files.addRead(aside.file);
    else files.secrets.note(aside);
  });
  const { faults } = stack;
  const addedFaults: Scenario["faults"] = [];
  const writtenFaults: FaultInput[] = [];
  const addFault: Steering["addFault"] = (spec, written) => {
    if (written !== undefined) writtenFaults.push(written);
    addedFaults.push(spec);
    facts.push(faultFacts(spec, catalog));
    return faults.add(spec);
  };
  const listViolated = (only?: string): string[] => {
    trace.catchUp();
    return checkers.listViolated(kernel.now, only);
  };
  const isRuleWaiting = (since: Micros): boolean => {
    trace.catchUp();
    return checkers.isWaiting(since, kernel.now);
  };
  const readView: Steering["readView"] = (view) => {
    trace.catchUp();
    return checkers.read(view);
  };
  const steering = {
    files,
    cluster,
    faults,
    addFault,
    writtenFaults,
    listViolated,
    isRuleWaiting,
    readView,
    isFounded: () => stack.isFounded,
    readiness: stack.readiness,
    script: stack.script,
  };
  for (const hook of own) hook.connect?.(steering);
  const watchers = trace.listAddedBy(() => {
    for (const hook of extending) hook.connect?.(steering);
  });
  // The module of a client is a file like any program, and a rule of the project gets no record after the verdicts.
  const mayGoOn = !runsSharedCode(scenario) && options.pacer === undefined;
  const stopJudging = (): void => {
    code?.stop();
    trace.stopKeeping();
    const others = judges.filter((judge) => !checkers.listeners.includes(judge));
    trace.unlisten([...checkers.rules, ...others, ...watchers, ...(options.listeners ?? [])]);
  };
  return {
    kernel,
    trace,
    cluster,
    stack,
    faults,
    addedFaults,
    services: request.run.stack?.services ?? [],
    listenTimes,
    facts: known,
    checkers,
    expects,
    readAddedMetrics,
    story,
    outcomes,
    nodes,
    files,
    hooks,
    code,
    steering,
    stopJudging: mayGoOn ? stopJudging : undefined,
    allowsOverlap: specs.every(({ program }) => program.allowsOverlap ?? program.onRunEnd === undefined),
  };
}

function noteListenTimes(cluster: SimWorld, times: Map<string, Micros[]>): void {
  const { onListen } = cluster;
  cluster.onListen = (id, port) => {
    times.getOrInsertComputed(id, () => []).push(cluster.kernel.now);
    onListen?.(id, port);
  };
}

/** Loads the programs that the run starts, and adds their files to `files`. A snapshot stands in for the set-up nodes. */
async function loadStartingMachines(
  scenario: Scenario,
  files: RunFiles,
  { snapshot, pacer }: AssembleOptions,
): Promise<Machines> {
  for (const path of scenario.use ?? []) files.addUsed(path);
  for (const [path, hash] of snapshot?.files ?? []) files.add(path, hash);
  const machines = await loadMachines(scenario, files, { isLive: pacer !== undefined });
  return snapshot === undefined ? machines : withoutSetUp(machines, snapshot);
}
