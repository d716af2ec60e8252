// Turns a draft into the data and the text of scenarios.
import { isAbsolute } from "node:path";
import { Document, isCollection, isScalar, isSeq, visit } from "yaml";
import { nameClient } from "./client-template.ts";
import { findPackageFolder, formatPath } from "./files.ts";
import {
  createBalancer,
  findFreeName,
  OPEN_FILE,
  OPEN_PROGRAM,
  type FrontService,
  type NodeDraft,
  type StackDraft,
} from "./stack-draft.ts";
import { asSlowLoad, SLOW_LOAD_LENGTH } from "../../suite/incidents/incident-base.ts";
import { quotePlaceholders } from "../../sim/node/loader/environment.ts";

/** Without a health check the path is a guess, so every answer of the service itself counts. */
const ANY_ANSWER = ["2xx", "3xx", 400, 401, 403, 404];

const ONE_ROUND = { rounds: 1 };

export const EXAMPLE_STEP = '- { request: POST /orders, json: { id: "{uuid}" } }';

/** The scenario files for a stack, by name: the stack with its incidents and, on request, a rolling deployment. */
export function formatScenarios(stack: StackDraft, folder: string, withDeployment: boolean): Map<string, string> {
  const { front } = stack;
  const scenarios = [
    withClient(asSuite(createScenario(stack, folder), stack), stack),
    ...(withDeployment && front ? [createDeployment(stack, front, folder)] : []),
  ];
  return new Map(scenarios.map((scenario) => [scenario.name, formatYaml(scenario, stack)]));
}

type Scenario = { readonly name: string } & Readonly<Record<string, unknown>>;

/** The stack without faults, with paths that start at a folder. */
export function createScenario({ name, nodes, front }: StackDraft, folder: string, load: object = ONE_ROUND): Scenario {
  const common = { name, about: "The services start and run without faults.", nodes: formatNodes(nodes, folder) };
  if (front === undefined) return { ...common, checks: ["all"], duration: SLOW_LOAD_LENGTH };
  const balancer = nodes.find(({ program }) => program === "load-balancer");
  const target =
    balancer === undefined ? `http://${front.host ?? front.name}:${front.port}` : `http://${balancer.name}`;
  return {
    ...common,
    workload: [{ kind: "http", target, clients: 1, ...load, mayEndEarly: true, steps: [createStep(front)] }],
    checks: ["all"],
  };
}

function asSuite(scenario: Scenario, { nodes }: StackDraft): Scenario {
  const workload = (scenario["workload"] as object[] | undefined)?.map(asSlowLoad);
  const awaited = nodes.flatMap(({ after = [] }) => after);
  const hasSetUp = nodes.some(({ name, isSetUp }) => isSetUp === true && awaited.includes(name));
  return {
    ...scenario,
    about: "The services survive each incident.",
    ...(workload && { workload }),
    ...(hasSetUp && { snapshot: true }),
    incidents: "all",
  };
}

function withClient(scenario: Scenario, stack: StackDraft): Scenario {
  if (stack.awaitsClient === undefined) return scenario;
  const { duration, incidents, ...others } = scenario;
  return { ...others, name: scenario.name, workload: [{ run: `./${nameClient(stack)}`, until: duration }], incidents };
}

function createDeployment({ name, nodes }: StackDraft, front: FrontService, folder: string): Scenario {
  const existing = nodes.find(({ program }) => program === "load-balancer");
  const balancer = existing ?? createBalancer(findFreeName(["lb", "balancer"], nodes), front);
  const doubled = nodes.map((node) =>
    node.name === front.name ? { ...node, count: Math.max(2, node.count ?? 1) } : node,
  );
  const rolling = {
    nodes: [front.name],
    how: "stop",
    grace: front.grace,
    down: "1s",
    gap: "4s",
    at: ["2s", "3s"],
    since: "ready",
  };
  return {
    name: `${name}-deploy`,
    about: `No request fails while ${front.name} is deployed. After SIGTERM it must serve on until the balancer notices.`,
    nodes: formatNodes(existing === undefined ? [...doubled, balancer] : doubled, folder),
    workload: [
      {
        kind: "http",
        target: `http://${balancer.name}`,
        clients: 2,
        rate: "5/s",
        until: "20s",
        steps: [createStep(front)],
      },
    ],
    faults: [{ kind: "rolling-restart", ...rolling }],
    checks: ["all", { never: { request: "failed" } }],
  };
}

function createStep({ health, route = "/" }: FrontService): object {
  return health === undefined
    ? { request: `GET ${route}`, expect: ANY_ANSWER }
    : { request: `GET ${health}`, expect: "2xx" };
}

