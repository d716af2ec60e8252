// Starts a draft once in the simulator, to learn its port and the first thing that stops it.
import { resolve } from "node:path";
import type { Steering } from "../../lab/run/extension.ts";
import type { ScenarioInput } from "../../lab/scenario/model.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { createMask } from "../../catalog/find-secrets.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../results/result.ts";
import { listWarnings } from "../../results/warnings.ts";
import type { Status, Terminal } from "../terminal.ts";
import { nameClient } from "./client-template.ts";
import { createScenario } from "./format-scenarios.ts";
import { findErrorLine, findNativeUse, findObstacle, type BootObservations } from "./obstacle.ts";
import { findUnprepared } from "./preparation.ts";
import { isProcess, type NodeDraft, type Obstacle, type StackDraft } from "./stack-draft.ts";
import { CAN_RUN_COMMANDS, withRealNode } from "./real-node.ts";
import { examine } from "../../examine/examine.ts";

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

/** Asks a service once a second whether it serves by now. */
const WARM_UP_LOAD = { rate: "1/s", rounds: 30 };
/** A health check that has not passed by then is not repeated for another eight minutes. */
const HEALTHY_BY: Micros = 120_000_000;

/** The errors of a request that say nothing about the protocol. With any other, the server has hung up or has sent other bytes than HTTP. */
const NO_REACTION = /^(timeout|ETIMEDOUT|ECONNREFUSED|ENOTFOUND|EAI_AGAIN)/;

const NEEDS_LINUX: Obstacle = {
  kind: "source",
  text: "A program in another language than Node.js runs only on Linux for x86-64.",
  advice: "open the project on such a machine, or in WSL or a container",
};

/** @param load  Keys of the workload, in place of its single round. */
type StartStack = (draft: StackDraft, load?: object) => Promise<BootObservations>;

export async function bootStack(stack: StackDraft, folder: string, terminal: Terminal): Promise<Boot> {
  const needsLinux = !CAN_RUN_COMMANDS && stack.nodes.some(({ foreign }) => foreign !== undefined);
  const early = needsLinux ? NEEDS_LINUX : findUnprepared(resolve(folder), stack.nodes);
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
    return correctStack(stack, resolve(folder), (draft, load) => observe(draft, { signal, onTime, load }));
  });
}

