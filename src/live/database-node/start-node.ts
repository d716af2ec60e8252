import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { ProxyConfig } from "../../components/proxy/proxy-config.ts";
import type { LiteFSSettings } from "../../components/settings/litefs-settings.ts";
import { nodeOf, takeDataDir } from "../data-dir.ts";
import { fsDataFolder } from "../fs-data-folder.ts";
import { type HttpProxy, startHttpProxy } from "../http-proxy.ts";
import { openNodeSqlite } from "../node-sqlite.ts";
import { runLive, type RunLiveOptions } from "../run-live.ts";
import { SqliteFiles } from "../sqlite-files.ts";
import { type FailStopError, LiteFSConfigError } from "../../ports/errors.ts";
import type { Log } from "../../ports/log.ts";
import type { NodeId, RunningProgram } from "../../ports/node.ts";
import { silentObserver } from "../../ports/observer.ts";
import type { SqlEngine } from "../../ports/sql-engine.ts";
import type { Timers } from "../../ports/timers.ts";
import { CopyRefusedError } from "../../programs/sql-node/refusals.ts";
import { readSeal } from "../../programs/sql-node/seal.ts";
import { hostedSqlNode, type SqlNode, type SqlNodeConfig } from "../../programs/sql-node/sql-node.ts";
import { ClusterNode } from "./cluster-node.ts";
import { logLines, withStrangerLog } from "./log-lines.ts";
import { forgetFounders, foundersOf, FrontAddresses, type NodePlan, readPlan, toldAddress } from "./node-plan.ts";
import { onChange, PrimaryFile } from "./primary-file.ts";
import type { SettingsSource } from "./read-settings.ts";
import { SchemaKeeper } from "./schema-keeper.ts";

const WAIT_MS = 10_000;

export interface StartNodeOptions {
  /** Statements such as `CREATE TABLE IF NOT EXISTS …`, which each new primary runs first. */
  readonly schema?: string | readonly string[];
  /** More settings of the proxy, as paths that are none of its business. It runs when the settings have `PROXY`. */
  readonly proxy?: ProxyConfig;
  /** Opens the database's file. Default: `openNodeSqlite`. */
  readonly openDatabase?: (path: string) => SqlEngine | Promise<SqlEngine>;
  /** Receives messages about the leader and about problems. Default: one line on standard error for each. */
  readonly log?: Log;
  /** Receives everything that the node's parts observe: for metrics, and for detailed logs. */
  readonly observer?: RunLiveOptions<unknown>["observer"];
  /** Time limit for a primary and its data at the start; then the node starts without. Default: 10,000, not counting the time in which a whole database is read or received. */
  readonly waitMsMax?: number;
}

/**
 * Starts a node of a replicated SQLite database from the settings of docs/database/replicated-database.md#settings: election, failure detector, fence, guard and, with
 * `PROXY`, the read-your-writes proxy.
 *
 * Resolves when the node is the primary, or has what the primary has.
 *
 * @param settings  `process.env` (`LITEFS_RAFT_PEERS` and so on), the path of a YAML or JSON file, a dictionary, or a list of them, in which
 *   the last one counts.
 * @throws {LiteFSConfigError} for settings that are wrong, missing, or would have no effect, by name.
 * @throws {CopyRefusedError} for a database file that was edited, differs from that of the other nodes, or lies beside
 *   a log that may be another file's.
 * @example
 * const node = await startNode(process.env, { schema: "CREATE TABLE IF NOT EXISTS orders (item TEXT)" });
 * app.use(expressGuard(node));
 */
export async function startNode(
  settings: SettingsSource | readonly SettingsSource[],
  options: StartNodeOptions = {},
): Promise<ClusterNode> {
  const { known, plan } = await readPlan(settings);
  const ends: (() => unknown)[] = [];
  const close = async (): Promise<void> => {
    for (const end of ends.splice(0).reverse()) await end();
  };
  try {
    return await start({ settings: known, plan, options, ends, close });
  } catch (error) {
    await close();
    throw error;
  }
}

