import type { NodeId } from "../../ports/node.ts";
import type { Message, MessageHandler, Transport } from "../../ports/transport.ts";
import type { ResolverFaults } from "../network/resolver-faults.ts";

/** The network, as a {@link SimTransport} sees it. */
export interface NetworkInterface {
  send(from: number, to: number, toName: string, message: Message): void;
  /** Index of a node by its name, −1 for none. */
  indexOf(name: string): number;
  /** Resolves a name for the node with the index `from`. */
  resolve(from: number, name: string): NodeId | undefined;
  /** True if ARP finds nobody for a node or an address, on the network of the node with the index `from`. */
  isGone(from: number, peer: string): boolean;
  /** Sees each message of a program before it is sent. It may end the sender's process. */
  readonly onSend?: ((from: NodeId, to: NodeId, message: Message) => void) | undefined;
  readonly resolvers: ResolverFaults;
  /** Names of all nodes, by their index. */
  readonly ids: readonly NodeId[];
}

/** One call of `subscribe`: the same handler may be there twice. */
interface Subscription {
  readonly handler: MessageHandler;
}

/** {@link Transport} of one incarnation whose every delivery is an event of virtual time. */
export class SimTransport implements Transport {
  readonly #network: NetworkInterface;
  readonly #self: number;
  #subscriptions: readonly Subscription[] = [];
  /** Fast path for the common case of one handler. */
  #only: MessageHandler | undefined;
  #isOpen = true;
  /** True if it ever sent a message. */
  hasSent = false;

  constructor(options: { network: NetworkInterface; self: number }) {
    this.#network = options.network;
    this.#self = options.self;
  }

  send(to: NodeId, message: Message): void {
    const network = this.#network;
    if (this.#isOpen) network.onSend?.(network.ids[this.#self] as NodeId, to, message);
    if (!this.#isOpen) return;
    this.hasSent = true;
    network.send(this.#self, network.indexOf(to), to, message);
  }

  subscribe(handler: MessageHandler): () => void {
    // A new array each time: a handler may subscribe or end while a message is being handed out.
    const own: Subscription = { handler };
    this.#setSubscriptions([...this.#subscriptions, own]);
    return () => {
      this.#setSubscriptions(this.#subscriptions.filter((other) => other !== own));
    };
  }

  #setSubscriptions(subscriptions: readonly Subscription[]): void {
    this.#subscriptions = subscriptions;
    this.#only = subscriptions.length === 1 ? subscriptions[0]?.handler : undefined;
  }

  /** Hands a message to the program; called inside the node's event. */
  deliver(from: NodeId, message: Message): void {
    const only = this.#only;
    if (only !== undefined) {
      only(from, message);
      return;
    }
    const subscriptions = this.#subscriptions;
    for (let i = 0; i < subscriptions.length && this.#isOpen; i++) {
      (subscriptions[i] as Subscription).handler(from, message);
    }
  }

  /** Stops sending and receiving. */
  close(): void {
    this.#isOpen = false;
    this.#setSubscriptions([]);
  }
}
