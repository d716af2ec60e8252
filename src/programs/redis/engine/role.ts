import { ErrorReply } from "../resp/reply.ts";

const UNBLOCKED = "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)";

export interface Primary {
  readonly host: string;
  readonly port: number;
}

/** With `open`, those connections see a replica for good, and later ones a primary, as when a name moves to the promoted replica. */
export type DemotedConnections = "all" | "open";

interface BlockingClient {
  readonly isWaiting: boolean;
  /** True for a client without a connection. */
  readonly isTrusted: boolean;
  leave(): void;
  unblock(reply: ErrorReply): void;
}

interface RoleHost<Client> {
  readonly clients: ReadonlyMap<number, Client>;
  reject(client: Client, text: string): Error;
}

/** Primary or replica. A replica keeps its data and never reaches its primary. */
export class Role<Client extends BlockingClient> {
  /** The replication id of the primary that this one replaced in a failover. */
  predecessor = "0".repeat(40);
  /** Times that an old primary has become a replica of this one, and copied its data. */
  fullSyncs = 0;
  readonly #host: RoleHost<Client>;
  #primary: Primary | undefined;
  /** The connections that a failover has left on the old server. */
  readonly #stranded = new WeakMap<object, Primary>();

  constructor(host: RoleHost<Client>) {
    this.#host = host;
  }

  /** @returns `undefined` if the server is a primary for this client. */
  findPrimary(client: Client): Primary | undefined {
    return this.#primary ?? this.#stranded.get(client);
  }

  /** @returns one object for all clients that the same failover has left behind; `undefined` for any other client. */
  findOldServer(client: object): object | undefined {
    return this.#stranded.get(client);
  }

  /** Blocked clients receive an error, and are disconnected. */
  demote(primary: Primary, connections: DemotedConnections): void {
    const clients = [...this.#host.clients.values()];
    if (connections === "all") this.#primary = primary;
    else {
      const oldServer = { ...primary };
      for (const client of clients)
        if (!client.isTrusted && !this.#stranded.has(client)) this.#stranded.set(client, oldServer);
    }
    for (const client of clients.filter(({ isWaiting }) => isWaiting)) {
      client.leave();
      client.unblock(new ErrorReply(this.#host.reject(client, UNBLOCKED).message));
    }
  }

  promote(): void {
    this.#primary = undefined;
  }
}
