// Starts a draft once in the simulator, to learn its port and the first thing that stops it.
import { resolve } from "node:path";
import { runScenario } from "../../runner/run-scenario.ts";
import type { Steering } from "../../lab/run/extension.ts";
import type { ScenarioInput } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { createMask } from "../../lab/secrets/find-secrets.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { RunResult } from "../../results/result.ts";
import { listWarnings } from "../../results/warnings.ts";
import type { Status, Terminal } from "../terminal.ts";
import { createScenario } from "./format-scenarios.ts";
import { findErrorLine, findNativeUse, findObstacle, type BootObservations } from "./obstacle.ts";
import { findUnprepared } from "./preparation.ts";
import type { Obstacle, StackDraft } from "./stack-draft.ts";
import { CAN_RUN_COMMANDS, withRealNode } from "./real-node.ts";

export interface Boot {
  /** The draft, with the port and the account of the database that its service was seen to use. */
  readonly stack: StackDraft;
  /** The things that worked, a line each. */
  readonly successes: readonly string[];
  readonly gaps: readonly string[];
  readonly obstacle: Obstacle | undefined;
  /** True if a program looked up a host that no node has. */
  readonly lacksHost?: boolean;
}

const LINES_KEPT = 200;
/** One for the user of the database, one for its name, one for a seed, and one for the port. Each node may also become a command. */
const CORRECTIONS_MAX = 4;

export async function bootStack(stack: StackDraft, folder: string, terminal: Terminal): Promise<Boot> {
  const early = findUnprepared(resolve(folder), stack.nodes);
  if (early !== undefined) return { stack, successes: [], gaps: [], obstacle: early };
  return terminal.withStatus(({ signal, show }) => {
    // A log gets a line for each text that is shown, however often the stack starts.
    let isShown = false;
    const describe = (): string => {
      isShown = true;
      return `Starting ${stack.name} in the simulator`;
    };
    const onTime = (): void => {
      if (!isShown) show(describe);
    };
    return correctStack(stack, resolve(folder), (draft) => observe(draft, { signal, onTime }));
  });
}

/** Starts the stack until nothing that it shows changes the draft. */
async function correctStack(
  stack: StackDraft,
  project: string,
  start: (draft: StackDraft) => Promise<BootObservations>,
): Promise<Boot> {
  let current = stack;
  try {
    let observed = await start(stack);
    for (let count = 0; count < CORRECTIONS_MAX + stack.nodes.length; count++) {
      const native = CAN_RUN_COMMANDS ? findNativeUse(current, observed) : undefined;
      const corrected = native
        ? withRealNode(current, native, project)
        : withObservedAccount(withObservedPort(current, observed), observed);
      const next = corrected === current ? withoutFailedSeed(current, observed) : corrected;
      if (next === current) break;
      current = next;
      observed = await start(current);
    }
    const { result } = observed;
    const mask = createMask({ result });
    const gaps = [
      ...listMissingRoute(current, observed),
      ...listWorkerErrors(current, observed),
      ...listOtherVersions(current, result),
      ...(result.notes ?? []),
    ].map(mask);
    return {
      stack: current,
      successes: listSuccesses(current, observed),
      gaps,
      obstacle: findObstacle(current, observed, { mask, project }),
      lacksHost: listWarnings(result).some(({ kind }) => kind === "unknown-host"),
    };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return {
      stack: current,
      successes: [],
      gaps: listOldImages(stack, error),
      obstacle: { kind: "scenario", text: error.message },
    };
  }
}

/** MySQL 8 rejects statements that were usual before it, such as a GRANT that creates its user. */
function listOldImages({ nodes }: StackDraft, { code }: ScenarioError): string[] {
  const old = nodes.filter(({ program, version }) => code === "MYSQL_INIT" && program === "mysql" && version === "5");
  return old.map(
    ({ name }) =>
      `${name}: its image is MySQL 5, but the simulator runs MySQL 8 or later. program: mariadb accepts most scripts for MySQL 5.`,
  );
}

