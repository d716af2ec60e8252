// Moves a service that needs a native add-on, or any other refused call, from the simulated Node.js to the real one, as a `command` node.
import { formatPath } from "./files.ts";
import type { NodeDraft, StackDraft } from "./stack-draft.ts";
import { findAddresses, listDatabases, STORE_NAMES, STORES } from "./stores/addresses.ts";

export const CAN_RUN_COMMANDS = process.platform === "linux" && process.arch === "x64";

/** A command has the folders of the system and of its project already. */
const PRESENT_FOLDER = /^\/(?:usr|s?bin|lib|lib64|app|etc|dev|proc|run|var\/run)(?:\/|$)/;
const LOCAL_ADDRESS = /(?<=^|@|\/\/)(?:localhost|127\.0\.0\.1)(?::(\d+))?(?=$|[/?])/;

export interface NativeUse {
  readonly node: NodeDraft;
  /** Such as `the native add-on sharp`. */
  readonly what: string;
}

export function withRealNode(stack: StackDraft, { node, what }: NativeUse, project: string): StackDraft {
  // Without a database server, migrations write a file. So they must run on the disk of their service.
  const sharesDisk = listDatabases(stack.nodes).length === 0;
  const owner = sharesDisk && node.isSetUp === true ? stack.nodes.find(({ name }) => name === node.owner) : undefined;
  const service = owner ?? node;
  const steps = stack.nodes.filter((step) => sharesDisk && step.isSetUp === true && step.owner === service.name);
  const isStep = (name: string): boolean => steps.some((step) => step.name === name);
  const moved: NodeDraft = {
    ...service,
    real: { command: toCommand(service), init: steps.map((step) => toStepCommand(step, service)), project },
    after: [...new Set([...steps, service].flatMap(({ after = [] }) => after))].filter((name) => !isStep(name)),
    env: { ...service.env, ...replaceLocalAddresses(service) },
    localhost: {},
    config: { volumes: service.volumes?.filter((path) => !PRESENT_FOLDER.test(path)) },
  };
  const nodes = stack.nodes
    .filter(({ name }) => !isStep(name))
    .map((other) =>
      other === service ? moved : { ...other, after: other.after?.map((name) => (isStep(name) ? service.name : name)) },
    );
  const note = `${service.name}: it uses ${what}, so it runs as a command on the real Node.js, which is slower, needs Linux and shows no lines of code.`;
  return { ...stack, nodes, notes: [...stack.notes, note] };
}

function toCommand({ run = "", cwd = "", args = [], loaders = [] }: NodeDraft): string[] {
  return ["node", ...loaders, formatPath(cwd, run), ...args];
}

/** A step keeps its own folder and variables. */
function toStepCommand(step: NodeDraft, { cwd = "", env = {} }: NodeDraft): string[] {
  const own = [
    ...(step.cwd === cwd ? [] : [`--chdir=${formatPath(cwd, step.cwd ?? cwd)}`]),
    ...Object.entries(step.env ?? {}).flatMap(([key, value]) => (env[key] === value ? [] : `${key}=${value}`)),
  ];
  return own.length === 0 ? toCommand(step) : ["env", ...own, ...toCommand(step)];
}

/** The `localhost` of a command is its own machine, so its variables must name the stores. */
export function replaceLocalAddresses({ name, variables = {}, localhost = {} }: NodeDraft): Record<string, string> {
  const replaced: Record<string, string> = {};
  for (const [key, value] of Object.entries(variables)) {
    const match = LOCAL_ADDRESS.exec(value);
    if (match === null) continue;
    const isBareHost = match[0] === value && match[1] === undefined;
    const portKey = key.replace(/(?:_?HOST(?:NAME)?)?$/, (ending) => (ending.startsWith("H") ? "PORT" : "_PORT"));
    const store = STORE_NAMES.find(
      (kind) => STORES[kind].port in localhost && findAddresses(kind, { [key]: value }).length > 0,
    );
    const local = match[1] ?? (isBareHost ? variables[portKey] : undefined) ?? `${store ? STORES[store].port : ""}`;
    const [host, port = local] = localhost[local]?.split(":") ?? [];
    if (host === undefined || host === name) continue;
    replaced[key] = isBareHost ? host : value.replace(LOCAL_ADDRESS, `${host}:${port}`);
    if (isBareHost && port !== local) replaced[portKey] = port;
  }
  return replaced;
}
