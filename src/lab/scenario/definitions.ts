// The programs, rules, faults and packs that a project defines, and the scenarios that may use them.
//
// A definition that is made while Faultline loads a file belongs to the scenarios that use or import that file. A definition
// that is made at any other time, as in a test, belongs to every scenario of the process.
import { fileURLToPath } from "node:url";
import { isInside } from "../../data/folders.ts";
import { captureFrames, toPath } from "../../sim/node/loader/caller-file.ts";
import { findTestGlobal } from "../../sim/node/patches/main-realm.ts";
import { listImports } from "./imported-files.ts";
import { ScenarioError } from "./problems.ts";

/** Code that a scenario may name: what it is, structurally, is known to those who run it. */
export interface NamedCode {
  readonly name: string;
}

const CODE_KINDS = ["program", "workload", "checker", "probe", "pack", "fault"] as const;
export type CodeKind = (typeof CODE_KINDS)[number];

/** The code of a project that one scenario sees, by its names. */
export type ProjectCode = Readonly<Record<CodeKind, ReadonlyMap<string, object>>>;

export interface Definition {
  readonly kind: CodeKind;
  readonly name: string;
  readonly code: object;
  /** A later definition of this name with the same origin replaces it. Any other one is an error. */
  readonly origin?: string;
}

interface LoadedDefinition extends Definition {
  /** The file that Faultline loaded, and the module whose evaluation made the definition. */
  readonly entry: string;
  readonly module: string;
}

/** Direct definitions, by the global object of their test file: Jest keeps its files apart. */
const directByRealm = new WeakMap<object, readonly Definition[]>();
const listDirect = (): readonly Definition[] => directByRealm.get(findTestGlobal()) ?? [];
let loaded: readonly LoadedDefinition[] = [];
let loading: string | undefined;
let lastLoad: Promise<unknown> = Promise.resolve();

/**
 * Collects the definitions that loading a file makes. Loads take turns.
 *
 * @param isNew  True if the file is evaluated again, so that its earlier definitions go.
 */
export function collectDefinitions<Result>(file: string, isNew: boolean, load: () => Promise<Result>): Promise<Result> {
  const result = lastLoad.then(async () => {
    if (isNew) loaded = loaded.filter(({ module }) => module !== file);
    loading = file;
    try {
      return await load();
    } catch (error) {
      // A module that throws is evaluated again by the next file that imports it.
      loaded = loaded.filter(({ module }) => module !== file);
      throw error;
    } finally {
      loading = undefined;
    }
  });
  lastLoad = result.catch(() => undefined);
  return result;
}

/** @throws {ScenarioError} `SCENARIO_DUPLICATE_NAME` if other code of the same file, or of the process, has the name. */
export function define(definition: Definition): void {
  const isRival = ({ kind, name }: Definition): boolean => kind === definition.kind && name === definition.name;
  if (loading === undefined) {
    for (const rival of listDirect().filter(isRival)) refuseDuplicate(rival, definition);
    directByRealm.set(findTestGlobal(), [...listDirect().filter((one) => !isRival(one)), definition]);
    noteDefiningFile(definition.code);
    return;
  }
  const module = findEvaluatingModule() ?? loading;
  const rivals = loaded.filter((one) => one.module === module && isRival(one));
  for (const rival of rivals) refuseDuplicate(rival, definition);
  loaded = [...loaded.filter((one) => !rivals.includes(one)), { ...definition, entry: loading, module }];
}

const definingFiles = new WeakMap<object, string>();

/** Remembers the user's file that is giving a name to this code, unless Faultline is loading that file. */
export function noteDefiningFile(code: object): void {
  const file = loading === undefined && !definingFiles.has(code) ? findCallingModule() : undefined;
  if (file !== undefined) definingFiles.set(code, file);
}

/** The file that a new process must load to know this code; `undefined` for code that Faultline has loaded. */
export function findDefiningFile(code: object): string | undefined {
  return definingFiles.get(code);
}

/** Removes a direct definition. */
export function undefine(kind: CodeKind, name: string): void {
  const kept = listDirect().filter((one) => one.kind !== kind || one.name !== name);
  directByRealm.set(findTestGlobal(), kept);
}

