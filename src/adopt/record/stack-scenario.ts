// The scenario whose stack a recording runs on, and the file that receives the steps.
import { createHash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { isAlias, isCollection, isMap, isSeq, parseDocument, visit, type Document } from "yaml";
import { readEnvFile } from "../../lab/scenario/env-file.ts";
import type { LoadedScenario } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { findAccount, DEFAULT_PORT, type PostgresConfig } from "../../packs/postgres/config.ts";
import { toCanonicalText } from "../../trace/exact-json.ts";
import type { Plain } from "../../trace/plain.ts";
import { readCompose } from "../init/compose/compose-file.ts";
import { findCompose } from "../init/compose/find-compose.ts";
import { readLayer } from "../init/environment.ts";
import { isFile, readText } from "../init/files.ts";
import type { Keys } from "./recorded-step.ts";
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
): Promise<StackScenario> {
  const files = list(paths.filter((path) => existsSync(path) || path.includes("*"))).filter((path) =>
    /\.ya?ml$/.test(path),
  );
  for (const path of files.toSorted((a, b) => a.length - b.length)) {
    if (!/\bkind["']?:\s*["']?http\b/.test(readText(path) ?? "")) continue;
    const [loaded] = await load(path);
    const target = loaded?.scenario.workload.find(({ kind }) => kind === "http")?.target;
    if (loaded !== undefined && target !== undefined) return { path, loaded, target };
  }
  const message = "No scenario describes the service. Run faultline init first.";
  throw new ScenarioError({
    code: "RECORD",
    file: paths.join(", "),
    message,
    expected: "a scenario in YAML with an http workload",
  });
}

/** The address of its first PostgreSQL, for steps with `sql`. */
export function findDatabaseUrl({ loaded }: StackScenario): string | undefined {
  const node = loaded.input.nodes.find(({ program }) => program === "postgres");
  const id = node && (node.name ?? loaded.scenario.nodes.find(({ program }) => program === "postgres")?.name);
  if (node === undefined || id === undefined) return undefined;
  const config = (node.config ?? {}) as PostgresConfig;
  const [user, database] = Object.values(findAccount(config)).map(encodeURIComponent);
  return `postgres://${user ?? ""}@${id}${(config.port ?? DEFAULT_PORT) === DEFAULT_PORT ? "" : `:${config.port ?? 0}`}/${database ?? ""}`;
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
  /** Further keys of the scenario. */
  readonly keys: Keys;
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

/** The stack's own file receives the steps, unless someone has written a workload or faults into it. */
export function chooseFile({ path }: StackScenario): string {
  const isFree = (file: string): boolean => {
    if (!existsSync(file)) return true;
    const document = parseDocument(readText(file) ?? "", { merge: true });
    const { workload = [], faults = [] } = (document.toJS() ?? {}) as {
      workload?: { steps?: { request?: string }[] }[];
      faults?: unknown[];
    };
    const [step, ...others] = workload.flatMap(({ steps = [] }) => steps);
    const isProbe =
      /^# Written by faultline init/m.test(readText(file) ?? "") &&
      others.length === 0 &&
      step?.request?.startsWith("GET ") === true;
    const mark = MARK.exec(
      (document.get("workload", true) as { commentBefore?: string } | undefined)?.commentBefore ?? "",
    )?.[1];
    return faults.length === 0 && workload.length === 1 && (isProbe || mark === hash(workload));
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
  for (const [key, value] of Object.entries(keys)) document.set(key, value);
  setVariables(document, env);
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