interface Start {
  readonly settings: LiteFSSettings;
  readonly plan: NodePlan;
  readonly options: StartNodeOptions;
  /** Clean-up functions, to be called from last to first. */
  readonly ends: (() => unknown)[];
  readonly close: () => Promise<void>;
}

async function start({ settings, plan, options, ends, close }: Start): Promise<ClusterNode> {
  const { id, peers, listen } = plan;
  const log = options.log ?? logLines(id, (line) => process.stderr.write(line));
  const { mountPath, markerSemantics: semantics, detectSplitBrain, splitBrainCheckInterval } = settings;
  makeMount(mountPath);
  const database = join(mountPath, settings.databaseName);
  const files = new SqliteFiles(database);
  ends.push(() => files.close());
  checkLogs(files, { dataDir: settings.dataPath, isOpenedByApp: options.openDatabase !== undefined, log });
  const engine = await (options.openDatabase ?? openNodeSqlite)(database);
  ends.push(() => engine.close());
  const isElected = plan.config.election === "raft";
  const voters = (): readonly string[] => foundersOf(settings.dataPath, Object.keys(peers).sort());
  // A damaged list rejects this call.
  if (isElected) voters();
  let isStarted = false;
  let refusal: FailStopError | undefined;
  let node!: SqlNode;
  let running!: RunningProgram;
  const program = hostedSqlNode(engine, {
    ...(isElected && { voters }),
    followsDurability: plan.config.durability === undefined,
    onStart: (one) => (node = one),
    onNewHistory: () => forgetFounders(settings.dataPath),
    onRefused: (error) => {
      if (isStarted) throw error;
      refusal = error;
    },
  });
  const live = await runLive({
    id,
    peers,
    listen,
    secret: settings.peerSecret,
    allowUnauthenticated: settings.allowUnauthenticatedPeers,
    dataDir: settings.dataPath,
    log,
    program: { ...program, start: (env, config: SqlNodeConfig) => (running = program.start(env, config)) },
    observer: (one) => withStrangerLog(options.observer?.(one) ?? silentObserver, log),
    config: {
      ...plan.config,
      assumeFirstStart: settings.assumeFirstStart === true,
      guard: { isEnabled: detectSplitBrain, interval: splitBrainCheckInterval, log },
    },
  });
  ends.push(() => live.stop());
  const { timers } = live.env;
  if (isElected) addMembers({ timers, peers: live.env.peers, node, running });
  const fronts = new FrontAddresses(live.env, { peers, own: toldAddress(settings.proxyAddress) });
  const proxied = settings.isEnabled ? settings.proxy : undefined;
  const { port: appPort } = partsOf(proxied?.target ?? settings.proxyAddress);
  const cluster = new ClusterNode({ node, appPort, close, urlOf: (name) => fronts.urlOf(name) });
  const logRole = onChange({
    timers,
    name: "role",
    periodMs: 100,
    look: () => roleOf(node),
    told: (role) => log("info", role),
  });
  logRole();
  const file = new PrimaryFile({ mountPath, semantics, timers, log, node });
  ends.push(() => file.remove());
  const statements = typeof options.schema === "string" ? [options.schema] : (options.schema ?? []);
  const schema = new SchemaKeeper({ node, statements, timers, log });
  await untilInStep({ node, schema, log, waitMsMax: options.waitMsMax, refusal: () => refusal });
  isStarted = true;
  logRole();
  if (proxied !== undefined) {
    const proxy = await startProxy(cluster, proxied, options.proxy);
    ends.push(() => proxy.close());
  }
  return cluster;
}

