import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { hostname as machineName } from "node:os";
import { join } from "node:path";
import { isSameHost, mayBeSameHost } from "../../components/settings/host-name.ts";
import { getLiteFSSettings, type LiteFSSettings } from "../../components/settings/litefs-settings.ts";
import { memberNamed, memberNames, refuseSetting } from "../../components/settings/raft-settings.ts";
import { FailStopError } from "../../ports/errors.ts";
import type { NodeEnv, NodeId } from "../../ports/node.ts";
import type { Message } from "../../ports/transport.ts";
import type { HaNodeConfig } from "../../programs/ha-node/config.ts";
import { readSettings, type SettingsSource } from "./read-settings.ts";

/** Result of the settings: the node, its peers, and the kind of election. */
export interface NodePlan {
  readonly id: string;
  /** `host:port` at which the others reach it. */
  readonly listen: string;
  /** All nodes, name → `host:port`. */
  readonly peers: Readonly<Record<string, string>>;
  readonly config: HaNodeConfig;
}

/** Patience of processes that share their machines with others: 300 ms would replace a primary that collects its garbage. */
const TIMES = { electionTimeoutMs: 1_000, heartbeatMs: 100 };

/** Listening address of a node without peers. */
const ALONE = "127.0.0.1:0";

/** Reads and checks the settings of this machine's node. @throws {LiteFSConfigError} */
export async function readPlan(
  sources: SettingsSource | readonly SettingsSource[],
): Promise<{ readonly known: LiteFSSettings; readonly plan: NodePlan }> {
  const given = await readSettings(sources);
  // A machine's name says which of the peers it is, unless something else does.
  const named = [given["NODE_ID"], given["RAFT_SELF_ADDR"]].some((value) => (value ?? "") !== "");
  const machine = machineName();
  const isMember = !named && (given["RAFT_PEERS"] ?? "") !== "";
  const known = getLiteFSSettings(isMember ? { ...given, NODE_ID: machine } : given);
  return { known, plan: planNode(known, given, machine) };
}

/**
 * Works out what to start.
 *
 * @param given  The settings as written: those that would have no effect are refused.
 * @throws {LiteFSConfigError} `LITEFS_SETTINGS`
 */
export function planNode(
  settings: LiteFSSettings,
  given: Readonly<Record<string, unknown>>,
  hostname: string,
): NodePlan {
  const { cluster, primaryHostname = "", retentionMs, leaderElection: election, durability } = settings;
  const config = { ...TIMES, retentionMs };
  if (!settings.isEnabled) return alone("standalone", config);
  refuseIdle(settings, given);
  if (cluster === undefined) {
    const name = settings.nodeId ?? hostname;
    // Called as it will be in a cluster, so that the same data can grow into one.
    if (isThisNode(primaryHostname, name)) return alone(nameOfHost(primaryHostname), config);
    const who = `PRIMARY_HOSTNAME is "${primaryHostname}", and this node is "${name}"`;
    throw refuseSetting("RAFT_PEERS", `${who}: a replica needs RAFT_SELF_ADDR and RAFT_PEERS to reach its primary.`);
  }
  const peers = memberNames(cluster);
  const known = Object.keys(peers).join(", ");
  const id = Object.keys(peers).find((name) => peers[name] === cluster.selfAddress) as string;
  if (settings.nodeId !== undefined && memberNamed(settings.nodeId, peers) !== id) {
    const right = `"${settings.nodeId}=${cluster.selfAddress}"`;
    throw refuseSetting(
      "NODE_ID",
      `"${settings.nodeId}" is not "${id}", the name of RAFT_SELF_ADDR. To name it, write ${right}.`,
    );
  }
  const place = { id, listen: cluster.selfAddress, peers };
  // Without DURABILITY, the node finds it in its data folder or in its cluster.
  if (election === "raft") return { ...place, config: { ...config, election, ...(durability && { durability }) } };
  const primary = memberNamed(primaryHostname, peers);
  if (primary === undefined) throw refuseSetting("PRIMARY_HOSTNAME", `"${primaryHostname}" is not one of ${known}.`);
  return { ...place, config: { ...config, durability: "async", election, primary } };
}

function alone(id: string, config: HaNodeConfig): NodePlan {
  return { id, listen: ALONE, peers: {}, config: { ...config, durability: "async", election: "static", primary: id } };
}

function nameOfHost(host: string): string {
  const address = `${host.toLowerCase()}:1`;
  const names = memberNames({ selfAddress: address, peers: [], members: [address], quorumSize: 1 });
  return Object.keys(names)[0] as string;
}

function isThisNode(primary: string, name: string): boolean {
  return [name, "localhost"].some((one) => isSameHost(primary, one) || mayBeSameHost(primary, one));
}