/** Leaves out the keys that have their default. Equal variables are one object, which YAML writes once. */
function formatNodes(nodes: readonly NodeDraft[], folder: string): object[] {
  const toPath = (path: string): string =>
    isAbsolute(path) ? formatPath(folder, path).replace(/^(?!\.\.(\/|$))/, "./") : path;
  const shared = new Map(
    nodes.map((node) => {
      const env = escapeVariables(node);
      return [JSON.stringify(env), env];
    }),
  );
  return nodes.map(
    ({ name, program, run, args, cwd, count, aliases, after, ready, restart, localhost, real, ...node }) => {
      const init = (node.init ?? []).map(toPath);
      const all = {
        name,
        program,
        ...(real === undefined
          ? { run: run && toPath(run), args: args?.map(escapeBraces) }
          : {
              command: real.command.map(quotePlaceholders),
              init: real.init.map((words) => words.map(quotePlaceholders)),
            }),
        cwd:
          cwd === undefined ||
          (real === undefined && cwd === findPackageFolder(run ?? "") && run?.includes("node_modules") !== true)
            ? undefined
            : toPath(cwd),
        count: count === 1 ? undefined : count,
        aliases,
        after,
        ready,
        restart,
        stopGrace: node.stopGrace,
        localhost,
        envFile: node.envFile?.map(toPath),
        files: Object.fromEntries<unknown>([
          ...Object.entries(node.files ?? {}).map(([path, source]) => [path, toPath(source)] as const),
          ...Object.entries(node.texts ?? {}).map(([path, text]) => [path, { text: quotePlaceholders(text) }] as const),
        ]),
        env: shared.get(JSON.stringify(escapeVariables({ ...node, name, ...(real && { real }) }))),
        config: withoutEmpty({
          folder: real && toPath(real.project),
          ...node.config,
          stopSignal: real && node.stopSignal,
          init: init.length > 1 ? init : init[0],
        }),
      };
      return withoutEmpty(all);
    },
  );
}

function escapeVariables({ env, real }: NodeDraft): Record<string, string> | undefined {
  const escape = real === undefined ? escapeBraces : quotePlaceholders;
  return env && Object.fromEntries(Object.entries(env).map(([name, value]) => [name, escape(value)]));
}

/** A scenario would replace these names by those of the node. */
function escapeBraces(text: string): string {
  return text.replace(/\{(id|index|peers)\}/g, "{$&}");
}

function withoutEmpty(values: object): object {
  const isEmpty = (value: unknown): boolean =>
    value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
  return Object.fromEntries(Object.entries(values).filter(([, value]) => !isEmpty(value)));
}

function formatYaml(scenario: Scenario, { origin, notes, gaps }: StackDraft): string {
  // A copy shares no object but the variables.
  const copy = JSON.parse(JSON.stringify(scenario)) as { nodes: { env?: unknown }[] };
  (scenario["nodes"] as typeof copy.nodes).forEach(({ env }, i) => env && Object.assign(copy.nodes[i] ?? {}, { env }));
  const document = new Document(copy, { anchorPrefix: "env" });
  visit(document, {
    Pair(_, { key, value }, path) {
      if (String(key) === "run" && isScalar(value) && String(value.value).endsWith(OPEN_FILE))
        value.comment = " Fill in the Node.js file that starts this service.";
      if (String(key) === "command" && isSeq(value) && String(value.items[0]) === OPEN_PROGRAM)
        value.comment = " Fill in the program that starts this service, and its arguments.";
      if (String(key) === "expect" && isCollection(value)) value.flow = true;
      if (["duration", "until"].includes(String(key)) && isScalar(value) && value.value === SLOW_LOAD_LENGTH)
        value.comment = " at least three turns of your slowest job";
      if (String(key) === "snapshot" && isScalar(value))
        value.comment = " run the migrations once, and not for each timing";
      if (String(key) === "steps" && isCollection(value) && scenario["incidents"] !== undefined)
        value.commentBefore = ` Add the requests that give your service work, as in:\n ${EXAMPLE_STEP}`;
      // Document, scenario, its pair, the list, and the entry.
      const hasText = String(key) === "files" && String(value).includes('{"text":');
      if (path.length === 5 && isCollection(value) && !["env", "steps"].includes(String(key)) && !hasText)
        value.flow = true;
    },
  });
  const comments = [`Written by faultline init from ${origin}.`, ...notes, ...gaps].map(
    (line) => `# ${line.replace(/\s+/g, " ")}\n`,
  );
  const body = document.toString({ lineWidth: 0, flowCollectionPadding: false });
  return `# yaml-language-server: $schema=../node_modules/faultline/schema/scenario.json\n${comments.join("")}${body}`;
}
