import { dirname, relative } from "node:path";
import { callerFile } from "../../sim/node/loader/caller-file.ts";
import type { FaultInput, ScenarioInput } from "./model.ts";
import { freeName, registerCode, type CodeKind, type NamedCode } from "./registry.ts";
import { asPlaced, withRunFrom } from "./run-files.ts";
import type { StateProbe } from "./sometimes.ts";

type FaultKindName = FaultInput["kind"];
type WithoutTime<F> = F extends FaultInput ? Omit<F, "kind" | "at"> : never;
/** Fields of a fault kind without `kind` and `at`. */
export type FaultOf<K extends FaultKindName> = WithoutTime<Extract<FaultInput, { kind: K }>>;
/** A fault that does not know yet when it starts; {@link at} tells it. */
export type UntimedFault<K extends FaultKindName = FaultKindName> = FaultOf<K> & { readonly kind: K };

type Program = NamedCode & { start(env: never, config: never): object };
type Workload = NamedCode & { readonly program: Program };
type Checker = NamedCode & { create(context: never): object };
type Groups<T> = T extends readonly (infer G)[] ? G : never;

/** A scenario whose programs, workloads, checkers and probes may be given as code. */
export interface ScenarioDefinition extends Omit<ScenarioInput, "nodes" | "workload" | "checks" | "sometimes"> {
  readonly nodes: readonly (Omit<Groups<ScenarioInput["nodes"]>, "program"> & {
    readonly program?: string | Program;
  })[];
  readonly workload?: readonly (Omit<Groups<NonNullable<ScenarioInput["workload"]>>, "kind"> & {
    readonly kind: string | Workload;
  })[];
  readonly checks?:
    "all" | readonly (Exclude<Groups<NonNullable<ScenarioInput["checks"]>>, string> | string | Checker)[];
  readonly sometimes?: readonly (Groups<NonNullable<ScenarioInput["sometimes"]>> | StateProbe)[];
}

/**
 * Makes scenario data of a definition: code in it is registered under its name, and the name takes its place.
 *
 * @remarks Code given inline is known to this process alone; a file that is run by its path is loaded anew by each process.
 */
export function defineScenario(definition: ScenarioDefinition): ScenarioInput {
  const { nodes, workload, checks, sometimes, ...rest } = definition;
  return placed(definition, {
    ...rest,
    nodes: nodes.map(({ program, ...group }) =>
      program === undefined ? group : { ...group, program: nameOf("program", program) },
    ),
    ...(workload === undefined
      ? {}
      : { workload: workload.map((entry) => ({ ...entry, kind: nameOf("workload", entry.kind) })) }),
    ...(checks === undefined
      ? {}
      : {
          checks:
            checks === "all" ? checks : checks.map((check) => (isNamed(check) ? nameOf("checker", check) : check)),
        }),
    ...(sometimes === undefined
      ? {}
      : { sometimes: sometimes.map((entry) => (isProbe(entry) ? nameOf("probe", entry) : entry)) }),
  });
}

/** Files that nodes run are named as one sees them from the file that calls {@link defineScenario}. */
function placed({ nodes }: ScenarioDefinition, input: ScenarioInput): ScenarioInput {
  if (nodes.every(({ run }) => run === undefined)) return input;
  const caller = callerFile(defineScenario);
  return asPlaced(caller === undefined ? input : withRunFrom(relative(".", dirname(caller)), input));
}

function isNamed(check: unknown): check is string | Checker {
  return typeof check === "string" || typeof (check as { create?: unknown }).create === "function";
}

function isProbe(entry: NonNullable<ScenarioDefinition["sometimes"]>[number]): entry is StateProbe {
  return typeof entry === "object" && "happens" in entry;
}

function nameOf(kind: CodeKind, code: string | NamedCode): string {
  if (typeof code === "string") return code;
  // Files are often called alike, and each call of `hosted` makes a program of its own.
  const name = "file" in code ? freeName(kind, code) : code.name;
  registerCode(kind, code, name);
  return name;
}

/** A fault of a kind that the project defines. */
type OwnFault<Kind extends string> = { readonly kind: Kind extends FaultKindName ? never : Kind };

/** A fault that starts at `time` (`"10s"`), or at a moment drawn between two. */
export function at(time: string | [string, string], fault: UntimedFault): FaultInput;
export function at<Kind extends string>(time: string | [string, string], fault: OwnFault<Kind>): FaultInput;
export function at(time: string | [string, string], fault: object): FaultInput {
  return { ...fault, at: time } as unknown as FaultInput;
}
