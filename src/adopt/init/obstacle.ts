// Names the first thing that stopped a stack, from the result of its run and from what its programs printed.
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join, parse, resolve } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { placeOf, programFrames } from "../../lab/run/stack-frames.ts";
import type { RunResult } from "../../results/result.ts";
import type { Micros } from "../../trace/record.ts";
import { findPackageFolder, formatPath, isFolder, listAncestors, listDependencies } from "./files.ts";
import { findBuild, findPreparation } from "./preparation.ts";
import type { NodeDraft, Obstacle, StackDraft } from "./stack-draft.ts";
import { findCustomLoader } from "./commands/follow.ts";
import type { NativeUse } from "./real-node.ts";

export interface BootObservations {
  readonly result: RunResult;
  /** The ports that each node listened on. */
  readonly ports: ReadonlyMap<string, readonly number[]>;
  /** The last output of each node. */
  readonly lines: ReadonlyMap<string, readonly string[]>;
  /** The first error that each node wrote to stderr. */
  readonly errors: ReadonlyMap<string, string>;
  readonly exits: ReadonlyMap<string, number>;
  /** True for a node whose first process still ran at the end. */
  readonly steady: ReadonlyMap<string, boolean>;
  /** The native add-ons that failed to load on each node. */
  readonly refusedAddons: ReadonlyMap<string, ReadonlySet<string>>;
  /** The answer to the last request; 0 for none. */
  readonly status: number | undefined;
  /** True if the last request got its connection, but then the end of it or something else than HTTP. */
  readonly isOtherProtocol: boolean;
  /** The time from the start of the front service until it first gave that answer. */
  readonly statusAfter: Micros;
}