/** Starts the stack until nothing that it shows changes the draft. */
async function correctStack(stack: StackDraft, project: string, start: StartStack): Promise<Boot> {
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
    const waiting = await withObservedReady(current, observed, start);
    const final = waiting === current ? withoutHttpLoad(current, observed) : waiting;
    if (final !== current) {
      current = final;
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
  { signal, onTime, load }: Pick<Status, "signal"> & { readonly onTime: () => void; readonly load: object | undefined },
): Promise<BootObservations> {
  const ports = new Map<string, number[]>();
  const lines = new Map<string, string[]>();
  const errors = new Map<string, string>();
  const exits = new Map<string, number>();
  const steady = new Map<string, boolean>();
  const answer: { status?: number; since: Micros; isOtherProtocol: boolean } = { since: 0, isOtherProtocol: false };
  const frontIds = [stack.front?.name, `${stack.front?.name ?? ""}1`];
  let frontStart: Micros | undefined;
  const refusedAddons = new Map<string, Set<string>>();
  const crashed = new Set<string>();
  let stop = (): void => undefined;
  const connect = ({ cluster }: Steering): void => {
    stop = () => cluster.kernel.stop();
    if (typeof findFrontNode(stack)?.ready === "object")
      cluster.at(HEALTHY_BY, () => {
        if (answer.status === undefined) stop();
      });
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
      if (record.kind === "state" && record.key === "process" && frontIds.includes(record.node))
        frontStart ??= record.time;
      // A server such as gunicorn listens before it loads the application that fails.
      const hasGivenUp = record.kind === "state" && ports.has(record.node) && Number(record.fields["code"]) > 0;
      if (hasGivenUp || (record.kind === "state" && record.fields["reason"] === "uncaught")) {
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
      else if (record.kind === "complete") {
        const { status = 0, error } = (record.value ?? {}) as { status?: number; error?: string };
        answer.isOtherProtocol = error !== undefined && !NO_REACTION.test(error);
        if (status !== answer.status) Object.assign(answer, { status, since: record.time });
        if (load !== undefined && status > 0 && status < 400) stop();
      } else if (record.kind === "state" && record.fields["reason"] === "exit")
        exits.set(record.node, Number(record.fields["code"]));
    },
  };
  const input = JSON.parse(JSON.stringify(createScenario(stack, resolve(), load))) as ScenarioInput;
  const { result } = await examine({
    scenario: input,
    seed: "1",
    extensions: [() => ({ connect })],
    listeners: [listener],
    signal,
    onTime,
    guardsMemory: true,
  });
  const statusAfter = answer.since - (frontStart ?? 0);
  return {
    result,
    ports,
    lines,
    errors,
    exits,
    steady,
    refusedAddons,
    status: answer.status,
    isOtherProtocol: answer.isOtherProtocol,
    statusAfter,
  };
}

function findFrontNode({ nodes, front }: StackDraft): NodeDraft | undefined {
  return nodes.find(({ name }) => name === front?.name);
}

/** The draft with `ready`, if its service fails requests only for a while after it has opened its port. */
async function withObservedReady(stack: StackDraft, first: BootObservations, start: StartStack): Promise<StackDraft> {
  const { front } = stack;
  const server = findFrontNode(stack);
  const isServed = (status: number): boolean => status > 0 && status < 500;
  if (front === undefined || server === undefined || server.ready !== undefined) return stack;
  const hasCrashed = (first.result.errors ?? []).length > 0 || [...first.exits.values()].some((code) => code !== 0);
  if (first.status === undefined || (isServed(first.status) && first.status !== 404) || hasCrashed) return stack;
  const { status = 0, statusAfter } = await start(stack, WARM_UP_LOAD);
  if (!isServed(status) || status === first.status) return stack;
  const request = `GET ${front.health ?? front.route ?? "/"}`;
  const seconds = Math.ceil(statusAfter / 1_000_000);
  // A probe takes only a status below 400. One more second covers a slower start with another seed.
  const ready = status < 400 ? { request } : `${seconds + 1}s`;
  const note = `${server.name}: ${request} gets ${first.status || "no answer"} when its port opens, and ${status} within ${seconds} s of its start, so its clients wait for ready.`;
  const nodes = stack.nodes.map((node) => (node === server ? { ...node, ready } : node));
  return { ...stack, nodes, notes: [...stack.notes, note] };
}

/** The draft without its HTTP requests, if its service runs steadily and speaks another protocol. */
function withoutHttpLoad(stack: StackDraft, { isOtherProtocol, steady }: BootObservations): StackDraft {
  const { front } = stack;
  if (front === undefined || !isOtherProtocol || (front.health ?? front.route) !== undefined) return stack;
  if ((steady.get(front.name) ?? steady.get(`${front.name}1`)) !== true) return stack;
  const gap = `${front.name}: port ${front.port} does not speak HTTP, so its load is ${nameClient(stack)}, which only connects. Fill in your requests there.`;
  return { ...stack, front: undefined, awaitsClient: front, gaps: [...stack.gaps, gap] };
}

/** The draft with another port, if the guess was wrong. */
function withObservedPort(stack: StackDraft, { ports }: BootObservations): StackDraft {
  const { front } = stack;
  const own = front && (ports.get(front.name) ?? ports.get(`${front.name}1`));
  if (front !== undefined && (own === undefined || own.includes(front.port))) return stack;
  const server = front ?? stack.nodes.find((node) => isProcess(node) && ports.has(node.name));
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
  return nodes.flatMap((draft) => {
    const { name, isSetUp } = draft;
    const id = result.nodes.some((node) => node.id === name) ? name : `${name}1`;
    const [port] = ports.get(id) ?? [];
    const hasEnded = isProcess(draft) && exits.get(id) === 0 && name !== front?.name;
    if (hasEnded) return isSetUp === true || !errors.has(id) ? `${name} runs to its end` : [];
    const isWorking = isProcess(draft) && name !== front?.name && steady.get(id) === true;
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