async function observe(
  stack: StackDraft,
  { signal, onTime }: Pick<Status, "signal"> & { readonly onTime: () => void },
): Promise<BootObservations> {
  const ports = new Map<string, number[]>();
  const lines = new Map<string, string[]>();
  const errors = new Map<string, string>();
  const exits = new Map<string, number>();
  const steady = new Map<string, boolean>();
  const statuses: number[] = [];
  const refusedAddons = new Map<string, Set<string>>();
  const crashed = new Set<string>();
  let stop = (): void => undefined;
  const connect = ({ cluster }: Steering): void => {
    stop = () => cluster.kernel.stop();
    cluster.asideListeners.push((id, aside) => {
      if (aside.type === "addon-refused") refusedAddons.set(id, new Set(refusedAddons.get(id)).add(aside.name));
      else if (aside.type === "addon-replaced") refusedAddons.get(id)?.delete(aside.name);
    });
    const { onListen } = cluster;
    cluster.onListen = (id, port) => {
      if (port !== undefined) ports.set(id, [...(ports.get(id) ?? []), port]);
      onListen?.(id, port);
    };
  };
  const listener: TraceListener = {
    triggers: ["point:stdout", "point:stderr", "complete", "state"],
    on(record) {
      if (record.kind === "state" && record.key === "process") steady.set(record.node, !steady.has(record.node));
      if (record.kind === "state" && record.fields["reason"] === "uncaught") {
        // The start has failed by now, and a supervisor would repeat it for minutes.
        if (crashed.has(record.node)) stop();
        crashed.add(record.node);
      }
      if (record.kind === "point" && record.name === "stderr" && !errors.has(record.node)) {
        const error = findErrorLine(String(record.fields["text"]));
        if (error !== undefined) errors.set(record.node, error);
      }
      if (record.kind === "point")
        lines.set(record.node, [...(lines.get(record.node) ?? []).slice(-LINES_KEPT), String(record.fields["text"])]);
      else if (record.kind === "complete") statuses.push((record.value as { status?: number } | null)?.status ?? 0);
      else if (record.kind === "state" && record.fields["reason"] === "exit")
        exits.set(record.node, Number(record.fields["code"]));
    },
  };
  const input = JSON.parse(JSON.stringify(createScenario(stack, resolve()))) as ScenarioInput;
  const { result } = await runScenario(input, {
    seed: "1",
    extensions: [() => ({ connect })],
    listeners: [listener],
    signal,
    onTime,
    guardsMemory: true,
  });
  return { result, ports, lines, errors, exits, steady, refusedAddons, status: statuses.at(-1) };
}

/** The draft with another port, if the guess was wrong. */
function withObservedPort(stack: StackDraft, { ports }: BootObservations): StackDraft {
  const { front } = stack;
  const own = front && (ports.get(front.name) ?? ports.get(`${front.name}1`));
  if (front !== undefined && (own === undefined || own.includes(front.port))) return stack;
  const server = front ?? stack.nodes.find(({ run, name }) => run !== undefined && ports.has(name));
  const port = (own ?? ports.get(server?.name ?? ""))?.[0];
  if (server === undefined || port === undefined) return stack;
  const nodes = stack.nodes.map((node) => {
    if (node.program === "load-balancer")
      return { ...node, config: { ...node.config, to: String(node.config?.["to"]).replace(/\d+$/, `${port}`) } };
    const ports = Object.entries(node.localhost ?? {}).map(
      ([from, to]) => [to === server.name ? port : from, to] as const,
    );
    return { ...node, localhost: Object.fromEntries(ports) };
  });
  return { ...stack, nodes, front: { ...front, name: server.name, port } };
}

