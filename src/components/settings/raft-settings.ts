import { LiteFSConfigError } from "../../ports/errors.ts";
import { isSameHost, mayBeSameHost } from "./host-name.ts";
import { NODE_NAME, type CheckedSettings } from "./settings-schema.ts";

/** The members of a Raft group by address, as one of them sees it. */
export interface RaftSettings {
  readonly selfAddress: string;
  /** The others, sorted. */
  readonly peers: readonly string[];
  /** All of them, sorted: the same at each member whether or not it names itself among its peers. */
  readonly members: readonly string[];
  readonly quorumSize: number;
  /** Names that were written before addresses (`n1=10.0.0.1:4321`), address → name. */
  readonly names?: Readonly<Record<string, string>>;
}

interface Member {
  readonly address: string;
  readonly name?: string;
}

/**
 * The group that the addresses say; `undefined` when they do not.
 *
 * @throws {LiteFSConfigError} `LITEFS_SETTINGS` when `NODE_ID` has to say which of them this node is, and does not; or for two names of one.
 */
export function raftSettings({ RAFT_SELF_ADDR, RAFT_PEERS, NODE_ID }: CheckedSettings): RaftSettings | undefined {
  if (RAFT_PEERS === undefined) return undefined;
  const told = RAFT_PEERS.map(memberOf);
  const self = RAFT_SELF_ADDR === undefined ? selfAmong(told, NODE_ID) : memberOf(RAFT_SELF_ADDR);
  if (self === undefined) return undefined;
  const all = [self, ...told];
  const members = [...new Set(all.map(({ address }) => address))].sort();
  const names = namesOf(all);
  return {
    selfAddress: self.address,
    peers: members.filter((member) => member !== self.address),
    members,
    quorumSize: Math.floor(members.length / 2) + 1,
    ...(Object.keys(names).length === 0 ? {} : { names }),
  };
}

/**
 * Name of each member with its address. A member without a name is named like its host: by the first part, by the
 * full name, or with the port, whichever is unique.
 *
 * @throws {LiteFSConfigError} `LITEFS_SETTINGS` if none is.
 */
export function memberNames({ members, names = {} }: RaftSettings): Readonly<Record<string, string>> {
  const ways: ((host: string, port: string) => string)[] = [
    (host) => (/^[\d.]+$|:/.test(host) ? host : (host.split(".")[0] as string)),
    (host) => host,
    (host, port) => `${host}-${port}`,
  ];
  for (const way of ways) {
    const named = members.map((address) => {
      const [, host = "", port = ""] = /^(.*):(\d+)$/.exec(address) ?? [];
      const text = way(host.replace(/^\[|\]$/g, ""), port).replace(/[^a-z0-9-]+/g, "-");
      return [names[address] ?? (/^[a-z]/.test(text) ? text : `n${text.replace(/^-*/, "-")}`), address] as const;
    });
    const areNames = named.every(([name]) => NODE_NAME.test(name));
    if (areNames && new Set(named.map(([name]) => name)).size === members.length) return Object.fromEntries(named);
  }
  const example = members.map((address, i) => `n${String(i + 1)}=${address}`).join(", ");
  throw refuseSetting(
    "RAFT_PEERS",
    `Node names cannot be derived from these addresses. Add names, such as "${example}".`,
  );
}

/** The member that a name means: its own name, its host, or the short form of one. `undefined` when that is none, or several. */
export function memberNamed(name: string, members: Readonly<Record<string, string>>): string | undefined {
  const names = Object.keys(members);
  const isIt: ((member: string) => boolean)[] = [
    (member) => member === name.toLowerCase(),
    (member) => isSameHost(members[member] as string, name),
    (member) => mayBeSameHost(members[member] as string, name),
  ];
  for (const test of isIt) {
    const found = names.filter(test);
    if (found.length > 0) return found.length === 1 ? found[0] : undefined;
  }
  return undefined;
}

function memberOf(text: string): Member {
  const [address = "", name] = text.toLowerCase().split("=").reverse();
  return name === undefined ? { address } : { address, name };
}

/** Which of the members this node is, by its name. */
function selfAmong(told: readonly Member[], id: string | undefined): Member | undefined {
  if (id === undefined) return undefined;
  const members = [...new Set(told.map(({ address }) => address))].sort();
  const names = memberNames({ selfAddress: "", peers: [], members, quorumSize: 0, names: namesOf(told) });
  const name = memberNamed(id, names);
  if (name !== undefined) return { address: names[name] as string };
  const known = Object.keys(names).join(", ");
  throw refuseSetting(
    "RAFT_SELF_ADDR",
    `It is missing, and RAFT_PEERS does not contain this node's name "${id}"; it contains ${known}.`,
  );
}

function namesOf(members: readonly Member[]): Record<string, string> {
  const names: Record<string, string> = {};
  for (const { address, name } of members) {
    if (name === undefined) continue;
    const before = names[address];
    if (before !== undefined && before !== name)
      throw refuseSetting("RAFT_PEERS", `${address} has two names, "${before}" and "${name}".`);
    names[address] = name;
  }
  return names;
}

/** The error for one wrong key of the settings. */
export function refuseSetting(key: string, text: string): LiteFSConfigError {
  return new LiteFSConfigError("LITEFS_SETTINGS", `LiteFS settings are wrong: ${key}: ${text}`, { keys: [key] });
}