/** Sorts out the logs before any engine opens the file. The node looks again when it has the engine. */
function checkLogs(
  files: SqliteFiles,
  options: { readonly dataDir: string; readonly isOpenedByApp: boolean; readonly log: Log },
): void {
  const { dataDir, isOpenedByApp, log } = options;
  files.setStraysAside();
  let reason = files.journalRefusal;
  const id = nodeOf(dataDir);
  // The application may run statements, of which the first applies any log.
  if (isOpenedByApp && id !== undefined && files.logs.length > 0) {
    // The seal and the log of a running node change while they are read.
    const release = takeDataDir(dataDir, id);
    try {
      const seal = readSeal(fsDataFolder(dataDir));
      const judgement = files.judge(typeof seal === "object" ? seal : undefined);
      if (judgement.kind === "refused") ({ reason } = judgement);
    } finally {
      release();
    }
  }
  for (const note of files.notes) log("warning", note);
  if (reason !== undefined) throw new CopyRefusedError(reason, files.path);
}

function makeMount(path: string): void {
  try {
    mkdirSync(path, { recursive: true });
  } catch (error) {
    throw new LiteFSConfigError(
      "LITEFS_MOUNT_PATH",
      `LiteFS mount path validation failed: "${path}" cannot be made: ${(error as Error).message}.`,
      { mountPath: path },
      { cause: error },
    );
  }
}

/** True if another node is the primary. A leading node may not accept writes yet. */
function isReplica(node: SqlNode): boolean {
  return ![undefined, node.id].includes(node.primary());
}

function roleOf(node: SqlNode): string {
  if (node.isPrimary) return "This node is the primary.";
  return isReplica(node) ? `This node is a replica of ${node.primary() ?? ""}.` : "There is no primary.";
}

/** Waits until the node is the primary or has what the primary has, so that an application does not begin with less. */
async function untilInStep(options: {
  readonly node: SqlNode;
  readonly schema: SchemaKeeper;
  readonly log: Log;
  readonly waitMsMax: number | undefined;
  refusal(): FailStopError | undefined;
}): Promise<void> {
  const { node, schema, log, waitMsMax } = options;
  let end = performance.now() + (waitMsMax ?? WAIT_MS);
  const isInStep = (): boolean => node.isPrimary || (isReplica(node) && node.lagMs === 0);
  while (!schema.isReady || !isInStep()) {
    const refusal = options.refusal();
    if (refusal !== undefined) throw refusal;
    if (waitMsMax === undefined && node.isLoading) end = performance.now() + WAIT_MS;
    if (performance.now() >= end) {
      log("warning", "No primary was found in time; the node starts with what it has.");
      return;
    }
    await delay(20);
  }
}

function startProxy(
  node: ClusterNode,
  { address, target }: NonNullable<LiteFSSettings["proxy"]>,
  config: ProxyConfig = {},
): Promise<HttpProxy> {
  return startHttpProxy({
    node,
    target,
    config,
    primaryUrl: (name) => node.http.primaryUrl?.(name) ?? "",
    ...partsOf(address),
  });
}

/** An address as servers take it. Without a host it is every address of the machine. */
function partsOf(address: string): { readonly host: string; readonly port: number } {
  const [, host = "", port = ""] = /^(.*):(\d+)$/.exec(address) ?? [];
  return { host: host.replace(/^\[|\]$/g, ""), port: Number(port) };
}

const PERIOD_MS = 500;

/**
 * Lets the primary add nodes of `RAFT_PEERS` to the group, one after the other. An existing member is refused without
 * effect. No node is ever removed, because one wrong list could cost the majority.
 */
function addMembers(options: {
  readonly timers: Timers;
  readonly peers: readonly NodeId[];
  readonly node: { readonly isPrimary: boolean };
  readonly running: RunningProgram;
}): void {
  const { timers, peers, node, running } = options;
  let next = 0;
  const timer = timers.create("add members", () => {
    timer.arm(PERIOD_MS);
    const peer = peers[next++ % peers.length];
    if (node.isPrimary && peer !== undefined) running.control?.({ type: "raft.reconfigure", addVoters: [peer] });
  });
  timer.arm(PERIOD_MS);
}