/** The draft with the user or the database that PostgreSQL was asked for, whose name may stand in the code. */
function withObservedAccount(stack: StackDraft, { result }: BootObservations): StackDraft {
  const refusals = (result.notes ?? []).map((note) =>
    /^(\S+) refused a connection .*?: (role|database) "(.*)" does not exist/.exec(note),
  );
  const [, id, kind, name] = refusals.find((match) => match !== null) ?? [];
  if (name === undefined) return stack;
  const key = kind === "role" ? "user" : "database";
  return {
    ...stack,
    nodes: stack.nodes.map((node) => (node.name === id ? { ...node, config: { ...node.config, [key]: name } } : node)),
  };
}

/** The draft without a seed that fails, as many do unless a variable allows them. */
function withoutFailedSeed(stack: StackDraft, { result, exits }: BootObservations): StackDraft {
  const findError = (name: string): string | undefined => result.errors?.find(({ node }) => node === name)?.message;
  const seed = stack.nodes.find(
    ({ name, isOptional }) => isOptional === true && (findError(name) !== undefined || (exits.get(name) ?? 0) !== 0),
  );
  if (seed === undefined) return stack;
  const reason = findError(seed.name)?.split("\n")[0]?.slice(0, 200) ?? `exit code ${exits.get(seed.name) ?? 1}`;
  const nodes = stack.nodes
    .filter((node) => node !== seed)
    .map((node) => ({
      ...node,
      after: node.after?.flatMap((name) => (name === seed.name ? (seed.after ?? []) : name)),
    }));
  const gap = createMask({ result })(`${seed.name}: left out, because it fails: ${reason}`);
  return { ...stack, nodes, gaps: [...stack.gaps, gap] };
}

function listSuccesses(
  { nodes, front }: StackDraft,
  { ports, exits, errors, steady, status, result }: BootObservations,
): string[] {
  return nodes.flatMap(({ name, run, isSetUp }) => {
    const id = result.nodes.some((node) => node.id === name) ? name : `${name}1`;
    const [port] = ports.get(id) ?? [];
    const hasEnded = run !== undefined && exits.get(id) === 0 && name !== front?.name;
    if (hasEnded) return isSetUp === true || !errors.has(id) ? `${name} runs to its end` : [];
    const isWorking = run !== undefined && name !== front?.name && steady.get(id) === true;
    if (port === undefined) return isWorking ? `${name} keeps running, and listens on no port` : [];
    const isAnswering = name === front?.name && status !== undefined && status > 0 && status < 500 && status !== 404;
    return isAnswering
      ? `${name} answers GET ${front.health ?? front.route ?? "/"} with ${status}`
      : `${name} listens on port ${port}`;
  });
}

function listMissingRoute({ front }: StackDraft, { status }: BootObservations): string[] {
  if (front === undefined || status !== 404) return [];
  return [
    `${front.name}: GET ${front.health ?? front.route ?? "/"} gets 404. Request a route that it has. If it listens before it mounts its routes, also give it ready: { request: GET /ROUTE }.`,
  ];
}

/** A worker answers no request, so only its output shows that it catches an error in place of doing its job. */
function listWorkerErrors({ nodes }: StackDraft, { ports, exits, steady, errors }: BootObservations): string[] {
  return nodes.flatMap(({ name, isSetUp }) => {
    const id = steady.has(name) ? name : `${name}1`;
    const hasEnded = exits.get(id) === 0 && isSetUp !== true;
    const error = (steady.get(id) === true || hasEnded) && !ports.has(id) ? errors.get(id) : undefined;
    return error === undefined
      ? []
      : `${name} prints an error${hasEnded ? " and exits" : ""} without any fault: ${error}`;
  });
}

function listOtherVersions({ nodes }: StackDraft, result: RunResult): string[] {
  return nodes.flatMap(({ name, version, program = "" }) => {
    const software = result.nodes.find(({ id }) => id === name || id === `${name}1`)?.software;
    if (version === undefined || software === undefined || /\d+/.exec(software)?.[0] === version) return [];
    return `${name}: its image has version ${version}, but this machine's ${software} runs; FAULTLINE_${program.toUpperCase()} names another one.`;
  });
}
