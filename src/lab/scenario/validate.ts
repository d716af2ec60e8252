import { ASSERTIONS_HOLD } from "../../results/properties.ts";
import type { z } from "zod";
import { util } from "zod/v4/core";
import type { Observe } from "../../sim/node/loader/observe.ts";
import { formatDuration } from "../../text/units.ts";
import { checkEntries, checkSkipped, withBoundsInText, withUnknownChecks, type BoundKind } from "./check-entries.ts";
import { checkProgramConfig } from "./check-program-config.ts";
import { checkStates, isDoubt, type KnownStates } from "./check-states.ts";
import { runSameProgram } from "../../topology/clusters.ts";
import { resolveDefaultServers, type ListServers } from "./default-servers.ts";
import { explainIssues } from "./explain.ts";
import {
  findScenarioSchema,
  type Catalog,
  type LoadedScenario,
  type Scenario,
  type ScenarioInput,
  type PackKeyNames,
  type PackKeys,
} from "./model.ts";
import { observedStates } from "./observe-schema.ts";
import { stateSources } from "./state-sources.ts";
import { valueAt, type Path, type Problem } from "./problems.ts";
import { checkReferences, checkWorkloadTargets } from "./references.ts";
import { checkSites } from "./sites.ts";
import { checkUpgrades } from "./upgrades.ts";
import { checkRefusals, type RefusedFaults } from "./check-refusals.ts";
import { missingFile, missingPaths, type PathSetting } from "./run-files.ts";
import { checkName, unknownName } from "./unknown-name.ts";
import { checkVariations } from "./variation.ts";
import { listCarried } from "./carried-code.ts";
import type { Definition, ProjectCode } from "./definitions.ts";
import { checkClusters } from "./check-clusters.ts";
import { resolveNodes, type NodeGroup, wantedDevices } from "./nodes.ts";
import { checkFields, checkStack, type KnownFields } from "./check-stack.ts";
import { PROBE_NODE, SCRIPT_NODE } from "../../trace/script-records.ts";
import { timeLimit } from "./timeline.ts";
import { DURATION_TEXT } from "../../sim/faults/units.ts";
import { type BuiltInClient, checkClientModules, type ClientFacts, withClientDefaults } from "./client-modules.ts";
import { checkOperator, listOperatorWarnings } from "./check-operator.ts";
import { checkListRules } from "./check-list-rules.ts";
import { checkMargins, checkOwnIncidents } from "./suite-schema.ts";
import { listMetricUnits, type MetricDefinition, type MetricDefinitions } from "../../results/metrics.ts";
import { checkMatrix } from "./matrix.ts";
import { inferCommandServices, withServices } from "./services.ts";

/**
 * Maximum nodes and clients of one run. The state for all pairs of 2,000 nodes takes about 4 GB, the default
 * heap of Node.js.
 */
const MACHINES_MAX = 2_000;

const NO_END: Problem = {
  code: "SCENARIO_MISSING_KEY",
  path: [],
  message: 'the scenario is missing the required key "duration".',
  expected: `${DURATION_TEXT}; it is optional only with finally, or if each workload is a script, sends requests to a URL, or has until`,
};

/** Code that scenarios name: what their check needs to know of it. */
export interface KnownCode extends KnownFields {
  /** Schema of the settings it is given, times in ms; without it any will do. */
  readonly config?: z.ZodType;
  /** States that it records; without them any may be. */
  readonly states?: KnownStates;
  /** It may record others beside them. */
  readonly isOpen?: boolean;
  /** Of a program: its settings reach it as written. */
  readonly isRaw?: boolean;
  /** Of a program: faults that cannot act on it. */
  readonly refuses?: RefusedFaults;
  /** Of a program: its setting that names files. */
  readonly paths?: PathSetting;
  /** Of a program: the servers that it calls by default. */
  readonly listServers?: ListServers;
  /** Of a workload: the host in its `target`. */
  readonly hostOf?: (target: string) => string | undefined;
  /** Of a workload: its clients begin nothing before their last operation is answered. */
  readonly waits?: boolean;
  /** Of a workload: its round is a list of requests. */
  readonly hasList?: boolean;
  /** Of a workload: the module that its entries name under `client`. */
  readonly client?: ClientFacts;
  /** Of a workload: its own client for the nodes with a protocol. */
  readonly builtInClient?: BuiltInClient;
}

