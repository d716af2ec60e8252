// The changes that are irrelevant to a bug: how fast-check draws them, and how they are applied to the scenario of a pair.
import { join } from "node:path";
import * as fc from "fast-check";
import { createFault, FAULTS } from "./faults.mjs";
import { EARLIER_FAULT_AT_MS, Setting } from "./setting.mjs";

const usableKinds = Object.keys(FAULTS).filter((kind) => FAULTS[kind].unused === undefined);
const healingKinds = usableKinds.filter((kind) => FAULTS[kind].notEarlier === undefined);

/** Each change with its values, and the number of combinations among which one has it. */
const CHANGES = {
  unrelatedNode: { oneIn: 3, values: fc.constantFrom("process", "ports", "redis", "http-stub") },
  job: { oneIn: 4, values: fc.constantFrom("at-start", "later") },
  earlierFault: {
    oneIn: 2,
    values: fc.record({
      kind: fc.constantFrom(...healingKinds),
      victim: fc.nat(5),
      lastsMs: fc.constantFrom(150, 700),
    }),
  },
  unrelatedFault: {
    oneIn: 3,
    values: fc.record({ kind: fc.constantFrom(...usableKinds), isEndless: fc.boolean() }),
  },
  nodeNames: { oneIn: 3, values: fc.constant(true) },
  programNames: { oneIn: 6, values: fc.constant(true) },
  order: { oneIn: 3, values: fc.constant(true) },
  slowServer: { oneIn: 4, values: fc.constant(true) },
  timeouts: { oneIn: 4, values: fc.constantFrom(2, 5) },
  fewerFunctions: { oneIn: 2, values: fc.constant(true) },
  // A real Node.js takes about ten times as long as a whole simulated run.
  command: { oneIn: 40, values: fc.constant(true) },
  // These two repeat only the broken program, as `judge.mjs` describes.
  longer: { oneIn: 5, values: fc.constantFrom(1.5, 2) },
  lateSuccess: { oneIn: 3, values: fc.constantFrom(1, 300) },
};

/** Further changes, for the pairs with `hasLoop`. */
const LOOP_CHANGES = {
  pace: { oneIn: 2, values: fc.constantFrom(0.1, 10) },
  extraChecks: { oneIn: 2, values: fc.constant(true) },
  pool: { oneIn: 2, values: fc.constant(true) },
  secondLock: { oneIn: 2, values: fc.constant(true) },
};

export const CHANGE_NAMES = Object.keys(CHANGES);

/** Draw the changes of one combination. Those that it lacks are `undefined`. */
export const changesArbitrary = toArbitrary(CHANGES);
export const loopChangesArbitrary = toArbitrary(LOOP_CHANGES);

function toArbitrary(changes) {
  const entries = Object.entries(changes).map(([name, { oneIn, values }]) => [
    name,
    fc.oneof({ arbitrary: fc.constant(undefined), weight: oneIn - 1 }, { arbitrary: values, weight: 1 }),
  ]);
  return fc.record(Object.fromEntries(entries));
}

/** @returns why this change does not apply to the pair; `undefined` if it does. */
export function findException(pair, name, value, api) {
  const stated = pair.except?.[name] ?? pair.except?.[`${name}:${value.kind}`];
  if (stated !== undefined) return stated;
  const { nodes, workload = [], duration } = pair.scenario(new Setting({ changes: {}, isBroken: false, api }));
  if (name === "command" && nodes.every(({ run }) => run === undefined)) return "its programs are written on ports";
  if (name === "longer" && duration === undefined) return "its run ends with its workload";
  if (name === "lateSuccess" && !hasDeadline(pair, api)) return "its rule has no deadline";
  if (name === "fewerFunctions" && workload.every(({ client }) => client === undefined))
    return "it has no client module";
  if (name === "earlierFault" && listVictims(nodes, value.kind).length === 0)
    return "it has no node of the program on which this kind of fault acts";
  return undefined;
}

