// Which locks of one name are the same lock. Within a cluster they always are, so two members that ask different servers by mistake
// are found. Two clusters with different names share only the locks that they keep on the same server.
import type { NodeFacts, RunFacts } from "../../../lab/checkers/facts.ts";
import type { RecordFilter, Scope } from "../../../lab/checkers/scope.ts";
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import type { PointRecord, RecordId, StateRecord, TraceRecord } from "../../../trace/record.ts";

/** The realm of all nodes whose cluster the scenario does not name. They may run different programs and still mean one lock. */
const UNNAMED = "";

/** The realm of a node is the name that the scenario gives its cluster. */
function findRealm({ cluster = UNNAMED }: NodeFacts, { namedClusters = [] }: RunFacts): string {
  return namedClusters.includes(cluster) ? cluster : UNNAMED;
}

/** One scope for each realm, if there are several. */
export function byLockRealm(run: RunFacts): Scope[] {
  const clients = run.nodes.filter(({ id }) => run.servers?.includes(id) !== true);
  const realms = new Set(clients.map((node) => findRealm(node, run)));
  if (realms.size < 2) return [];
  return [...realms].map((realm) => ({
    members: new Set(clients.flatMap((node) => (findRealm(node, run) === realm ? node.id : []))),
    hidden: new Set(),
    filter: new RealmFilter(run, realm),
  }));
}

/**
 * Selects the records of locks that one realm judges. Those are its own, and all that concern a server which it was the first to use.
 * So one realm has the whole history of a shared server, however late the others begin.
 */
class RealmFilter implements RecordFilter {
  readonly triggers = ["point:lock.*", "state:lock>*", "sent:tcp.connect"];
  readonly #run: RunFacts;
  readonly #realm: string;
  readonly #realms: ReadonlyMap<string, string>;
  /** The first realm that used each server. */
  readonly #owners = new Map<string, string>();
  /** The servers that each lock client names, by node and number. */
  readonly #named = new Map<string, readonly string[]>();
  /** The nodes that each node has connected to. Any of them may keep a lock that names no server. */
  readonly #contacts = new Map<string, Set<string>>();
  /** Whether this realm judges a grant, by key and token. */
  readonly #grants = new Map<string, boolean>();
  /** The clients whose last state it has judged, by node, number and key. */
  readonly #followed = new Set<string>();
  #hidden: RecordId = -1;

  constructor(run: RunFacts, realm: string) {
    this.#run = run;
    this.#realm = realm;
    this.#realms = new Map(run.nodes.map((node) => [node.id, findRealm(node, run)]));
  }

  accepts({ id }: TraceRecord): boolean {
    return id !== this.#hidden;
  }

  on(record: TraceRecord): void {
    if (record.kind === "sent")
      this.#contacts.set(record.node, (this.#contacts.get(record.node) ?? new Set<string>()).add(record.to));
    else if (record.kind === "point" && !this.#judgesPoint(record)) this.#hidden = record.id;
    else if (record.kind === "state" && !this.#judgesState(record)) this.#hidden = record.id;
  }

  #judgesPoint(record: PointRecord): boolean {
    const { name, node, fields } = record;
    if (name === "lock.config") this.#onConfig(record);
    if (name === "lock.config" || name === "lock.unavailable") return true;
    if (name === "lock.apply") return this.#isOwn(node);
    const grant = `${textOf(fields["key"])} ${textOf(fields["token"])}`;
    if (name === "lock.grant") {
      const holder = textOf(fields["by"]) || node;
      const isJudged = this.#findOwners([node], holder).includes(this.#realm) || this.#isOwn(holder);
      this.#grants.set(grant, isJudged || this.#grants.get(grant) === true);
    }
    return this.#grants.get(grant) ?? this.#owners.get(node) === this.#realm;
  }

  #onConfig({ node, fields }: PointRecord): void {
    const { nodes, names = (id: string) => [id] } = this.#run;
    const servers = nodes.flatMap(({ id }) => (names(id).includes(textOf(fields["server"])) ? id : []));
    const client = `${node} ${intOf(fields["client"])}`;
    // A Raft group keeps its locks within its cluster.
    if (servers.length > 0 || fields["kind"] === "raft") this.#named.set(client, servers);
    else this.#named.delete(client);
  }

  #judgesState({ node, key, value, fields }: StateRecord): boolean {
    const client = `${node} ${intOf(fields["client"])}`;
    const claim = `${client} ${key}`;
    const wasFollowed = this.#followed.delete(claim);
    if (value === "free") return wasFollowed;
    const owners = this.#findOwners(this.#named.get(client) ?? [...(this.#contacts.get(node) ?? [])], node);
    // Only the realm that sees all holders can tell whether a waiter's lock is free.
    const isOwn = this.#isOwn(node) && (value === "held" || owners.length === 0);
    const grant = `${key.slice("lock>".length)} ${textOf(fields["token"])}`;
    const isJudged = this.#grants.get(grant) ?? (isOwn || owners.includes(this.#realm));
    // A state that ends a claim must reach the realm that has seen that claim.
    const isSeen = isJudged || (wasFollowed && value === "waiting");
    if (isSeen) this.#followed.add(claim);
    return isSeen;
  }

  /** The realms of these servers. One that nobody has used yet goes to the realm of this client. */
  #findOwners(servers: readonly string[], client: string): string[] {
    return servers.map((server) => {
      const owner = this.#owners.get(server) ?? this.#realms.get(client) ?? UNNAMED;
      this.#owners.set(server, owner);
      return owner;
    });
  }

  #isOwn(node: string): boolean {
    return this.#realms.get(node) === this.#realm;
  }
}