/** Rejects settings that others make ineffective, because their author expects an effect. */
function refuseIdle(settings: LiteFSSettings, given: Readonly<Record<string, unknown>>): void {
  const { leaderElection, durability, databaseName, proxy, detectSplitBrain, raftAdapter } = settings;
  const isGiven = (key: string): boolean => (given[key] ?? undefined) !== undefined;
  if (raftAdapter !== undefined)
    throw refuseSetting(
      "RAFT_ADAPTER",
      "startNode has its own election. To use another one, see docs/database/replicated-database.md#the-guard.",
    );
  if (leaderElection === "raft" && isGiven("PRIMARY_HOSTNAME"))
    throw refuseSetting("PRIMARY_HOSTNAME", `It has no effect with LEADER_ELECTION "raft": the primary is elected.`);
  if (leaderElection === "static" && durability === "quorum")
    throw refuseSetting("DURABILITY", `"quorum" needs LEADER_ELECTION "raft".`);
  if (durability === "quorum" && isGiven("RETENTION"))
    throw refuseSetting("RETENTION", `It has no effect with DURABILITY "quorum": the log keeps every transaction.`);
  if (!detectSplitBrain && isGiven("SPLIT_BRAIN_CHECK_INTERVAL"))
    throw refuseSetting("SPLIT_BRAIN_CHECK_INTERVAL", "It has no effect unless DETECT_SPLIT_BRAIN is true.");
  if (proxy !== undefined && proxy.database !== databaseName)
    throw refuseSetting("PROXY.DB", `It is "${proxy.database}", and the database is DATABASE_NAME "${databaseName}".`);
}

const NAME = "founders";

/**
 * The founding voters of this node's group, kept in its data folder from the first start on.
 *
 * A node with a later version of the list could find another majority than nodes with the old one. The group itself
 * adds later members.
 *
 * @throws {FailStopError} for a damaged file.
 */
export function foundersOf(dataPath: string, members: readonly string[]): readonly string[] {
  const path = join(dataPath, NAME);
  const known = readNames(path);
  if (known !== undefined) return known;
  mkdirSync(dataPath, { recursive: true });
  writeFileSync(`${path}.next`, `${members.join("\n")}\n`, { flush: true });
  renameSync(`${path}.next`, path);
  return members;
}

/** Lets the next {@link foundersOf} store the present members, for a new history. */
export function forgetFounders(dataPath: string): void {
  rmSync(join(dataPath, NAME), { force: true });
}

function readNames(path: string): readonly string[] | undefined {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
  if (/^(?:[a-z][a-z0-9-]*\n)+$/.test(text)) return text.trim().split("\n");
  throw new FailStopError(`"${path}" is damaged; expected names of nodes.`, { path });
}

/** A node announces where its application is reached: `host:port`, or `:port` at the host they know it by. */
interface FrontMessage extends Message {
  readonly type: "front.address";
  readonly address: string;
  /** True if the sender has just started and needs an answer. */
  readonly isNew: boolean;
}

const PERIOD_MS = 1_000;

/** Where the applications of all nodes are reached, as each of them says. So nodes of one machine can have ports of their own. */
export class FrontAddresses {
  readonly #env: NodeEnv;
  /** Node's name → `host:port` of its node. */
  readonly #peers: Readonly<Record<string, string>>;
  readonly #own: string;
  readonly #told = new Map<string, string>();

  constructor(env: NodeEnv, options: { readonly peers: Readonly<Record<string, string>>; readonly own: string }) {
    this.#env = env;
    this.#peers = options.peers;
    this.#own = options.own;
    env.transport.subscribe((from, message) => {
      if (message.type === "front.address") this.#receive(from, message as FrontMessage);
    });
    const timer = env.timers.create("front address", () => {
      timer.arm(PERIOD_MS);
      for (const peer of env.peers) this.#tell(peer, !this.#told.has(peer));
    });
    timer.arm(0);
  }

  /** As `http://node-1:8080`; `undefined` until the node has said it. */
  urlOf(name: string): string | undefined {
    const told = this.#told.get(name);
    return told === undefined ? undefined : `http://${told}`;
  }

  #tell(peer: NodeId, isNew: boolean): void {
    const message: FrontMessage = { type: "front.address", address: this.#own, isNew };
    this.#env.transport.send(peer, message);
  }

  #receive(from: NodeId, { address, isNew }: FrontMessage): void {
    const host = (this.#peers[from] ?? "").replace(/:\d+$/, "");
    this.#told.set(from, address.startsWith(":") ? `${host}${address}` : address);
    if (isNew) this.#tell(from, false);
  }
}

/** Address to announce for a listening address: a wildcard is replaced by the address that the others know. */
export function toldAddress(address: string): string {
  return address.replace(/^(?:0\.0\.0\.0|\[::\])(?=:)/, "");
}
