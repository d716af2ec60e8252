// How the rest of a run reaches the variables of a Node.js process. `loader/variables` implements it.

/** A line of the project. */
export interface CodeSite {
  /** Path on the host. */
  readonly file: string;
  readonly line: number;
  /** Name of the function around it; empty at the top level. */
  readonly owner: string;
  readonly code: string;
}

/** An expression or a function that reports its steps. */
export interface StepSite extends CodeSite {
  /** Of the condition of an `if`: that of its branches. */
  readonly lastLine: number;
  readonly text: string;
  /** What it changes or calls, as the code has it: `this.#items`. Of a function and its result: its name, unless it is a callback. */
  readonly name: string;
  readonly field?: string;
  readonly method?: string;
  /** True if its key is computed, or the first argument of its method. */
  readonly hasKey?: boolean;
  /** Of the variable that it reads or sets. */
  readonly declaration?: CodeSite;
}

/** One call of a function, or the top level of a file. */
export interface Call {
  /** The call in which its function was created. */
  readonly outer: Call | undefined;
  readonly site: StepSite | undefined;
}

/** The key of an access to a collection as a whole, such as `push`. */
export const ANY_KEY = Symbol("any key");

export interface Access {
  readonly site: StepSite;
  readonly call: Call;
  /** An object. For a variable it is the call that has the variable, and the key is its declaration. */
  readonly owner: object;
  readonly key: unknown;
  readonly value: unknown;
}

export interface Write extends Access {
  /** What it has replaced or removed. */
  readonly before: unknown;
  /** 1 for a new key, and −1 for one that is gone. */
  readonly growth: number;
}

/** Hears the steps of the project's code in one process. The values are the program's own objects. */
export interface StepListener {
  /** Number of the steps so far. */
  readonly count: number;
  /** @param value  The arguments of a call that begins, an argument that is passed, a result, or an error. */
  onValue(kind: "enter" | "pass" | "return" | "catch", site: StepSite, call: Call, value: unknown): void;
  /** @param from  The count at the beginning of the condition. */
  onTest(site: StepSite, call: Call, from: number, value: boolean): void;
  onRead(read: Access): void;
  onWrite(write: Write): void;
  /** @param findPath  Gives `undefined` for a write to an object that no variable leads to. */
  onEventEnd(findPath: (write: Write) => PathStep | undefined): void;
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

/** No value: it says that a field or an entry below this path is left out, since too many are followed. */
export const NO_ROOM = Symbol("no room");

/** `undefined` also stands for a field or an entry that is gone. */
export type SampledValue = string | number | boolean | null | undefined | typeof AN_OBJECT | typeof NOT_FOLLOWED;

export type ChangeListener = (path: PathStep, value: SampledValue | typeof NO_ROOM, site: CodeSite | undefined) => void;

export interface VariableSource {
  /** Of those that `observe` names. */
  readonly loadedPackages: ReadonlySet<string>;
  /** The literal texts and numbers of each file that it has loaded. */
  readonly literals: readonly ReadonlySet<string>[];
  /** Reports the changes of all variables after each event. */
  follow(listener: ChangeListener, steps?: StepListener): void;
  /** For an entry of `observe` that gave no state: the path that matched nothing, and the nearest ones that exist. */
  findMissing(name: string): { readonly path: string; readonly nearest: readonly string[] } | undefined;
}

export interface VariableWatcher {
  /** True if the files of this node report their steps, whether or not `observe` names a variable. */
  follows?(node: string): boolean;
  /** A process with probes is about to run its first file. */
  onProcess(node: string, source: VariableSource): void;
}

/** Adds the probes to the files that a process loads. */
export interface Probes {
  /** @returns the text to compile, and the object that its probes call. */
  prepare(path: string, text: string, type: "module" | "script"): { readonly text: string; readonly probe?: object };
  /** The column that a place has without the probes. The script is a path or a URL of the host. */
  findColumn(script: string, line: number, column: number): number;
}

/** `shards>2.#items.size` */
export function formatPath({ parent, type, name }: PathStep, show = (step: PathStep): string => step.name): string {
  const own = type === "variable" || type === "size" ? name : show({ parent, type, name });
  return parent === undefined ? own : `${formatPath(parent, show)}${type === "entry" ? ">" : "."}${own}`;
}