/**
 * Facts about registered code. `config` counts as a schema only if it can parse; code from before schemas may use the
 * name for anything.
 */
export function knownCode(code: object): KnownCode {
  const { config, observe, waits, loadList } = code as {
    readonly loadList?: unknown;
    readonly waits?: unknown;
    readonly config?: Partial<z.ZodType> | null;
    readonly observe?: Observe;
  };
  const { fields, hostOf, hostsIn, client, builtInClient } = code as KnownCode;
  return {
    ...(typeof fields?.shape === "object" ? { fields } : {}),
    ...(typeof hostsIn === "function" ? { hostsIn } : {}),
    ...(typeof hostOf === "function" ? { hostOf } : {}),
    ...(typeof config?.safeParse === "function" ? { config: config as z.ZodType } : {}),
    ...(observe === undefined ? {} : { states: observedStates(observe), isOpen: true }),
    ...(typeof client?.exports === "string" ? { client } : {}),
    ...(typeof builtInClient?.protocol === "string" ? { builtInClient } : {}),
    ...(waits === true ? { waits } : {}),
    ...(typeof loadList === "function" ? { hasList: true } : {}),
  };
}

/** Names a scenario may use, beside those it brings. */
export interface KnownNames {
  readonly programs: ReadonlyMap<string, KnownCode>;
  readonly workloads: ReadonlyMap<string, KnownCode>;
  /** Checkers, each with the bound that `checks` may set. */
  readonly checks: ReadonlyMap<string, BoundKind>;
  /** The metrics that packs and rules add. */
  readonly metrics?: ReadonlyMap<string, MetricDefinition>;
  /** Kinds of entries of `finally`, by their key. */
  readonly finals?: ReadonlyMap<string, KnownFields>;
  /** Machines that a node can ask for by a setting. */
  readonly devices?: readonly {
    readonly id: string;
    readonly protocol?: string;
    readonly program: KnownCode & { readonly name: string };
  }[];
  /** The values of a group's key `protocol`. */
  readonly protocols?: readonly string[];
}

declare module "./model.ts" {
  interface Catalog {
    readonly names: KnownNames;
  }
}

/** Adds a project's code to the known names; it hides built-in code of its name. */
export function withCode(known: KnownNames, code: ProjectCode): KnownNames {
  const add = <Facts>(
    to: ReadonlyMap<string, Facts>,
    from: ReadonlyMap<string, object>,
    facts: (one: object) => Facts,
  ) => new Map([...to, ...[...from].map(([name, one]) => [name, facts(one)] as const)]);
  return {
    ...known,
    programs: add(known.programs, code.program, knownCode),
    workloads: add(known.workloads, code.workload, knownCode),
    // A project's rule may ask for a bound without having declared it.
    checks: add(known.checks, code.checker, (one) => boundKind(one) ?? "any"),
    metrics: new Map([
      ...(known.metrics ?? []),
      ...[...code.checker.values()].flatMap((rule: { metrics?: MetricDefinitions }) =>
        Object.entries(rule.metrics ?? {}),
      ),
    ]),
  };
}

function withDefinitions(catalog: Catalog, definitions: readonly Definition[]): Catalog {
  if (definitions.length === 0) return catalog;
  const code = { ...catalog.code };
  for (const { kind, name, code: one } of definitions) code[kind] = new Map([...code[kind], [name, one]]);
  return { ...catalog, code, names: withCode(catalog.names, code) };
}

/** The keys that the known workloads and kinds of `finally` define, each optional. */
export function packKeys({ workloads, finals = new Map() }: KnownNames): PackKeys {
  const merge = (all: ReadonlyMap<string, KnownFields>): z.ZodRawShape => {
    const shape: Record<string, z.ZodType> = {};
    const merged = new Map<string, z.ZodType>();
    for (const { fields } of all.values())
      for (const [key, schema] of Object.entries<z.ZodType>(fields?.shape ?? {})) {
        // Kinds of one pack may share a key.
        if (merged.get(key) === schema) continue;
        merged.set(key, schema);
        const other = shape[key];
        const both = [other?.description, schema.description].join(" ").trim();
        shape[key] = other === undefined ? schema.optional() : other.or(schema).optional().describe(both);
      }
    return shape;
  };
  return { workload: merge(workloads), finally: merge(finals) };
}

