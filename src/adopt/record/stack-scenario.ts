// The scenario whose stack a recording runs on, and the file that receives the steps.
import { createHash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { Document, isAlias, isCollection, isMap, isSeq, parseDocument, visit } from "yaml";
import { readEnvFile } from "../../lab/scenario/env-file.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { toCanonicalText } from "../../data/exact-json.ts";
import type { Plain } from "../../data/plain.ts";
import { readCompose } from "../../lab/scenario/compose/compose-file.ts";
import { findCompose } from "../init/compose/find-compose.ts";
import { readLayer } from "../init/environment.ts";
import { isFile, readText } from "../init/files.ts";
import type { Keys } from "./step-keys.ts";
import type { SecretSources } from "./secrets.ts";

export interface StackScenario {
  readonly path: string;
  readonly loaded: LoadedScenario;
  /** The `target` of its first HTTP workload. */
  readonly target: string;
}

/** Finds and loads scenario files as the command line does. */
export interface ScenarioFiles {
  readonly list: (paths: readonly string[]) => readonly string[];
  readonly load: (path: string) => Promise<readonly LoadedScenario[]>;
}

/** The first scenario in YAML that has an HTTP workload, by the length of its name. */
export async function findStackScenario(
  paths: readonly string[],
  { list, load }: ScenarioFiles,
): Promise<StackScenario | undefined> {
  const files = list(paths.filter((path) => existsSync(path) || path.includes("*"))).filter((path) =>
    /\.ya?ml$/.test(path),
  );
  for (const path of files.toSorted((a, b) => a.length - b.length)) {
    if (!/\bkind["']?:\s*["']?http\b/.test(readText(path) ?? "")) continue;
    const [loaded] = await load(path);
    const target = loaded?.scenario.workload.find(({ kind }) => kind === "http")?.target;
    if (loaded !== undefined && target !== undefined) return { path, loaded, target };
  }
  return undefined;
}

/** The variables from which tests and their service may have taken secrets. */
export function listVariables({ loaded }: StackScenario): Omit<SecretSources, "readCode"> {
  const { nodes } = loaded.scenario;
  const ofStack = nodes.flatMap(({ envFile = [], env = {} }) => [
    ...envFile.flatMap((path) => Object.entries(readEnvFile(path))),
    ...Object.entries(env),
  ]);
  const ignoringErrors = (read: () => [string, string][]): [string, string][] => {
    try {
      return read();
    } catch (error) {
      if (error instanceof ScenarioError) return [];
      throw error;
    }
  };
  const files = readdirSync(".").filter(
    (name) => /(^|\.)env(\.|$)/.test(name) && !/\.[cm]?[jt]s$/.test(name) && isFile(name),
  );
  const ofCompose = ignoringErrors(() => {
    const found = findCompose(".");
    return found === undefined
      ? []
      : [...readCompose(found.paths).services.values()].flatMap(({ variables }) => Object.entries(variables));
  });
  const all = [
    ...ofStack,
    ...files.flatMap((name) => ignoringErrors(() => Object.entries(readLayer(name).exact))),
    ...ofCompose,
    ...Object.entries(process.env),
  ];
  const variables = all.filter((entry): entry is [string, string] => typeof entry[1] === "string");
  return { variables, stackNames: new Set(ofStack.map(([name]) => name)) };
}

export interface Recorded {
  /** The command or the file that it comes from. */
  readonly origin: string;
  readonly workload: Keys;
  /** Further keys of the scenario. `undefined` removes one. */
  readonly keys: Partial<Keys>;
  /** Variables for each process. */
  readonly env: ReadonlyMap<string, string>;
  /** Steps that differ, a sentence each. */
  readonly notes: readonly string[];
}

const MARK = /^ Recorded from .*\(([\da-f]{8})\)/;
const hash = (workload: unknown): string =>
  createHash("sha256")
    .update(toCanonicalText(workload as Plain))
    .digest("hex")
    .slice(0, 8);

/** The part of a scenario file that says whether someone has worked on it. */
interface Outline {
  readonly workload?: readonly Keys[];
  readonly faults?: readonly unknown[];
}

/** The keys of the workload that `init` writes, and those of its only step. */
const PROBE_KEYS = [
  "kind",
  "target",
  "clients",
  "rounds",
  "rate",
  "mayEndEarly",
  "steps",
  "request",
  "expect",
  "retries",
  "until",
  "within",
];

/** True for a scenario that still has nothing but the one GET of `init`. */
export function isProbe(file: string): boolean {
  const text = readText(file) ?? "";
  if (!/^# Written by faultline init/m.test(text)) return false;
  const document = parseDocument(text, { merge: true });
  const { workload = [], faults = [] } = ((document.errors.length === 0 && document.toJS()) || {}) as Outline;
  const [step, ...others] = workload.flatMap(({ steps = [] }) => steps as readonly Keys[]);
  const hasOwnKeys = Object.keys({ ...workload[0], ...step }).some((key) => !PROBE_KEYS.includes(key));
  const isOneGet = others.length === 0 && typeof step?.["request"] === "string" && step["request"].startsWith("GET ");
  return faults.length === 0 && workload.length === 1 && isOneGet && !hasOwnKeys;
}

/**
 * The stack's own file receives the steps, unless someone has written a workload or faults into it.
 *
 * @param stepsMax  An earlier recording with more steps stays too.
 */
export function chooseFile({ path }: StackScenario, stepsMax: number): string {
  const isFree = (file: string): boolean => {
    if (!existsSync(file) || isProbe(file)) return true;
    const document = parseDocument(readText(file) ?? "", { merge: true });
    const { workload = [], faults = [] } = (document.toJS() ?? {}) as Outline;
    const { commentBefore = "" } = (document.get("workload", true) ?? {}) as { commentBefore?: string };
    const isUnedited = faults.length === 0 && MARK.exec(commentBefore)?.[1] === hash(workload);
    return isUnedited && workload.flatMap(({ steps = [] }) => steps).length <= stepsMax;
  };
  const beside = (number: number): string =>
    join(dirname(path), basename(path).replace(/(\.\w+)$/, `-recorded${number > 1 ? `-${number}` : ""}$1`));
  let file = path;
  for (let number = 1; !isFree(file); number++) file = beside(number);
  return file;
}

/** The text of the stack's scenario with the recorded workload. Its comments and its other keys stay. */
export function formatRecording(
  stack: StackScenario,
  file: string,
  { origin, workload, keys, env, notes }: Recorded,
): string {
  const document: Document = parseDocument(readText(stack.path) ?? "", { merge: true });
  if (resolve(file) !== resolve(stack.path)) {
    document.set("name", basename(file).replace(/\.\w+$/, ""));
    for (const key of ["faults", "plan", "expect", "finally", "duration", "checks"]) document.delete(key);
  }
  const node = document.createNode([workload], { aliasDuplicateObjects: false });
  visit(node, (_, part, path) => {
    // The list, the workload, its pair, and the list of steps.
    if (path.length === 4 && isCollection(part)) part.flow = true;
  });
  node.commentBefore = [
    `Recorded from ${origin} (${hash([workload])}). A new recording replaces these steps, unless you change them.`,
    ...notes,
  ]
    .map((line) => ` ${line.replace(/\s+/g, " ")}`)
    .join("\n");
  document.set("about", "Any two recorded requests, sent at once, leave what they leave in some order.");
  document.set("workload", node);
  const checks = [(document.toJS() as { checks?: Plain }).checks ?? "all"].flat();
  document.set(
    "checks",
    document.createNode([...checks.filter((one) => one !== "serializable"), "serializable"], { flow: true }),
  );
  for (const [key, value] of Object.entries(keys))
    if (value === undefined) document.delete(key);
    else document.set(key, value);
  setVariables(document, env);
  return document.toString({ lineWidth: 0, doubleQuotedMinMultiLineLength: Infinity });
}

/** The text of a flow's scenario, with each step on a line. */
export function formatFlow(scenario: Keys): string {
  const document = new Document(scenario, { aliasDuplicateObjects: false });
  const steps = document.getIn(["workload", 0, "steps"]);
  for (const part of isSeq(steps) ? steps.items : []) if (isCollection(part)) part.flow = true;
  document.commentBefore =
    " Written by faultline record. A new recording replaces this folder, unless you edit a file in it.";
  return document.toString({ lineWidth: 0, doubleQuotedMinMultiLineLength: Infinity });
}

function setVariables(document: Document, env: ReadonlyMap<string, string>): void {
  const nodes = document.get("nodes");
  for (const node of isSeq(nodes) && env.size > 0 ? nodes.items : []) {
    if (!isMap(node) || !node.has("run")) continue;
    if (!node.has("env")) node.set("env", document.createNode({}));
    const given: unknown = node.get("env", true);
    const own = isAlias(given) ? given.resolve(document) : given;
    for (const [name, value] of env)
      if (isMap(own)) own.set(name, value);
      else if (isSeq(own)) own.add(`${name}=${value}`);
  }
}
