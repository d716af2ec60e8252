import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";

/**
 * What becomes of a connection.
 *
 * - `reset`: it breaks at once; the next one works.
 * - `half open`: the server is gone from it and the client does not notice until the end; the next one works.
 * - `black hole`: nothing gets through, on new ones neither; TCP delivers everything at the end.
 * - `slow`: everything arrives a second late.
 * - `cut`: what is sent is lost, soon afterwards the connection breaks, and there is no other until the end.
 */
export type LinkFault = "reset" | "half open" | "black hole" | "slow" | "cut";

const SLOW_MS = 1_000;
/** Longer than one request waits for its answer, and not as long as two. */
const CUT_MS = 450;

interface Pair {
  readonly client: Socket;
  readonly server: Socket;
}

/** A proxy to a server on loopback that breaks on command: at the next request, or at its answer. */
export class FaultyLink {
  /** How often a client has sent something after the server's last answer. */
  roundTrips = 0;
  readonly #server: Server;
  readonly #target: number;
  readonly #request: RegExp;
  readonly #pairs = new Set<Pair>();
  #armed: { readonly at: "request" | "answer"; readonly strike: () => Promise<void>; isAsked: boolean } | undefined;
  #fault: LinkFault | undefined;
  /** What waits for the end of a black hole. */
  #held: (() => void)[] = [];

  private constructor(target: number, request: RegExp) {
    this.#target = target;
    this.#request = request;
    this.#server = createServer((client) => this.#accept(client));
  }

  /** @param request  Matches the requests at which it can break. Default: the scripts of Redis. */
  static async to(target: number, request = /eval/i): Promise<FaultyLink> {
    const link = new FaultyLink(target, request);
    link.#server.listen(0, "127.0.0.1");
    await once(link.#server, "listening");
    return link;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Breaks there. */
  breakAt(at: "request" | "answer", fault: LinkFault): Promise<void> {
    return this.at(at, () => this.breakNow(fault));
  }

  breakNow(fault: LinkFault): void {
    this.#fault = fault;
    if (fault === "reset") this.#breakAll();
    if (fault === "half open") for (const { server } of this.#pairs) server.destroy();
    if (fault === "cut") setTimeout(() => this.#breakAll(), CUT_MS);
  }

  /** Does something at the next script that is sent, before the server has it, or at the answer to it. @returns Resolves then. */
  at(at: "request" | "answer", strike: () => unknown): Promise<void> {
    return new Promise((resolve) => {
      this.#armed = {
        at,
        isAsked: false,
        strike: async () => {
          this.#armed = undefined;
          await strike();
          resolve();
        },
      };
    });
  }

  /** The fault is over; whoever still sits on a dead connection learns of it. */
  heal(): void {
    const fault = this.#fault;
    this.#fault = undefined;
    for (const deliver of this.#held.splice(0)) deliver();
    if (fault === "half open")
      for (const { client, server } of this.#pairs) if (server.destroyed) client.resetAndDestroy();
  }

  close(): void {
    this.#server.close();
    this.#breakAll();
  }

  #accept(client: Socket): void {
    if (this.#fault === "cut") {
      client.destroy();
      return;
    }
    const server = connect(this.#target, "127.0.0.1");
    const pair = { client, server };
    this.#pairs.add(pair);
    let isAnswered = true;
    client.on("data", (bytes: Buffer) => {
      if (isAnswered) this.roundTrips++;
      isAnswered = false;
      const armed = this.#request.test(bytes.toString("latin1")) ? this.#armed : undefined;
      if (armed?.at === "answer") armed.isAsked = true;
      void this.#carryAfter(armed?.at === "request" ? armed.strike : undefined, bytes, pair, "server");
    });
    server.on("data", (bytes: Buffer) => {
      isAnswered = true;
      void this.#carryAfter(this.#armed?.isAsked === true ? this.#armed.strike : undefined, bytes, pair, "client");
    });
    client.on("error", () => undefined);
    server.on("error", () => undefined);
    client.on("close", () => {
      this.#pairs.delete(pair);
      server.destroy();
    });
    server.on("close", () => {
      if (this.#fault !== "half open") client.destroy();
    });
  }

  async #carryAfter(
    strike: (() => Promise<void>) | undefined,
    bytes: Buffer,
    pair: Pair,
    to: keyof Pair,
  ): Promise<void> {
    if (strike !== undefined) {
      const from = pair[to === "server" ? "client" : "server"];
      from.pause();
      await strike();
      from.resume();
    }
    const deliver = (): void => {
      if (!pair.client.destroyed && !pair.server.destroyed) pair[to].write(bytes);
    };
    if (this.#fault === "black hole") this.#held.push(deliver);
    else if (this.#fault === "slow") setTimeout(deliver, SLOW_MS);
    else if (this.#fault !== "cut") deliver();
  }

  #breakAll(): void {
    for (const { client, server } of this.#pairs) {
      client.resetAndDestroy();
      server.destroy();
    }
  }
}