const ERROR_LINE = /error|fail|invalid|missing|required|cannot|could not|unable|not (found|set|defined)|E[A-Z]{5,}/i;
const VARIABLE = /(?<![\w-])(?!ERR_|MODULE_)[A-Z][A-Z\d]*(?:_[A-Z\d]+)+\b/g;
/** No package has such a name. */
const NO_PACKAGE = /^(?:[~#$]|@\/)/;
/** Prisma opens its engine with `process.dlopen`. */
const NATIVE_API = /native add-on \.?[^.\s]+|node:sqlite|process\.dlopen/;
const LINES_SHOWN = 4;
const CALLERS_SHOWN = 3;

/** The first line of some output that reads like an error. */
export function findErrorLine(output: string): string | undefined {
  const lines = stripVTControlCharacters(output).split("\n");
  return lines.find((line) => ERROR_LINE.test(line) && !line.includes("Warning: "))?.trim();
}

/** @returns `undefined` if the stack works. */
export function findObstacle(
  stack: StackDraft,
  observed: BootObservations,
  { mask, project }: { readonly mask: (text: string) => string; readonly project: string },
): Obstacle | undefined {
  const { result, exits, lines, ports } = observed;
  if (result.outcome === "holds") return undefined;
  if (result.error !== undefined) return { kind: "other", text: mask(describeAbort(result.error)) };
  const [thrown] = result.errors ?? [];
  const silent = result.nodes.find(
    ({ id, role }) => role === "node" && !ports.has(id) && exits.get(id) !== 0 && lines.has(id),
  );
  const failed = [...exits].find(([, code]) => code !== 0);
  const front = result.nodes.find((one) => findDraft(stack, one.id)?.name === stack.front?.name);
  const id = thrown?.node ?? failed?.[0] ?? silent?.id ?? front?.id ?? "";
  const printed = (lines.get(id) ?? [])
    .map((line) => stripVTControlCharacters(line).trim())
    .filter((line) => /\w/.test(line) && !/^at |Warning: /.test(line));
  const telling = printed.filter((line) => ERROR_LINE.test(line) || line.search(VARIABLE) >= 0);
  const quoted =
    thrown === undefined
      ? [...new Set(telling.length > 0 ? telling : printed)].slice(-LINES_SHOWN)
      : thrown.message.split("\n").slice(0, LINES_SHOWN);
  const summary = summarize(id, observed);
  const text = mask([summary, ...quoted.map((line) => `    ${line.slice(0, 200)}`)].join("\n"));
  const node = findDraft(stack, id);
  if (node?.foreign !== undefined) return { text, ...diagnoseForeign(printed.join("\n"), node) };
  const missing = node && diagnoseMissingFile(quoted.join("\n"), node, project);
  return { text, ...(missing ?? diagnose(quoted.join("\n"), node?.name ?? id, node?.variables ?? {})) };
}

function findDraft({ nodes }: StackDraft, id: string): NodeDraft | undefined {
  return nodes.find(({ name }) => name === id) ?? nodes.find(({ name }) => name === id.replace(/\d+$/, ""));
}

/** The call that the simulated Node.js has refused, or the native code about whose absence a node has complained in a start that failed. */
export function findNativeUse(
  stack: StackDraft,
  { result, refusedAddons, lines }: BootObservations,
): NativeUse | undefined {
  if (result.outcome === "holds") return undefined;
  const api = result.error?.code === "ESCAPE" ? String(result.error.facts["api"]) : undefined;
  const called = api && (NATIVE_API.exec(api)?.[0] ?? api);
  const uses = called === undefined ? [] : [{ id: result.error?.node ?? "", what: called }];
  for (const [id, names] of refusedAddons) {
    const thrown = (result.errors ?? []).flatMap(({ node, message }) => (node === id ? message : []));
    const output = [...thrown, ...(lines.get(id) ?? [])].join("\n");
    for (const name of names) if (output.includes(name)) uses.push({ id, what: `native add-on ${name}` });
  }
  const [use] = uses;
  const node = use && findDraft(stack, use.id);
  if (node?.run === undefined || node.real !== undefined) return undefined;
  return use && { node, what: use.what.replace(/^native/, "the native") };
}

function summarize(id: string, { result, exits, ports, status }: BootObservations): string {
  const [thrown] = result.errors ?? [];
  const code = exits.get(id);
  if (thrown !== undefined) return `${id} throws${thrown.place === undefined ? "" : ` at ${thrown.place}`}:`;
  if (code !== undefined) return `${id} exits with code ${code}${code === 0 ? ", without an answer" : ""}:`;
  if (status !== undefined && status > 0) return `${id} answers its first request with ${status}:`;
  if (!ports.has(id)) return `${id} neither listens on a port nor ends:`;
  if (status === 0) return `${id} listens on port ${ports.get(id)?.join(", ")}, but does not answer an HTTP request:`;
  const failed = result.verdicts.find(({ verdict }) => verdict === "violated" || verdict === "inconclusive");
  return failed?.violation?.message ?? result.unproven?.[0] ?? failed?.reason ?? "The run is inconclusive.";
}

/** A refused call, with the packages and the line that made it. */
function describeAbort({ code, message, node, facts }: NonNullable<RunResult["error"]>): string {
  if (code !== "ESCAPE") return message;
  const [api = "", stack = ""] = [facts["api"], facts["stack"]].map(String);
  const packages = stack
    .split("\n")
    .flatMap((frame) => /.*node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/.exec(frame)?.[1] ?? []);
  const callers = [...new Set(packages)].filter((name) => name !== "faultline" && !api.includes(`add-on ${name}`));
  const own = placeOf(programFrames(stack).filter((frame) => !frame.includes("node_modules")));
  const chain = [...callers.slice(0, CALLERS_SHOWN), ...(own === undefined ? [] : [own])];
  return `${node} uses ${api}, which is not simulated.${chain.length === 0 ? "" : ` It is called by ${chain.join(", from ")}.`}`;
}

/** Other languages word their errors in too many ways, so only a missing package and a missing file get advice. */
function diagnoseForeign(output: string, { name, foreign }: NodeDraft): Omit<Obstacle, "text"> {
  const install = foreign?.install ?? [];
  const module = /No module named '?([\w.]+)/.exec(output)?.[1];
  if (module !== undefined && install.length > 0) return { kind: "install", commands: install };
  const file =
    /No such file or directory[^\n/]*?\s'?(\/[\w./-]+)|(?<![\w.])(\/[\w./-]+)'?: no such file or directory/i.exec(
      output,
    );
  const path = file?.[1] ?? file?.[2];
  if (path === undefined) return { kind: "other" };
  return { kind: "other", advice: `supply ${path} with files: { ${path}: FILE } on ${name}` };
}

function diagnoseMissingFile(
  text: string,
  { run = "", cwd = dirname(run), loaders }: NodeDraft,
  project: string,
): Omit<Obstacle, "text"> | undefined {
  const missing = /(?:Cannot find (?:module|package)|Invalid module) ['"]([^'"]+)/.exec(text)?.[1];
  if (missing !== undefined && !/^[./]/.test(missing)) {
    const loader = findCustomLoader(loaders);
    const isDeclared = listAncestors(cwd)
      .flatMap(listDependencies)
      .some((name) => `${missing}/`.startsWith(`${name}/`));
    if (isDeclared || (loader === undefined && !NO_PACKAGE.test(missing)))
      return { kind: "install", commands: [findPreparation(project, findPackageFolder(cwd)).install] };
    return {
      kind: "source",
      advice: `list the alias ${missing} under compilerOptions.paths of a jsconfig.json, because the simulator does not run ${loader ?? "module hooks"}`,
    };
  }
  // `require` names the path as it is written, and `import` from the working directory.
  const requirer = /^Require stack:\n- (.*)/m.exec(text)?.[1];
  const path = missing && resolve(cwd, requirer === undefined ? "." : dirname(requirer), missing);
  const other = path && findOtherCase(path);
  if (other)
    return {
      kind: "source",
      advice: `spell the import like its file, ${formatPath(project, other)}, because Linux tells capital letters from small ones`,
    };
  if (missing === undefined && !/ENOENT.*[\\/](dist|build|out|\.next)[\\/]/.test(text)) return undefined;
  const build = missing?.includes("node_modules") === true ? undefined : findBuild(project, run);
  return build === undefined ? { kind: "other" } : { kind: "build", commands: [build] };
}

/** The file that macOS and Windows would find for a path that Linux does not, with or without its extension. */
function findOtherCase(path: string): string | undefined {
  const parent = isFolder(dirname(path)) ? dirname(path) : findOtherCase(dirname(path));
  if (parent === undefined || !isFolder(parent)) return undefined;
  const wanted = basename(path).toLowerCase();
  const name = readdirSync(parent).find((entry) =>
    [entry, parse(entry).name].some((one) => one.toLowerCase() === wanted),
  );
  const found = name && join(parent, name);
  return found && !found.startsWith(path) ? found : undefined;
}

function diagnose(text: string, node: string, variables: Readonly<Record<string, string>>): Omit<Obstacle, "text"> {
  const outside = /ENOENT.*'(\/[^']+)'/.exec(text)?.[1];
  if (outside !== undefined && !existsSync(dirname(outside)))
    return {
      kind: "other",
      advice: `supply ${outside}, which only the container has, with files: { ${outside}: FILE } on ${node}`,
    };
  if (/relation .* does not exist|Table .* doesn't exist/.test(text))
    return {
      kind: "other",
      advice: "create the tables: name your SQL files in config.init of the database, or run your migrations as a node",
    };
  const port = /ECONNREFUSED (?:127\.0\.0\.1|::1):(\d+)/.exec(text)?.[1];
  if (port !== undefined)
    return {
      kind: "other",
      advice: `add a node for port ${port}, and lead ${node} to it with localhost: { ${port}: NODE }`,
    };
  const host = /ENOTFOUND (\S+)/.exec(text)?.[1];
  if (host !== undefined) return { kind: "other", advice: `add a node with aliases: [${host}], such as an http-stub` };
  const names = [...new Set(text.match(VARIABLE))];
  const unset = names.filter((name) => !variables[name]);
  const wanted = unset.length > 0 ? unset : names;
  return wanted.length === 0
    ? { kind: "other" }
    : { kind: "other", advice: `set ${wanted.join(", ")} under env of ${node}` };
}