/** Only the names of {@link packKeys}, whose schemas each validation would otherwise create anew. */
function listPackKeys({ workloads, finals = new Map() }: KnownNames): PackKeyNames {
  const list = (all: ReadonlyMap<string, KnownFields>): string[] => [
    ...new Set(all.values().flatMap(({ fields }) => Object.keys(fields?.shape ?? {}))),
  ];
  return { workload: list(workloads), finally: list(finals) };
}

/** The bound that a rule declares. */
export function boundKind({ takesBound }: { readonly takesBound?: boolean | "count" }): BoundKind | undefined {
  if (takesBound === undefined) return undefined;
  if (takesBound === "count") return "count";
  return takesBound ? "duration" : "none";
}

export type Checked =
  | { readonly loaded: LoadedScenario; readonly problems: readonly [] }
  | { readonly loaded: undefined; readonly problems: readonly Problem[] };

/**
 * Checks a scenario as written: its shape, then every name in it, then whether its parts contradict each other.
 *
 * @param from  `file`: people wrote it, and each time has its unit. `code` (default): a bound may be a number of µs.
 */
export function checkScenario(raw: unknown, given: Catalog, from: "file" | "code" = "code"): Checked {
  const catalog = withDefinitions(given, listCarried(raw));
  const known = catalog.names;
  const named = withFaultIds(raw);
  const input = from === "file" ? named : withBoundsInText(named, (name) => known.checks.get(name));
  const schema = findScenarioSchema(catalog.faultKinds, listPackKeys(known));
  // zod reads `navigator` once, in some later parse. Within an event of a node, that would count as a call of the node.
  Reflect.get(util.allowsEval, "value");
  // Compiling a parser for each object costs more than one parse saves.
  const parsed = schema.safeParse(input, { jitless: true });
  if (!parsed.success) {
    const found = explainIssues(parsed.error.issues, { input: raw, schema });
    return { loaded: undefined, problems: withUnknownChecks(found, known.checks) };
  }
  const protocolProblems = checkProtocols(parsed.data.nodes, known);
  const clientProblems =
    protocolProblems.length > 0 ? protocolProblems : checkClientModules(parsed.data, known.workloads);
  if (clientProblems.length > 0) return { loaded: undefined, problems: clientProblems };
  const data = withClientDefaults(parsed.data, input as ScenarioInput, known.workloads);
  const { duration, workload, finally: finals } = data;
  const endsItself = ({ run, until, kind }: (typeof workload)[number]): boolean =>
    (run ?? until) !== undefined || known.workloads.get(kind)?.hostOf !== undefined || !known.workloads.has(kind);
  const hasEnd =
    (duration ?? data.script) !== undefined || finals.length > 0 || (workload.length > 0 && workload.every(endsItself));
  if (!hasEnd) return { loaded: undefined, problems: [NO_END] };
  const isOpenEnded = duration === undefined;
  const tooLarge = checkSize(data);
  if (tooLarge !== undefined) return { loaded: undefined, problems: [tooLarge] };
  const services = inferCommandServices(data, catalog.checkers);
  const { nodes, warnings: missingServers } = resolveDefaultServers(withServices(data, services), known.programs);
  const nodeList = resolveNodes({ ...data, nodes });
  const scenario = { ...data, nodes, duration: duration ?? timeLimit(data), isOpenEnded, catalog, nodeList };
  const states = checkStates(scenario, stateSources(scenario));
  const devices = wantedDevices(scenario, known.devices ?? []).map(({ id }) => id);
  if (data.script !== undefined) devices.push(SCRIPT_NODE);
  if (data.nodes.some(({ ready = {} }) => "request" in ready)) devices.push(PROBE_NODE);
  const problems = [
    ...checkNames(scenario, input as ScenarioInput, known),
    ...checkStack(scenario, known.finals ?? new Map()),
    ...checkOperator(scenario),
    ...checkListRules(scenario),
    ...checkMargins(scenario.margin ?? {}, listMetricUnits(known.metrics)),
    ...checkRefusals(scenario, known.programs),
    ...checkWorkloadTargets(scenario, known.workloads),
    ...checkReferences(scenario, input as ScenarioInput, devices),
    ...states.filter((problem) => !isDoubt(problem)),
  ];
  const checkVariant = (variant: unknown): readonly Problem[] => checkScenario(variant, catalog, from).problems;
  const { matrix, ...rest } = input as ScenarioInput;
  const plain = matrix === undefined ? (input as ScenarioInput) : rest;
  if (problems.length === 0) problems.push(...checkVariations(plain, checkVariant));
  if (problems.length === 0) problems.push(...checkOwnIncidents(plain, checkVariant));
  if (problems.length === 0 && matrix !== undefined)
    problems.push(...checkMatrix(plain, matrix, (variant) => checkScenario(variant, catalog, from)));
  if (problems.length > 0) return { loaded: undefined, problems };
  const warnings = [
    ...unreachableRates(scenario, (kind) => known.workloads.get(kind)?.waits === true),
    ...states.map(({ message, nearest = "" }) => `${message} Did you mean "${nearest}"?`),
    ...listOperatorWarnings(scenario),
    ...missingServers,
    ...listUnusedDevices(scenario, known),
  ];
  return {
    loaded: { scenario, input: withServices(plain, services), warnings, ...(matrix && { matrix }) },
    problems: [],
  };
}

