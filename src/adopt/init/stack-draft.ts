// The stack that `init` finds in a project, before it becomes a scenario. Paths are absolute.

/** The name of the file of a service whose command could not be followed. The user replaces it. */
export const OPEN_FILE = "FILL-IN.js";

/** The same for the program of a command. */
export const OPEN_PROGRAM = "FILL-IN";

/** What a program in another language than Node.js needs. The commands run in the project's folder. */
export interface ForeignProgram {
  /** Present if this machine lacks it. */
  readonly missing: Obstacle | undefined;
  /** The commands that install its packages into the project; empty if they are not known. */
  readonly install: readonly string[];
  /** False if it runs with the packages of this machine. */
  readonly isInstalledInProject: boolean;
  readonly builds: readonly string[];
}

/** A group of nodes. */
export interface NodeDraft {
  readonly name: string;
  readonly program?: string;
  readonly run?: string;
  readonly args?: readonly string[] | undefined;
  readonly cwd?: string;
  /** The loaders and compilers that the real Node.js needs for it. */
  readonly loaders?: readonly string[] | undefined;
  /** Present for a command, also for a file that runs on the real Node.js: its whole command, and those that prepare a new disk. */
  readonly real?: {
    readonly command: readonly string[];
    readonly init: readonly (readonly string[])[];
    readonly project: string;
  };
  readonly foreign?: ForeignProgram;
  /** The service in whose container it runs, if it is not that service itself. */
  readonly owner?: string;
  /** The folders that its container gets as volumes. */
  readonly volumes?: readonly string[];
  /** With {@link OPEN_FILE}: the command that writes what is missing. */
  readonly build?: string | undefined;
  readonly count?: number | undefined;
  readonly aliases?: readonly string[] | undefined;
  readonly after?: readonly string[] | undefined;
  readonly ready?: string | { readonly request: string } | { readonly exec: readonly string[] } | undefined;
  readonly restart?: string | undefined;
  readonly stopGrace?: string | undefined;
  /** As its container has it. Only a command can get another one than SIGTERM. */
  readonly stopSignal?: string | undefined;
  /** True if a shell of its container starts its Node.js file without `exec`, and so keeps the stop signal for itself. */
  readonly isBehindShell?: boolean | undefined;
  /** The public images that its own is built from, its base first. */
  readonly images?: readonly string[] | undefined;
  readonly localhost?: Readonly<Record<string, string>>;
  readonly envFile?: readonly string[];
  /** Files of this machine, by the paths at which the process finds them. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** For a command: the content of further files, by their paths. */
  readonly texts?: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, string>>;
  readonly config?: Readonly<Record<string, unknown>>;
  /** Files, folders and SQL for `config.init`. */
  readonly init?: readonly string[];
  /** The major version of a store's image. */
  readonly version?: string | undefined;
  /** The ports of `localhost` at which the developer's machine reaches a store. */
  readonly published?: readonly number[];
  /** All variables of a process, with those of its files, and without secrets. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The real values of the variables with secrets. They are never written. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** True for a process that prepares a store and then exits. */
  readonly isSetUp?: boolean;
  /** True for such a process if the service may start without it. */
  readonly isOptional?: boolean | undefined;
}

/** The HTTP service that receives the first workload. */
export interface FrontService {
  readonly name: string;
  /** The name that it shares with its replicas, if those are services of their own. */
  readonly host?: string;
  readonly port: number;
  /** Path of its health check, if the project names one. */
  readonly health?: string | undefined;
  /** A path that its code seems to serve. */
  readonly route?: string | undefined;
  /** Time between SIGTERM and SIGKILL. */
  readonly grace?: string | undefined;
}

/** The services that `init` found in a project. */
export interface StackDraft {
  readonly name: string;
  /** The file that it was read from. */
  readonly origin: string;
  readonly nodes: readonly NodeDraft[];
  readonly front: FrontService | undefined;
  /** In place of `front`: a service that speaks another protocol than HTTP, and so needs a client of the user. */
  readonly awaitsClient?: Pick<FrontService, "name" | "port">;
  /** Choices that were made for the user, a line each. */
  readonly notes: readonly string[];
  /** Parts of the project that the scenario lacks, a line each. */
  readonly gaps: readonly string[];
}

/** The first thing that keeps a stack from starting. */
export interface Obstacle {
  readonly kind: "install" | "build" | "source" | "open" | "scenario" | "other";
  readonly text: string;
  /** The change that removes it. */
  readonly advice?: string;
  /** The commands that install or build what is missing. */
  readonly commands?: readonly string[];
}

/** True for a node that runs code of the project. */
export function isProcess({ run, real }: NodeDraft): boolean {
  return run !== undefined || real !== undefined;
}

/** A scenario's name for any text. */
export function toScenarioName(text: string): string {
  return (
    text
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, "-")
      .slice(0, 40)
      .replace(/^-+|-+$/g, "") || "service"
  );
}

/** The first of some names that no node has, or else the last one with a number. */
export function findFreeName(names: readonly string[], nodes: readonly Pick<NodeDraft, "name">[]): string {
  const isFree = (name: string): boolean => nodes.every((node) => node.name !== name);
  const numbered = nodes.map((_, i) => `${names.at(-1) ?? "node"}-${i + 2}`);
  return [...names, ...numbered].find(isFree) as string;
}

export function createBalancer(name: string, { name: group, host = group, port, health }: FrontService): NodeDraft {
  return { name, program: "load-balancer", config: { to: `${host}:${port}`, health } };
}
