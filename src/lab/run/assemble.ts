import { outsideNodes } from "../../sim/node/patches/sandbox.ts";
import type { NodeId } from "../../system/ports/node.ts";
import type { Plain } from "../../trace/plain.ts";
import type { RunResult } from "../../trace/result.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import { TraceWriter } from "../../trace/trace-writer.ts";
import { Cluster, type ClusterOptions } from "../../sim/cluster.ts";
import { scheduleFaults, type FaultRun } from "../../sim/faults/schedule.ts";
import { Kernel, type KernelOptions } from "../../sim/kernel/kernel.ts";
import { Rng } from "../../sim/kernel/rng.ts";
import type { NodeSpec } from "../../sim/process/node-world.ts";
import { CheckerSet } from "../checkers/checker-set.ts";
import type { PlainConfig, Scenario } from "../scenario/model.ts";
import { checkerRequest, declaredStateKeys } from "./checks.ts";
import { programConfig } from "../scenario/program-config.ts";
import { Expectations } from "./expectations.ts";
import { ObserveWatch } from "./observed.ts";
import { OutcomeCounter } from "./outcome.ts";
import type { Device } from "../pack/pack.ts";
import { createNodeNames } from "../scenario/check-calls.ts";
import { knownDecoders, packDevices, loadProgram, runsProjectCode } from "../catalog/catalog.ts";
import type { AnyProgram } from "../pack/program.ts";
import { withLoadListener, programOfFile, RunFiles } from "./files-of-run.ts";
import { createStory, type Story } from "./story.ts";
import { clientsOf } from "./workloads.ts";
import { resolveNodes, wantedDevices } from "../scenario/nodes.ts";

export interface AssembleOptions extends Omit<KernelOptions, "trace"> {
  readonly seed: string;
  /** Keep every record. Default false: digest, verdicts and story alone. */
  readonly keepTrace?: boolean;
  /** Of a run with more records none are kept: they would not fit into memory. */
  readonly keptMax?: number;
  /** Freeze messages and refuse what is not plain data. Default true. */
  readonly strict?: boolean;
  /** See records beside the run's own judges. */
  readonly listeners?: readonly TraceListener[];
}

/** Every live part of one run, wired, not yet started. */
export interface AssembledRun {
  readonly kernel: Kernel;
  readonly trace: TraceWriter;
  readonly cluster: Cluster;
  readonly faults: FaultRun;
  readonly checkers: CheckerSet;
  readonly expects: Expectations;
  readonly story: Story;
  readonly outcomes: OutcomeCounter;
  readonly observed: ObserveWatch;
  readonly nodes: RunResult["nodes"];
  readonly files: RunFiles;
}

type Config = Readonly<Record<string, PlainConfig>>;

/** Makes a world of a scenario and a seed. */
export async function assemble(scenario: Scenario, options: AssembleOptions): Promise<AssembledRun> {
  const files = new RunFiles();
  for (const path of scenario.use ?? []) files.addUsed(path);
  const { specs, nodes, devices } = await nodesOf(scenario, files);
  const shims = await shimsFor(specs, options);
  const checkers = new CheckerSet({ ...checkerRequest(scenario, nodes), isKept: options.keepTrace ?? false });
  const expects = new Expectations(scenario.expect, resolveNodes(scenario).memberIds, declaredStateKeys(scenario));
  const story = await createStory(scenario, nodes);
  const outcomes = new OutcomeCounter();
  const observed = new ObserveWatch(scenario);
  const effects = devices.map((device) => device.effect());
  const judges = [...checkers.listeners, ...expects.listeners, ...story.listeners, outcomes, observed];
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
  const kernel = new Kernel({ ...options, trace });
  const { network, disk } = scenario;
  const cluster = new Cluster({
    kernel,
    rng: new Rng(options.seed),
    nodes: specs,
    network: {
      latency: network.latency,
      lossPpm: network.loss,
      duplicatePpm: network.duplicate,
      reorderPpm: network.reorder,
      reorderBy: network.reorderBy,
    },
    disk: {
      opLatency: disk.op,
      syncLatency: disk.sync,
      loseUnsynced: disk.loseUnsynced,
      ...(disk.capacity === undefined ? {} : { capacityBytes: disk.capacity }),
    },
    strict: options.strict ?? true,
    shims,
  });
  for (const effect of effects) effect.connect(cluster);
  cluster.startAll();
  const calls = { decoders: knownDecoders(), names: createNodeNames(scenario) };
  const faults = scheduleFaults({ cluster, faults: scenario.faults, calls });
  return { kernel, trace, cluster, faults, checkers, expects, story, outcomes, observed, nodes, files };
}

/** Node's API for programs that call it. The package's own programs use only their ports, so a run of them loads none of it. */
async function shimsFor(
  specs: readonly NodeSpec[],
  { onNonDeterministicCall }: AssembleOptions,
): Promise<ClusterOptions["shims"]> {
  // A listener for escapes may let the program continue, with the timers of its node.
  if (onNonDeterministicCall === undefined && specs.every(({ program }) => program.ambient === "refuse"))
    return undefined;
  const { ProcessShims } = await import("../../sim/node/api/shims.ts");
  return (env) => new ProcessShims(env, outsideNodes);
}

async function nodesOf(
  scenario: Scenario,
  files: RunFiles,
): Promise<{ specs: NodeSpec[]; nodes: RunResult["nodes"]; devices: readonly Device[] }> {
  const { groups, memberIds } = resolveNodes(scenario);
  const ids = memberIds as readonly NodeId[];
  const devices = packDevices();
  const specs: NodeSpec[] = [];
  const nodes: RunResult["nodes"][number][] = [];
  for (const { spec: group, ids: own } of groups) {
    const program =
      group.run === undefined
        ? withLoadListener(await loadProgram(scenario, group.program), files)
        : await programOfFile(group, files);
    const config = devices.reduce(withDevice, programConfig(group.config));
    const stored = resolved(program, config);
    const clock =
      group.clock === undefined ? undefined : { offsetUs: group.clock.offset ?? 0, ppm: group.clock.ppm ?? 0 };
    const alike = groups.flatMap((one) => (one.spec.program === group.program ? one.ids : [])) as NodeId[];
    for (const id of own as readonly NodeId[]) {
      const peers = alike.filter((other) => other !== id);
      specs.push({ id, role: "node", program, config, peers, ...(clock === undefined ? {} : { clock }) });
      nodes.push({ id, program: group.program, role: "node", config: stored });
    }
  }
  const wanted = wantedDevices(scenario, devices);
  // They are no members: no partition of the members reaches them.
  const machines = wanted.map(async ({ id, program }) => ({ id, program: await program.load(), config: {} }));
  for (const { id, program, config } of [...(await Promise.all(machines)), ...clientsOf(scenario)]) {
    specs.push({ id: id as NodeId, role: "client", program, config, peers: ids });
    nodes.push({ id, program: program.name, role: "client", config });
  }
  return { specs, nodes, devices: wanted };
}

/** The settings as the program takes them: the device's name instead of `true`. */
function withDevice(config: Config, { id }: Device): Config {
  const { [id]: wish, ...rest } = config;
  return wish === true ? { ...rest, [id]: id } : rest;
}

/** The settings with the program's defaults; as written where it says nothing of them, or refuses them when it starts. */
function resolved(program: AnyProgram, config: Config): Plain {
  try {
    return JSON.parse(JSON.stringify(program.resolve?.(config as never) ?? config)) as Plain;
  } catch {
    return config;
  }
}
