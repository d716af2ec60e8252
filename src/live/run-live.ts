// Runs a program on a real machine. The other files of this folder are the adapters for its ports: TCP, HTTP, SQLite and Redis.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { FaultlineError } from "../ports/errors.ts";
import type { Log } from "../ports/log.ts";
import { nodeId, type NodeEnv, type NodeId, type Program, type RunningProgram } from "../ports/node.ts";
import { silentObserver, type Observer } from "../ports/observer.ts";
import { ADDRESS_FILE, nextIncarnation, restrictFiles, takeDataDir } from "./data-dir.ts";
import { fsDataFolder } from "./fs-data-folder.ts";
import { FsDisk } from "../ports/defaults/fs-disk.ts";
import { LiveServices, nodesAmong, type LiveServiceMap } from "./live-services.ts";
import { endText, EXIT_UNCAUGHT, exitCodeOf } from "./process-end.ts";
import { ProcessWatchdog, WatchdogOnDemand } from "./process-watchdog.ts";
import { stderrLog } from "./stderr-log.ts";
import { SystemClock } from "../ports/defaults/system-clock.ts";
import { SystemRandom } from "../ports/defaults/system-random.ts";
import { SystemTimers } from "../ports/defaults/system-timers.ts";
import type { TcpLimits } from "./tcp-limits.ts";
import type { PeerAccess } from "./tcp-proof.ts";
import { TcpTransport } from "./tcp-transport.ts";

export { EXIT_FAIL_STOP, EXIT_UNCAUGHT } from "./process-end.ts";

const NODE_ID = /^[a-z][a-z0-9-]{0,31}$/;

export interface RunLiveOptions<Config> extends PeerAccess {
  readonly program: Program<Config>;
  /** The program's settings. Default `{}`. */
  readonly config?: Config;
  readonly id: string;
  /** The members of the cluster, id → `host:port`. It may hold `id` itself, so that all nodes can be given the same. */
  readonly peers: Readonly<Record<string, string>>;
  /** `host:port`; by default this node's own entry in `peers`. */
  readonly listen?: string;
  /** Directory of this node alone; made when it is not there. The program's files are in its `files/`. */
  readonly dataDir: string;
  /** Makes the node's observer once its incarnation is known; by default nothing is observed. */
  readonly observer?: (node: { id: NodeId; incarnation: number; clock: SystemClock }) => Observer;
  /**
   * Other services in the program's settings by name: a Redis, an OFD, an isolation device, or nodes with another
   * program. In a scenario each of them is a node.
   */
  readonly services?: LiveServiceMap;
  /** The cluster's name: nodes of clusters with different names refuse each other. */
  readonly cluster?: string;
  readonly limits?: Partial<TcpLimits>;
  /**
   * A process beside this one that the program may arm as its watchdog. Default: it begins when it is first armed; true: before the program
   * starts; false: there is none.
   */
  readonly watchdog?: boolean;
  /**
   * Receives the reason for the end of the process, and warnings about services; the standard error output by default.
   */
  readonly log?: Log;
  /** Receives the reason for the end of the process, before `exit`. */
  readonly onExit?: (end: { code: number; error: unknown }) => void;
  /** Ends the process; `process.exit` by default. */
  readonly exit?: (code: number) => void;
}

/** A program that runs on this machine. */
export interface LiveNode {
  readonly env: NodeEnv;
  /** `host:port` at which the node listens. */
  readonly address: string;
  /** Ends the program in order, then its timers, connections and files. */
  stop(): Promise<void>;
}

/**
 * Starts an unchanged program on this machine: real clocks, TCP, files and fsyncs.
 *
 * An error that leaves the program ends the process with {@link EXIT_UNCAUGHT}, a {@link FailStopError} with
 * {@link EXIT_FAIL_STOP}; nothing of the program is called on the way. One process runs one node, because such an error names no node.
 *
 * @throws {FaultlineError} `LIVE_CONFIG` for an id or address that cannot be; what the port refuses.
 * @throws {FailStopError} when the data directory is another node's, or of a process that may be alive.
 * @example
 * const node = await runLive({ program: haNode, config, id: "n1", peers: { n1: "127.0.0.1:7001", n2: "127.0.0.1:7002" }, dataDir: "data/n1" });
 */