/** A device that a setting asks for lies outside the network of the nodes, so an entry of `nodes` cannot take its place. */
function listUnusedDevices({ nodeList }: Scenario, { devices = [] }: KnownNames): string[] {
  return nodeList.groups.flatMap(({ spec, index, label }) => {
    const device = devices.find(
      ({ program, protocol }) =>
        protocol === undefined && runSameProgram({ spec }, { spec: { program: program.name, config: {} } }),
    );
    if (device === undefined || spec.run !== undefined) return [];
    return (
      `No node uses the ${spec.program} "${label}" of "nodes[${index}]". Remove that entry: "${device.id}: true" in the config of a group ` +
      `adds its own device, named "${device.id}", which partitions do not reach.`
    );
  });
}

function checkProtocols(nodes: readonly NodeGroup[], { protocols = [] }: KnownNames): Problem[] {
  return nodes.flatMap(({ protocol }, i) =>
    protocol === undefined || protocols.includes(protocol)
      ? []
      : unknownName(
          "SCENARIO_VALUE",
          ["nodes", i, "protocol"],
          `Unknown protocol "${protocol}".`,
          protocol,
          protocols,
          [],
        ),
  );
}

/** Refuses what no machine could hold, before anything is made for each node. */
function checkSize({ nodes, workload }: Pick<Scenario, "nodes" | "workload">): Problem | undefined {
  const nodeCount = nodes.reduce((sum, { count }) => sum + count, 0);
  const clientCount = workload.reduce((sum, { clients }) => sum + clients, 0);
  if (nodeCount + clientCount <= MACHINES_MAX) return undefined;
  return {
    code: "SCENARIO_TOO_LARGE",
    path: [nodeCount >= clientCount ? "nodes" : "workload"],
    message: `The scenario has ${String(nodeCount)} nodes and ${String(clientCount)} clients. The memory of a run grows with the number of their pairs.`,
    expected: `at most ${String(MACHINES_MAX)} nodes and clients together`,
    got: String(nodeCount + clientCount),
  };
}

/** Gives every fault without an `id` one: its kind, numbered from the second on. */
function withFaultIds(raw: unknown): unknown {
  const faults = valueAt(raw, ["faults"]);
  if (!Array.isArray(faults)) return raw;
  const used = new Set(faults.map((fault) => valueAt(fault, ["id"])));
  const named = faults.map((fault: unknown) => {
    const kind = valueAt(fault, ["kind"]);
    if (typeof kind !== "string" || valueAt(fault, ["id"]) !== undefined) return fault;
    let id = kind;
    for (let n = 2; used.has(id); n++) id = `${kind}-${String(n)}`;
    used.add(id);
    return { id, ...(fault as object) };
  });
  return { ...(raw as object), faults: named };
}

