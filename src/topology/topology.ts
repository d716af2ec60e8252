// Start here. This folder says which nodes belong together and which one leads. Excuses, survey, explanation and page all ask it.
//
// An example. A service in front of three replicas and their arbiter:
//
//   - { name: api, run: ./api.js }
//   - { name: kv, count: 3, command: [python3, ./kv.py] }
//   - { name: arbiter, command: [python3, ./kv.py, --arbiter] }
//
// Each line is a *group*. kv1 to kv3 and the arbiter run one program (`programs.ts`), so they are *alike*: they have one *cluster*
// (`clusters.ts`). A declared `cluster` wins over that, and is the only way to join different programs. Alike nodes become *peers*
// when they exchange messages, directly or through each other. The *replicas* of kv1 are the peers from its own group, kv2 and kv3.
//
// `leadership.ts` finds the leader among peers, and names its evidence. No decision here rests on the spelling of a node's name.
import type { TraceListener } from "../trace/listeners.ts";
import type { TraceRecord } from "../trace/record.ts";
import { findClusterName, type ClusterNode } from "./clusters.ts";

/** The first messages of an exchange between ordinary programs. */
const OPENINGS = ["tcp.connect", "udp.datagram"];

/** The members of a run and their contacts. As a listener it follows a run; a stored run feeds {@link Topology.addMessage}. */
export class Topology implements TraceListener {
  readonly triggers = OPENINGS.map((type) => `sent:${type}`);
  /** The nodes that are no clients, in the order of the scenario. */
  readonly members: readonly string[];
  readonly #nodes: ReadonlyMap<string, ClusterNode>;
  readonly #receivers = new Map<string, Set<string>>();
  readonly #called = new Map<string, Set<string>>();
  /** Peers share one set, which includes each of them. */
  readonly #joined = new Map<string, ReadonlySet<string>>();

  constructor(nodes: readonly ClusterNode[]) {
    this.#nodes = new Map(nodes.filter(({ role }) => role === "node").map((node) => [node.id, node]));
    this.members = [...this.#nodes.keys()];
  }

  on(record: TraceRecord): void {
    if (record.kind === "sent") this.addMessage({ from: record.node, to: record.to, type: record.type });
  }

  addMessage({ from, to, type = "" }: { readonly from: string; readonly to: string; readonly type?: string }): void {
    if (from === to || !this.#nodes.has(from) || !this.#nodes.has(to)) return;
    if (OPENINGS.includes(type)) this.#called.getOrInsertComputed(from, () => new Set()).add(to);
    this.#receivers.getOrInsertComputed(from, () => new Set()).add(to);
    if (this.#joined.get(from)?.has(to) === true || !this.areAlike(from, to)) return;
    const joined = new Set([from, to].flatMap((end) => [...(this.#joined.get(end) ?? [end])]));
    for (const member of joined) this.#joined.set(member, joined);
  }

  /** True for two members of one cluster, with or without contact. */
  areAlike(one: string, other: string): boolean {
    const a = this.#nodes.get(one);
    const b = this.#nodes.get(other);
    return a !== undefined && b !== undefined && findClusterName(a) === findClusterName(b);
  }

  /** Names the members that are alike and come from one group; `undefined` for a client. */
  findReplicaSet(id: string): string | undefined {
    const node = this.#nodes.get(id);
    return node && `${findClusterName(node)}/${node.group ?? id}`;
  }

  sendsTo(from: string, to: string): boolean {
    return this.#receivers.get(from)?.has(to) === true;
  }

  /** The members with which a node has begun an exchange. */
  listCalled(node: string): string[] {
    return [...(this.#called.get(node) ?? [])];
  }

  /** True once any two alike members have exchanged a message. */
  get hasPeers(): boolean {
    return this.#joined.size > 0;
  }

  listPeers(node: string): string[] {
    const joined = this.#joined.get(node);
    return joined === undefined ? [] : this.members.filter((one) => one !== node && joined.has(one));
  }

  /** The peers from a node's own group. One program may also play other parts, such as an arbiter, in other groups. */
  listGroupPeers(node: string): string[] {
    return this.listPeers(node).filter((peer) => this.findReplicaSet(peer) === this.findReplicaSet(node));
  }

  /** The peers that are expected to hold a node's data: those of its group, or all if it stands alone in its group. */
  listReplicas(node: string): string[] {
    const ofGroup = this.listGroupPeers(node);
    return ofGroup.length > 0 ? ofGroup : this.listPeers(node);
  }

  /** The members among which a leader is sought. A coordinator beside a group takes part in many messages, and leads none. */
  listCandidates(): string[] {
    const talking = this.members.filter((node) => this.#receivers.has(node));
    const inGroups = talking.filter((node) => this.listGroupPeers(node).length > 0);
    return inGroups.length > 0 ? inGroups : talking.filter((node) => this.#joined.has(node));
  }
}
