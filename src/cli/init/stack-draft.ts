import { existsSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { Document, isCollection, visit } from "yaml";

/** A group of nodes. Paths are absolute. */
export interface NodeDraft {
  readonly name: string;
  readonly program?: string;
  readonly run?: string;
  readonly args?: readonly string[] | undefined;
  readonly cwd?: string;
  readonly count?: number | undefined;
  readonly aliases?: readonly string[] | undefined;
  readonly after?: readonly string[] | undefined;
  readonly ready?: string | undefined;
  readonly restart?: string | undefined;
  readonly envFile?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly config?: Readonly<Record<string, unknown>>;
  /** Files and folders for `config.init`. */
  readonly init?: readonly string[];
}

/** The HTTP service that receives the first workload. */
export interface Front {
  readonly name: string;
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
  readonly front: Front | undefined;
  /** Parts of the project that the scenario lacks, a line each. */
  readonly gaps: readonly string[];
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

/** The scenario files for a stack, by name: the stack without faults and, for an HTTP service, a rolling deployment. */
export function formatScenarios(stack: StackDraft, folder: string): Map<string, string> {
  const { name, nodes, front } = stack;
  const format = (own: string, about: string, groups: readonly NodeDraft[], rest: object): [string, string] => [
    own,
    formatYaml({ name: own, about, nodes: groups.map((node) => formatNode(node, folder)), ...rest }, stack),
  ];
  const calm = "The services start and run without faults.";
  if (front === undefined)
    return new Map([format(name, calm, nodes, { checks: ["no-uncaught-exception"], duration: "20s" })]);
  const load = (target: string): object => ({
    workload: [
      {
        kind: "http",
        target,
        clients: 2,
        rate: "5/s",
        until: "20s",
        steps: [createStep(front)],
      },
    ],
  });
  const checks = ["all", { never: { request: "failed" } }];
  const existing = nodes.find(({ program }) => program === "load-balancer");
  const balancer = existing ?? createBalancer(nodes.some((node) => node.name === "lb") ? "balancer" : "lb", front);
  const doubled = nodes.map((node) =>
    node.name === front.name ? { ...node, count: Math.max(2, node.count ?? 1) } : node,
  );
  const rolling = {
    kind: "rolling-restart",
    nodes: [front.name],
    how: "stop",
    grace: front.grace,
    down: "1s",
    gap: "4s",
    at: ["2s", "3s"],
  };
  return new Map([
    format(name, calm, nodes, {
      ...load(existing === undefined ? `http://${front.name}:${front.port}` : `http://${existing.name}`),
      checks,
    }),
    format(
      `${name}-deploy`,
      `No request fails while ${front.name} is deployed. After SIGTERM it must serve on until the balancer notices.`,
      existing === undefined ? [...doubled, balancer] : doubled,
      {
        ...load(`http://${balancer.name}`),
        faults: [rolling],
        checks,
      },
    ),
  ]);
}

/** Without a health check the path is a guess, so every answer of the service itself counts. */
function createStep({ health, route = "/" }: Front): object {
  return health === undefined
    ? { request: `GET ${route}`, expect: [200, 204, 301, 302, 401, 403, 404] }
    : { request: `GET ${health}` };
}

export function createBalancer(name: string, { name: group, port, health }: Front): NodeDraft {
  return { name, program: "load-balancer", config: { to: `${group}:${port}`, health } };
}

/** Leaves out the keys that have their default. */
function formatNode({ run, cwd, envFile = [], init = [], ...node }: NodeDraft, folder: string): object {
  const toPath = (path: string): string =>
    relative(folder, path)
      .replaceAll("\\", "/")
      .replace(/^(?!\.\.(\/|$))/, "./");
  const { name, program, args, count, env, config, ...others } = node;
  const all = {
    name,
    program,
    run: run === undefined ? undefined : toPath(run),
    args,
    cwd: cwd === undefined || cwd === findPackageFolder(run ?? "") ? undefined : toPath(cwd),
    count: count === 1 ? undefined : count,
    ...others,
    envFile: envFile.map(toPath),
    env,
    config: config && withoutUndefined({ ...config, init: init.length > 1 ? init.map(toPath) : init.map(toPath)[0] }),
  };
  return Object.fromEntries(
    Object.entries(all).filter(([, value]) => typeof value !== "object" || Object.keys(value).length > 0),
  );
}

function withoutUndefined(values: object): object {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));
}

/** The default working directory of a node. */
function findPackageFolder(path: string): string | undefined {
  const folder = dirname(path);
  if (folder === path) return undefined;
  return existsSync(join(folder, "package.json")) ? folder : findPackageFolder(folder);
}

function formatYaml(scenario: object, { origin, gaps }: StackDraft): string {
  const document = new Document(scenario, { aliasDuplicateObjects: false });
  visit(document, {
    Pair(_, { key, value }, path) {
      if (String(key) === "expect" && isCollection(value)) value.flow = true;
      // Document, scenario, its pair, the list, and the entry.
      if (path.length === 5 && isCollection(value) && String(key) !== "env" && String(key) !== "steps")
        value.flow = true;
    },
  });
  const comments = [`Written by faultline init from ${origin}.`, ...gaps].map(
    (line) => `# ${line.replace(/\s+/g, " ")}\n`,
  );
  const body = document.toString({ lineWidth: 0, flowCollectionPadding: false });
  return `# yaml-language-server: $schema=../node_modules/faultline/schema/scenario.json\n${comments.join("")}${body}`;
}