export async function runLive<Config>(options: RunLiveOptions<Config>): Promise<LiveNode> {
  const id = checkId(options.id);
  const others = Object.keys(options.peers).filter((peer) => peer !== id);
  const peers = others.map(checkId).sort((a, b) => (a < b ? -1 : 1));
  const listen = options.listen ?? options.peers[id];
  if (listen === undefined)
    throw new FaultlineError(
      "LIVE_CONFIG",
      `Missing address of node ${id}; expected "listen", or an entry for the node in "peers".`,
      { id },
    );

  const giveBack = takeDataDir(options.dataDir, id);
  try {
    return await start(options, { id, peers, others, listen, giveBack });
  } catch (error) {
    giveBack();
    throw error;
  }
}

interface Place {
  readonly id: NodeId;
  readonly peers: readonly NodeId[];
  readonly others: readonly string[];
  readonly listen: string;
  readonly giveBack: () => void;
}

async function start<Config>(options: RunLiveOptions<Config>, place: Place): Promise<LiveNode> {
  const { id, peers, others, listen, giveBack } = place;
  const incarnation = await nextIncarnation(options.dataDir);
  const disk = await FsDisk.open(join(options.dataDir, "files"));
  restrictFiles(join(options.dataDir, "files"));
  const { program, services: named = {}, log = stderrLog } = options;
  const addresses = Object.fromEntries(others.map((peer) => [peer, options.peers[peer] as string]));
  const transport = await TcpTransport.listen({
    id,
    listen,
    peers: { ...nodesAmong(named), ...addresses },
    log,
    secret: options.secret,
    allowUnauthenticated: options.allowUnauthenticated,
    ...(options.cluster === undefined ? {} : { cluster: options.cluster }),
    ...(options.limits && { limits: options.limits }),
  });
  const dataFolder = fsDataFolder(options.dataDir);
  writeFileSync(join(options.dataDir, ADDRESS_FILE), `${transport.address}\n`);
  const clock = new SystemClock();
  const timers = new SystemTimers();
  const observer = options.observer?.({ id, incarnation, clock }) ?? silentObserver;
  const watchdog = options.watchdog === true ? await ProcessWatchdog.start() : new WatchdogOnDemand();
  const services = new LiveServices({ services: named, log });
  const env: NodeEnv = {
    id,
    incarnation,
    peers,
    clock,
    timers,
    transport,
    disk,
    observer,
    services,
    log,
    dataFolder,
    random: new SystemRandom(),
    ...(options.watchdog === false ? {} : { watchdog }),
  };

  let running: RunningProgram | undefined;
  let isEnding = false;
  const release = async (): Promise<void> => {
    timers.close();
    await services.close();
    await transport.close();
    await disk.close();
    await watchdog.close();
    dataFolder.remove(ADDRESS_FILE);
    giveBack();
    process.off("uncaughtException", onUncaught);
  };
  const onUncaught = (error: unknown, origin?: NodeJS.UncaughtExceptionOrigin): void => {
    if (isEnding) return;
    const code = exitCodeOf(error);
    if (code === EXIT_UNCAUGHT && running?.caught?.(error, origin === "unhandledRejection") === true) return;
    isEnding = true;
    timers.close();
    void transport.close();
    if (code !== 0) log("critical", endText({ id, program: program.name }, error), { id, code });
    options.onExit?.({ code, error });
    (options.exit ?? process.exit)(code);
  };
  // Node.js also reports unhandled rejections as uncaught exceptions.
  process.on("uncaughtException", onUncaught);
  try {
    running = program.start(env, options.config ?? ({} as Config));
  } catch (error) {
    if (isRefusal(error)) {
      await release();
      throw error;
    }
    onUncaught(error);
  }
  return {
    env,
    address: transport.address,
    stop: async () => {
      if (!isEnding) running?.stop?.();
      isEnding = true;
      await release();
    },
  };
}

/** True if a program rejects its settings before it starts anything. */
function isRefusal(error: unknown): boolean {
  return error instanceof FaultlineError && /_(CONFIG|ADDRESS|PACKAGE|VERSION)$/.test(error.code);
}

function checkId(id: string): NodeId {
  if (!NODE_ID.test(id))
    throw new FaultlineError("LIVE_CONFIG", `Invalid node name "${id}"; expected ${NODE_ID.source}.`, { got: id });
  return nodeId(id);
}
