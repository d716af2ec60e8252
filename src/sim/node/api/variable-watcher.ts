// How the rest of a run reaches the variables of a Node.js process. `loader/variables` implements it.

/** A line that declares or changes a variable. */
export interface WriteSite {
  /** Path on the host. */
  readonly file: string;
  readonly line: number;
  /** Name of the function around it; empty at the top level. */
  readonly owner: string;
  readonly code: string;
  /** The variables and fields in its target, the outermost first. */
  readonly names: readonly string[];
}

/** One step of a path: a variable, a field after a dot, or an entry after `>`. */
export interface PathStep {
  readonly parent: PathStep | undefined;
  readonly type: "variable" | "field" | "entry" | "size";
  readonly name: string;
  /** Of a variable: true once it has turned out to belong to one request, or to be a second way to an object. */
  isTransient?: boolean;
}

/** What stands for an object, which has paths of its own. */
export const AN_OBJECT = Symbol("object");
/** What stands for an entry of a collection that has grown too large to follow. */
export const NOT_FOLLOWED = Symbol("not followed");

/** `undefined` also stands for a field or an entry that is gone. */
export type SampledValue = string | number | boolean | null | undefined | typeof AN_OBJECT | typeof NOT_FOLLOWED;

export type ChangeListener = (path: PathStep, value: SampledValue, site: WriteSite | undefined) => void;

export interface VariableSource {
  /** Of those that `observe` names. */
  readonly loadedPackages: ReadonlySet<string>;
  /** The literal texts and numbers of each file that it has loaded. */
  readonly literals: readonly ReadonlySet<string>[];
  /** Reports the changes of all variables after each event. */
  follow(listener: ChangeListener): void;
  /** For an entry of `observe` that gave no state: the path that matched nothing, and the nearest ones that exist. */
  findMissing(name: string): { readonly path: string; readonly nearest: readonly string[] } | undefined;
}

export interface VariableWatcher {
  /** True if the files of this node get probes and marks, whether or not `observe` names a variable. */
  follows?(node: string): boolean;
  /** A process with probes is about to run its first file. */
  onProcess(node: string, source: VariableSource): void;
}

/** Adds the probes to the files that a process loads. */
export interface Probes {
  /** @returns the text to compile, and the object that its probes call. */
  prepare(path: string, text: string, type: "module" | "script"): { readonly text: string; readonly probe?: object };
}

/** `shards>2.#items.size` */
export function formatPath({ parent, type, name }: PathStep, show = (step: PathStep): string => step.name): string {
  const own = type === "variable" || type === "size" ? name : show({ parent, type, name });
  return parent === undefined ? own : `${formatPath(parent, show)}${type === "entry" ? ">" : "."}${own}`;
}