function checkNames(scenario: Scenario, input: ScenarioInput, known: KnownNames): Problem[] {
  const { programs, workloads, checks } = known;
  const { members, memberIds: ids, hostNames } = scenario.nodeList;
  const configOf = (code: KnownCode | undefined, config: Written, base: Path, entry?: NodeGroup): Problem[] => {
    if (code?.config === undefined) return [];
    const cluster = members.find(({ group }) => group === entry)?.cluster;
    const peer = members.filter((member) => member.cluster === cluster).map(({ id }) => id);
    const problems = checkProgramConfig({
      config,
      schema: code.config,
      isRaw: code.isRaw === true,
      base,
      names: { node: ids, peer, other: ids.filter((id) => !peer.includes(id)), host: [...ids, ...hostNames.keys()] },
    });
    return code.paths === undefined ? problems : [...problems, ...missingPaths(config, code.paths, base)];
  };
  return [
    ...(scenario.use ?? []).flatMap((file, i) => missingFile(file, ["use", i])),
    ...scenario.nodes.flatMap((entry, i) => [
      ...(entry.run === undefined ? checkName("program", entry.program, programs.keys(), ["nodes", i, "program"]) : []),
      ...configOf(programs.get(entry.program), entry.config, ["nodes", i, "config"], entry),
    ]),
    ...checkClusters(scenario),
    ...checkSites(scenario),
    ...scenario.workload.flatMap(({ kind, run, config, fields }, i) => [
      ...(run === undefined ? checkName("workload", kind, workloads.keys(), ["workload", i, "kind"]) : []),
      ...(run !== undefined || workloads.has(kind)
        ? checkFields(scenario, fields, workloads.get(kind) ?? {}, ["workload", i])
        : []),
      ...configOf(workloads.get(kind), config, ["workload", i, "config"]),
    ]),
    ...scenario.sometimes.flatMap((entry, i) =>
      typeof entry === "string" ? checkName("probe", entry, scenario.catalog.code.probe.keys(), ["sometimes", i]) : [],
    ),
    ...checkUpgrades(scenario, (name) => "file" in (scenario.catalog.code.program.get(name) ?? {})),
    ...checkEntries(input.checks, checks),
    ...checkSkipped(
      input,
      [...scenario.catalog.checkers, ...scenario.catalog.analysis.damageRules]
        .map(({ name }) => name)
        .concat(ASSERTIONS_HOLD),
    ),
  ];
}

type Written = Scenario["nodes"][number]["config"];

/** Clients begin no two operations within a millisecond. */
const STEP = 1_000;

/**
 * Finds workloads that request more operations than their clients can start.
 *
 * @param waits  True if clients of a workload wait for each answer before the next operation.
 * @returns one sentence for each.
 */
export function unreachableRates(scenario: Scenario, waits: (kind: string) => boolean): string[] {
  const roundTrip = 2 * usual(scenario.network.latency);
  return scenario.workload.flatMap(({ kind, run, clients, rate }) => {
    if (run !== undefined) return [];
    const isWaiting = waits(kind) && roundTrip > STEP;
    const between = isWaiting ? roundTrip : STEP;
    if (rate.count * between <= clients * rate.per) return [];
    const most = String(Math.floor((clients * 1_000_000) / between));
    const asked = `${String(rate.count)}/${formatDuration(rate.per).replace(/^1(?=[a-z])/, "")}`;
    const why = isWaiting ? "waits for its answers, which take" : "starts one operation in";
    return [
      `The workload "${kind}" has a rate of ${asked}, but its clients reach at most ${most}/s. Each ${why} ${formatDuration(between)}. ` +
        "Use more clients or a lower rate.",
    ];
  });
}

function usual(latency: Scenario["network"]["latency"]): number {
  if ("constant" in latency) return latency.constant;
  if ("uniform" in latency) return Math.floor((latency.uniform.min + latency.uniform.max) / 2);
  return "logNormal" in latency ? latency.logNormal.median : latency.heavyTail.median;
}
