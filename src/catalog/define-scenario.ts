import { dirname, relative } from "node:path";
import { callerFile } from "../sim/node/loader/caller-file.ts";
import type { FaultInput, ScenarioInput } from "../lab/scenario/model.ts";
import { bindCode } from "../lab/scenario/carried-code.ts";
import { define, findRival, listLoadingFiles, type NamedCode } from "../lab/scenario/definitions.ts";
import { createCatalog } from "./catalog.ts";
import { hasClientFile, hasRun, withRunFrom } from "../lab/scenario/run-files.ts";
import type { StateProbe } from "../lab/scenario/sometimes.ts";
import { ScenarioError } from "../lab/scenario/problems.ts";

type FaultKindName = FaultInput["kind"];
type WithoutTime<F> = F extends FaultInput ? Omit<F, "kind" | "at"> : never;
/** Fields of a fault kind without `kind` and `at`. */
export type FaultOf<K extends FaultKindName> = WithoutTime<Extract<FaultInput, { kind: K }>>;
/** A fault without a start time; {@link at} adds one. */
export type UntimedFault<K extends FaultKindName = FaultKindName> = FaultOf<K> & { readonly kind: K };

type Program = NamedCode & { start(env: never, config: never): object };
type Workload = NamedCode & { readonly program: Program };
type Checker = NamedCode & { create(context: never): object };
type Timed = Record<"duration", string>;
type Groups<T> = T extends readonly (infer G)[] ? G : never;

/** A scenario whose programs, workloads, checkers and probes may be given as code. */
export interface ScenarioDefinition extends Omit<ScenarioInput, "nodes" | "workload" | "checks" | "sometimes"> {
  readonly nodes: readonly (Omit<Groups<ScenarioInput["nodes"]>, "program"> & {
    readonly program?: string | Program;
  })[];
  readonly workload?: readonly (Omit<Groups<NonNullable<ScenarioInput["workload"]>>, "kind"> & {
    readonly kind?: string | Workload;
  })[];
  readonly checks?:
    | "all"
    | readonly (Exclude<Groups<NonNullable<ScenarioInput["checks"]>>, string> | string | Checker)[];
  readonly sometimes?: readonly (Groups<NonNullable<ScenarioInput["sometimes"]>> | StateProbe)[];
}

/**
 * Turns a scenario with programs and rules in code into plain data, in which names stand for that code. The data stays
 * bound to its own code, even if another scenario has a program of the same name.
 *
 * @throws {ScenarioError} `SCENARIO_DUPLICATE_NAME` if two programs, workloads, rules or probes of this scenario share a name.
 * @remarks Code given inline is known to this process alone; each process loads a scenario file itself.
 */
export function defineScenario(definition: ScenarioDefinition & Timed): ScenarioInput & Timed;
export function defineScenario(definition: ScenarioDefinition): ScenarioInput;
export function defineScenario(definition: ScenarioDefinition): ScenarioInput {
  return placed(bindDefinition(definition));
}

/** {@link defineScenario} for a definition whose paths start at the working directory. */
export function bindDefinition(definition: ScenarioDefinition): ScenarioInput {
  const { nodes, workload, checks, sometimes, ...rest } = definition;
  const bind = createBinder();
  const rules = checks === undefined || checks === "all" ? [] : checks;
  let input: ScenarioInput = {
    ...rest,
    nodes: nodes.map(({ program, ...group }) => {
      if (program === undefined) return group;
      if (typeof program === "string") return { ...group, program };
      // Files often share a name, and each call of `hosted` creates another program.
      if (!("file" in program)) return bind({ ...group, program: program.name }, "program", program);
      const name = findFreeName(program);
      define({ kind: "program", name, code: program });
      return { ...group, program: name };
    }),
    ...(workload && {
      workload: workload.map(({ kind, ...entry }) =>
        typeof kind !== "object"
          ? { ...(kind && { kind }), ...entry }
          : bind({ kind: kind.name, ...entry }, "workload", kind),
      ),
    }),
    ...(checks && { checks: checks === "all" ? checks : rules.map((one) => (isChecker(one) ? one.name : one)) }),
    ...(sometimes && { sometimes: sometimes.map((one) => (isProbe(one) ? one.name : one)) }),
  };
  for (const rule of rules.filter(isChecker)) input = bind(input, "checker", rule);
  for (const probe of sometimes?.filter(isProbe) ?? []) input = bind(input, "probe", probe);
  return input;
}

/** The first of `name`, `name#2`, … that no other program has. */
function findFreeName(program: NamedCode): string {
  let { name } = program;
  for (let n = 2; (findRival("program", name) ?? program) !== program; n++) name = `${program.name}#${n}`;
  return name;
}

/** {@link bindCode} for one scenario, in which a name has one meaning. */
function createBinder(): typeof bindCode {
  const bound = new Map<string, NamedCode>();
  return (data, kind, code) => {
    const key = `${kind} ${code.name}`;
    if ((bound.get(key) ?? code) !== code) {
      const message = `Two different ${kind}s have the name "${code.name}".`;
      throw new ScenarioError([{ code: "SCENARIO_DUPLICATE_NAME", path: [], message, expected: "unique names" }]);
    }
    bound.set(key, code);
    return bindCode(data, kind, code);
  };
}

/** Files that nodes run are named as one sees them from the file that calls {@link defineScenario}. */
function placed(input: ScenarioInput): ScenarioInput {
  const { nodes, workload = [], finally: finals = [] } = input;
  const runsFile = [...nodes, ...workload, ...finals].some(({ run }) => run !== undefined);
  const runsCommand = nodes.some(({ command }) => command !== undefined);
  if (!runsFile && !runsCommand && !workload.some(hasClientFile) && input.faults?.some(hasRun) !== true) return input;
  const caller = callerFile(defineScenario);
  const { programs } = createCatalog(listLoadingFiles()).names;
  return withRunFrom(caller === undefined ? "." : relative(".", dirname(caller)), input, programs);
}

function isChecker(check: unknown): check is Checker {
  return typeof (check as { create?: unknown } | null)?.create === "function";
}

function isProbe(entry: NonNullable<ScenarioDefinition["sometimes"]>[number]): entry is StateProbe {
  return typeof entry === "object" && "happens" in entry;
}

/** A fault of a kind that the project defines. */
type OwnFault<Kind extends string> = { readonly kind: Kind extends FaultKindName ? never : Kind };

type Start = NonNullable<FaultInput["at"]>;

/** Gives a fault its start: a time such as `"10s"`, a range from which the seed draws a time, or a call. */
export function at(time: Start, fault: UntimedFault): FaultInput;
export function at<Kind extends string>(time: Start, fault: OwnFault<Kind>): FaultInput;
export function at(time: Start, fault: object): FaultInput {
  return { ...fault, at: time } as unknown as FaultInput;
}