/** The file that is being loaded, if any. */
export function listLoadingFiles(): string[] {
  return loading === undefined ? [] : [loading];
}

/** The code that has a name where a definition is being made: in the file that is being loaded, or else in the process. */
export function findRival(kind: CodeKind, name: string): object | undefined {
  const isRival = (one: Definition): boolean => one.kind === kind && one.name === name;
  if (loading === undefined) return listDirect().find(isRival)?.code;
  // Most names are free, and need no look at the imports.
  return loaded.some(isRival) ? listLoaded([loading]).findLast(isRival)?.code : undefined;
}

/**
 * The definitions for a scenario that uses these files: direct ones first, so that those of the files hide them.
 *
 * @param files  Real paths. A file that was never loaded has no definitions of its own.
 * @throws {ScenarioError} `SCENARIO_DUPLICATE_NAME` if two of the files define the same name.
 */
export function listDefinitions(files: readonly string[]): readonly Definition[] {
  const own = listLoaded(files);
  const seen = new Map<string, Definition>();
  for (const one of own) {
    const rival = seen.get(`${one.kind} ${one.name}`);
    if (rival !== undefined) refuseDuplicate(rival, one);
    seen.set(`${one.kind} ${one.name}`, one);
  }
  return [...listDirect(), ...own];
}

export function hasDefinitions(file: string): boolean {
  return listLoaded([file]).length > 0;
}

/** Of two definitions with one name, the later one counts. */
export function indexDefinitions(definitions: readonly Definition[]): ProjectCode {
  const ofKind = (wanted: CodeKind): ReadonlyMap<string, object> =>
    new Map(definitions.filter(({ kind }) => kind === wanted).map(({ name, code }) => [name, code]));
  return Object.fromEntries(CODE_KINDS.map((kind) => [kind, ofKind(kind)])) as ProjectCode;
}

/** A module is evaluated only for the first file that imports it. So the imports, and not the loads, decide and give the order. */
function listLoaded(files: readonly string[]): LoadedDefinition[] {
  if (loaded.length === 0 || files.length === 0) return [];
  const imports = listImports(files);
  const rank = (file: string): number => imports.findIndex((one) => isInside(file, one));
  return loaded
    .map((one) => ({ one, at: rank(one.module) < 0 ? rank(one.entry) : rank(one.module) }))
    .filter(({ at }) => at >= 0)
    .sort((a, b) => a.at - b.at)
    .map(({ one }) => one);
}

function refuseDuplicate(first: Definition, { kind, name, code, origin }: Definition): void {
  if (first.code === code || (origin !== undefined && first.origin === origin)) return;
  throw new ScenarioError([
    kind === "fault"
      ? {
          code: "SCENARIO_FAULT_KIND",
          path: [],
          message: `The fault kind "${name}" is already defined.`,
          expected: "a unique name",
        }
      : {
          code: "SCENARIO_DUPLICATE_NAME",
          path: [],
          message: `Two different ${kind}s have the name "${name}".`,
          expected: "unique names",
        },
  ]);
}

const FRAMES_MAX = 50;

/** The folder of this package's own code, built or not. */
const OWN_FOLDER = fileURLToPath(new URL("../../", import.meta.url));

/** The outermost of the user's files that call each other on the stack: a module that is being evaluated, or a test. */
function findCallingModule(): string | undefined {
  let module: string | undefined;
  for (const frame of captureFrames(noteDefiningFile, FRAMES_MAX)) {
    const file = toPath(frame.getFileName() ?? "");
    const isOfNode = file.startsWith("node:");
    if (module !== undefined && (isOfNode || frame.isAsync())) break;
    if (file !== "" && !isOfNode && !file.startsWith(OWN_FOLDER) && !/[\\/]node_modules[\\/]/.test(file)) module = file;
  }
  return module;
}

/** The outermost file on the stack below the loader, since a function of another file may make the definition for it. */
function findEvaluatingModule(): string | undefined {
  let module: string | undefined;
  for (const frame of captureFrames(define, FRAMES_MAX)) {
    const file = frame.getFileName() ?? "";
    if (frame.isAsync() || /^node:|[\\/]node_modules[\\/]jiti[\\/]/.test(file)) break;
    if (file !== "") module = toPath(file);
  }
  return module;
}