/** The rules with a deadline that neither take a bound nor say so for live runs. */
const OTHER_DEADLINES = [
  "eventually",
  "clients-succeed/until",
  "lock-ownership",
  "half-open-ends",
  "lease-holder-stops",
  "lost-leadership",
];

function hasDeadline({ rule, variant }, api) {
  if (OTHER_DEADLINES.includes(rule) || OTHER_DEADLINES.includes(`${rule}/${variant}`)) return true;
  const checker = api.createCatalog().checkers.find(({ name }) => name === rule);
  return checker !== undefined && (checker.live === "deadline" || checker.takesBound !== undefined);
}

/** The scenario of a pair's broken or fixed program, with these changes. */
export function createScenario(pair, { changes, isBroken, api }) {
  const renameProgram = pair.needsDeclaration ? api.renameDeclared : api.renameProgram;
  const setting = new Setting({ changes, isBroken, api: { ...api, renameProgram } });
  const own = pair.scenario(setting);
  const nodes = [...own.nodes];
  const faults = [...(own.faults ?? [])];
  if (changes.earlierFault) faults.unshift(createEarlierFault(own.nodes, changes.earlierFault, setting));
  if (changes.unrelatedNode) nodes.push({ name: "extra", ...describeUnrelatedNode(changes.unrelatedNode, api) });
  if (changes.job) nodes.push(createJob(changes.job, setting));
  if (changes.unrelatedFault) {
    const { kind, isEndless } = changes.unrelatedFault;
    nodes.push({ name: "other", ...describeUnrelatedNode(FAULTS[kind].program ?? "packed-bystander", api), count: 2 });
    const times = { at: setting.at(100), lasts: isEndless ? undefined : setting.ms(1_500) };
    faults.push(createFault(kind, { id: "unrelated", node: "other1", second: "other2", ...times }));
  }
  if (changes.order) nodes.reverse();
  const longer = changes.sequel && own.duration && { duration: lengthen(own.duration, changes.sequel.longer, api) };
  return { name: "pair", ...(changes.slowServer && SLOW_MACHINES), ...own, ...longer, nodes, faults };
}

function lengthen(duration, factor, api) {
  return `${Math.ceil((api.parseDuration(duration) * factor) / 1_000)}ms`;
}

/** Several times the default latencies. A Node.js server also waits before each answer. */
const SLOW_MACHINES = {
  network: { latency: { uniform: { min: "4ms", max: "12ms" } } },
  disk: { sync: { uniform: { min: "3ms", max: "8ms" } } },
};

function createEarlierFault(groups, { kind, victim, lastsMs }, setting) {
  const victims = listVictims(groups, kind);
  const node = victims[victim % victims.length];
  const second = listVictims(groups, "crash").find((other) => other !== node) ?? node;
  const times = { at: setting.ms(EARLIER_FAULT_AT_MS), lasts: setting.ms(lastsMs) };
  return createFault(kind, { id: "earlier", node, second, ...times });
}

function listVictims(groups, kind) {
  const { program } = FAULTS[kind];
  return groups
    .filter((group) => program === undefined || group.program === program)
    .flatMap(({ name, count = 1, protocol }) => {
      const first = protocol === "maelstrom" ? 0 : 1;
      return count === 1 ? name : Array.from({ length: count }, (_, index) => `${name ?? "n"}${first + index}`);
    });
}

function describeUnrelatedNode(kind, api) {
  if (kind === "process") return { run: join(import.meta.dirname, "programs/idle.cjs") };
  if (kind === "ports") return { program: api.programs.bystander, count: 2 };
  return { program: kind, ...(kind === "http-stub" && { config: { routes: { "GET /": { status: 200 } } } }) };
}

function createJob(when, setting) {
  const job = { name: "migrate", run: join(import.meta.dirname, "programs/job.cjs") };
  return when === "later" ? { ...job, env: { LASTS_MS: setting.atMs(500) } } : job;
}
