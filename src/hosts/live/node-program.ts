// A node that runs Node.js, as a real process: a user's file, the module of a client, or a built-in program.
import { lineReader } from "../../sim/node/loader/observe.ts";
import { realpathSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import type { ClientModule } from "../../sim/client-module.ts";
import { findEntryFile, findPackageFolder } from "../../sim/node/loader/entry-file.ts";
import { fillPlaceholders, type EnvValue } from "../../sim/node/loader/environment.ts";
import type { ProcessOptions } from "../../sim/node/loader/start-process.ts";
import type { Version, VersionedProgram } from "../../sim/process/node-world.ts";
import { Hosts } from "../../sim/tcp/hosts.ts";
import type { NodeEnv, NodeId, Program, RunningProgram } from "../../ports/node.ts";
import { DATA_FOLDER, type RootEntry } from "../command/root-files.ts";
import { SYSTEM_PATH } from "../command/installed.ts";
import { AgentProcess, type AgentLaunch } from "./agent-process.ts";
import type { LiveProgram, NodeIdentity } from "./live-host.ts";
import type { LiveMachine } from "./machine.ts";
import { AGENT_SCRIPT, describeNodeRoot } from "./node-root.ts";

export type NodeWork =
  /** `versions` are the files to which faults may upgrade it. */
  | { readonly type: "file"; readonly process: ProcessOptions; readonly versions?: readonly string[] }
  /** `driver` stays in the run, and calls the module in the real process. */
  | { readonly type: "client"; readonly process: ProcessOptions; readonly driver: Program<never> }
  | { readonly type: "program"; readonly name: string };

export function createLiveNodeProgram(work: NodeWork): LiveProgram {
  /** Processes that have loaded Node.js, and wait for the next start of their node. */
  const spares = new Map<NodeId, { readonly agent: AgentProcess; readonly work: NodeWork; readonly index: number }>();
  const addSpare = (machine: LiveMachine, version: NodeWork): AgentProcess => {
    const agent = new AgentProcess(machine, describeLaunch(version, machine.plan));
    spares.set(machine.plan.id, { agent, work: version, index: machine.boot.index });
    return agent;
  };
  const takeAgent = (machine: LiveMachine, version: NodeWork): AgentProcess => {
    const spare = spares.get(machine.plan.id);
    const fits = spare?.work === version && spare.index === machine.boot.index;
    if (!fits) machine.boot.killAll();
    const agent = fits ? spare.agent : addSpare(machine, version);
    spares.delete(machine.plan.id);
    return agent;
  };
  return {
    describeRoot: ({ id }, names) => describeRoot(work, id, names),
    prepare: (machine) => addSpare(machine, work).waitUntilPrepared(),
    bind(findMachine) {
      const createVersion = (version: NodeWork): Omit<VersionedProgram, "name"> => ({
        withVersion: (changes) => ({ name: "node", ambient: "refuse", ...createVersion(upgrade(version, changes)) }),
        start(env, config) {
          const machine = findMachine(env.id);
          const agent = takeAgent(machine, version);
          const onProcessEnd = (): void => {
            if (!agent.end()) return;
            machine.run.pacer.post(() => {
              if (machine.node.state === "down") addSpare(machine, version);
            });
          };
          return { ...startWork(version, { agent, env, config }), onProcessEnd };
        },
      });
      return createVersion(work);
    },
  };
}

function startWork(
  work: NodeWork,
  { agent, env, config }: { agent: AgentProcess; env: NodeEnv; config: unknown },
): RunningProgram {
  const names = env.machine?.names ?? [];
  const addresses = Object.fromEntries(names.map((id) => [id, Hosts.of(names).addressOf(id) as string]));
  const { id, incarnation, peers } = env;
  const node = {
    id,
    incarnation,
    peers,
    addresses,
    folder: DATA_FOLDER,
    config: work.type === "program" ? config : null,
  };
  agent.start(env, node, work.type === "program" ? undefined : lineReader(work.process.observe ?? {}));
  if (work.type === "client")
    return work.driver.start(env, { ...(config as object), module: createModule(agent, work.process.file) } as never);
  const terminate = (): boolean => agent.terminate();
  return work.type === "file"
    ? { terminate }
    : { terminate, control: (order) => agent.send({ type: "control", order }) };
}

function createModule(agent: AgentProcess, file: string): ClientModule {
  const notify = (name: string): void => void agent.call(name, []);
  return {
    name: basename(file),
    load: () => agent.call("load", []) as Promise<object>,
    callRemote: (name, parameters) => agent.call(name, parameters),
    watchConnections() {
      notify("watchConnections");
      return { stop: () => notify("stopWatching"), destroy: () => notify("destroyConnections") };
    },
  };
}

function upgrade(work: NodeWork, { run, env }: Version): NodeWork {
  if (work.type !== "file") return work;
  const file = run === undefined ? work.process.file : resolveFile(run);
  return { ...work, process: { ...work.process, file, env: { ...work.process.env, ...env } } };
}

function resolveFile(run: string): string {
  return realpathSync(findEntryFile(run) ?? resolve(run));
}

function findCwd({ file, cwd }: ProcessOptions): string {
  return realpathSync(cwd ?? findPackageFolder(dirname(file)));
}

function describeRoot(work: NodeWork, id: NodeId, names: readonly NodeId[]): ReturnType<LiveProgram["describeRoot"]> {
  const machine = { name: id, address: Hosts.of(names).addressOf(id) as string };
  if (work.type === "program") return describeNodeRoot({ ...machine, files: [], given: new Map() });
  const cwd = findCwd(work.process);
  const files = [work.process.file, ...((work.type === "file" && work.versions) || [])].map(resolveFile);
  const given = Object.entries(work.process.files ?? {}).map(([path, content]): [string, RootEntry] => [
    resolve(cwd, path),
    { kind: "file", content },
  ]);
  return describeNodeRoot({ ...machine, files, cwd, given: new Map(given) });
}

function describeLaunch(work: NodeWork, node: NodeIdentity): AgentLaunch {
  const base = {
    PATH: [dirname(process.execPath), ...SYSTEM_PATH].join(":"),
    HOME: DATA_FOLDER,
    HOSTNAME: node.id,
    TZ: "UTC",
  };
  const toCommand = (folder: string, variables: object): AgentLaunch["command"] => ({
    folder,
    program: process.execPath,
    args: [process.execPath, AGENT_SCRIPT],
    variables: Object.entries(variables).map(([key, value]) => `${key}=${value}`),
    input: "agent",
  });
  if (work.type === "program") return { command: toCommand(DATA_FOLDER, base), task: work };
  const { env = {}, baseEnv, args = [], group } = work.process;
  const fill = (value: EnvValue): string => fillPlaceholders(value, node, group);
  const variables = {
    ...base,
    ...baseEnv,
    ...Object.fromEntries(Object.entries(env).map(([key, value]) => [key, fill(value)])),
  };
  const file = resolveFile(work.process.file);
  return {
    command: toCommand(findCwd(work.process), variables),
    task: work.type === "file" ? { type: "file", file, args: args.map(fill) } : { type: "client", file },
  };
}
