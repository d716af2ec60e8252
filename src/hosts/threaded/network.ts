// Joins the connections of a stock server to the TCP of its node.
import { isFinalId } from "../../lab/scenario/nodes.ts";
import type { Connection } from "../../sim/tcp/connection.ts";
import { Hosts } from "../../sim/tcp/hosts.ts";
import { tcp } from "../../sim/tcp/tcp-stack.ts";
import type { Machine } from "../../ports/machine.ts";
import { SocketReader, type SocketHandlers } from "../../ports/socket-reader.ts";
import { ERRNO } from "../process/turns.ts";
import { NO_PEER } from "./bench.ts";
import type { Client, ClientHooks } from "./server-kind.ts";
import type { Link, Peer, Server, Target } from "./server.ts";

/** Linux's default for `somaxconn`. */
const BACKLOG = 4_096;

export interface NetworkOptions {
  readonly machine: Machine;
  /** Runs after anything has arrived for the server. */
  readonly onInput: () => void;
}

export function listen(
  server: Server,
  options: NetworkOptions & { readonly port: number; readonly admit: (client: Client) => ClientHooks },
): void {
  const { machine, port, admit, onInput } = options;
  const accept = (socket: Connection): void => {
    const known = isFinalId(socket.peer) ? undefined : Hosts.of(machine.names).addressOf(socket.peer);
    const address = known ?? "127.0.0.1";
    const hooks = admit({ socket, address });
    const link = server.accept(createPeer(socket, hooks), { port, address, peerPort: socket.peerPort });
    new SocketReader(socket, createHandlers(link, hooks, onInput));
    socket.wake();
    onInput();
  };
  const onReady = (): void => {
    const socket = typeof listener === "string" ? undefined : listener.accept();
    if (socket !== undefined) accept(socket);
  };
  const listener = machine.service(tcp).listen({ port, backlog: BACKLOG, onReady });
}

export function connect({ name, address, port }: Target, link: Link, { machine, onInput }: NetworkOptions): Peer {
  const node = name === "" ? Hosts.of(machine.names).machineAt(address) : machine.resolve(name);
  const socket = node === undefined ? "EHOSTUNREACH" : machine.service(tcp).connect(node, port);
  const finish = (failure: string | undefined): void =>
    link.finishConnect(failure === undefined ? 0 : (ERRNO[failure] ?? (ERRNO["ECONNRESET"] as number)));
  if (typeof socket === "string") {
    finish(socket);
    return NO_PEER;
  }
  new SocketReader(socket, {
    ...createHandlers(link, {}, onInput),
    onConnect() {
      finish(undefined);
      onInput();
    },
    onFailure(errno) {
      finish(errno);
      onInput();
    },
  });
  return createPeer(socket, {});
}

function createPeer(socket: Connection, hooks: ClientHooks): Peer {
  return {
    onData(bytes) {
      const forClient = hooks.toClient?.(bytes) ?? bytes;
      if (forClient !== "") socket.write(forClient);
    },
    onClose() {
      socket.close();
      hooks.onClose?.();
    },
  };
}

function createHandlers(link: Link, hooks: ClientHooks, onInput: () => void): SocketHandlers {
  return {
    onData(bytes) {
      link.send(hooks.fromClient?.(bytes) ?? bytes);
      onInput();
    },
    onEnd() {
      link.hangUp();
      onInput();
    },
  };
}
