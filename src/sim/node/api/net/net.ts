import dns from "node:dns";
import * as runtimeNet from "node:net";
import { Timeout } from "../clock/process-timers.ts";
import { correctErrorsOf } from "../linux.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Original, Shim, Shims } from "../shim.ts";
import { AddressAttempts } from "./address-attempts.ts";
import { notSimulated } from "./handle.ts";
import { ListenHandle, PathListenHandle, PortListenHandle } from "./listen-handles.ts";
import { Network } from "./network.ts";
import { initialize, type NativeServer, type NativeSocket, setTimeoutOf, findTimeout } from "./native-socket.ts";
import { SocketHandle } from "./socket-handle.ts";

/** Node.js raises a shorter `autoSelectFamilyAttemptTimeout` to this. */
const ATTEMPT_MS_MIN = 10;

/** Normalized arguments of `connect`: options, and the callback or `null`. */
type Normalized = [options: Record<string, unknown>, callback: unknown];

const { _normalizeArgs: normalize } = runtimeNet as unknown as {
  readonly _normalizeArgs: (args: readonly unknown[]) => Normalized;
};

/**
 * `node:net`: the real sockets and servers with simulated handles. Two methods need shims, `Socket.connect` and
 * `Server.listen`. All other entry points, such as `net.connect` and `http.request`, call them.
 */
export function net(process: NodeProcess): Shims {
  const runtimes: Shim = (args, original) => original(...args);
  return {
    "node:net.connect": runtimes,
    "node:net.createConnection": runtimes,
    "node:net.createServer": runtimes,
    "node:net.Socket.connect": (args, original, self) => {
      const socket = self as NativeSocket;
      correctErrorsOf(socket);
      return Reflect.apply(original, socket, prepared(socket, args, Network.of(process)));
    },
    "node:net.Socket.setTimeout": (args, original, self) =>
      setSocketTimeout(process, self as NativeSocket, args, original),
    "node:net.Server.listen": (args, original, self) => {
      const server = self as NativeServer;
      correctErrorsOf(server);
      for (const prepare of process.beforeListen) prepare(server);
      server._listen2 = listenOn(Network.of(process));
      return Reflect.apply(original, server, args);
    },
    "node:net.Server._listen2": (args, original, self) => {
      if (!((self as NativeServer)._handle instanceof ListenHandle))
        throw notSimulated("node:net.Server._listen2", "no handle of the simulation", "Call listen.");
      return Reflect.apply(original, self, args);
    },
  };
}

/** Gives a socket its handle. @returns the arguments for Node's `connect`. */
function prepared(socket: NativeSocket, args: readonly unknown[], network: Network): readonly unknown[] {
  const normalized = Array.isArray(args[0]) ? (args[0] as unknown as Normalized) : normalize(args);
  const [options] = normalized;
  // Node.js refuses it.
  if (options["port"] === undefined && options["path"] == null) return args;
  if (socket._handle === null || socket.destroyed) initialize(socket, new SocketHandle(network));
  else if (!(socket._handle instanceof SocketHandle))
    throw notSimulated("node:net.Socket.connect", "a handle of the runtime's own", "Let the socket make its own.");
  // Node.js would try several addresses with real handles and timers, so the handle tries them.
  const autoSelectFamily = options["autoSelectFamily"] ?? runtimeNet.getDefaultAutoSelectFamily();
  const attemptMs = options["autoSelectFamilyAttemptTimeout"] ?? runtimeNet.getDefaultAutoSelectFamilyAttemptTimeout();
  const lookup = options["lookup"] ?? dns.lookup;
  const { host } = options;
  if (typeof host === "string" && (lookup !== dns.lookup || runtimeNet.isIP(host) !== 0)) network.noteOwnAddress(host);
  if (typeof autoSelectFamily !== "boolean") return [normalized];
  const handle = socket._handle as SocketHandle;
  const lookUpAll: runtimeNet.LookupFunction = (host, given, done) => {
    (lookup as runtimeNet.LookupFunction)(host, { ...given, all: true }, (error, found, family) => {
      const entries = Array.isArray(found) ? found : [{ address: found, family }];
      const addresses = [...new Set(entries.map(({ address }) => address))];
      const timeoutMs = Math.max(Number(attemptMs), ATTEMPT_MS_MIN);
      if (addresses.length > 1)
        handle.attempts = new AddressAttempts(socket, { addresses, port: Number(options["port"]), timeoutMs });
      done(error, addresses[0] ?? "", entries[0]?.family);
    });
  };
  const isOpenChoice = options["family"] !== 4 && options["family"] !== 6 && !options["localAddress"];
  const triesAll = autoSelectFamily && typeof lookup === "function" && isOpenChoice;
  normalized[0] = { ...options, autoSelectFamily: false, ...(triesAll && { lookup: lookUpAll }) };
  return [normalized];
}

function listenOn(network: Network): NativeServer["_listen2"] {
  return function (this: NativeServer, ...[address, port, family, backlog, fd, flags]) {
    if (this._handle !== null || typeof fd === "number")
      throw notSimulated("node:net.Server.listen", "a handle or a file descriptor", "Listen on a port or a path.");
    const bound = typeof address === "string" ? address : "::";
    this._handle =
      port === -1
        ? new PathListenHandle(network, bound)
        : new PortListenHandle(network, { address: bound, port: Number(port), flags: Number(flags ?? 0) });
    // Looked up late, because this module may be loaded while another run's patches are installed.
    Reflect.apply((runtimeNet.Server.prototype as NativeServer)._listen2, this, [
      bound,
      port,
      bound === "::" ? 6 : family,
      backlog,
      fd,
      flags,
    ]);
  };
}

/** The real `socket.setTimeout`, with a timer on the node's clock. */
function setSocketTimeout(
  { timers }: NodeProcess,
  socket: NativeSocket,
  args: readonly unknown[],
  original: Original,
): unknown {
  const [delay, callback] = args;
  // Node.js rejects invalid delays; 0 ends the timeout and clears the timer.
  if (socket.destroyed || typeof delay !== "number" || !(delay > 0 && delay < Infinity))
    return Reflect.apply(original, socket, args);
  const before = findTimeout(socket);
  Reflect.apply(original, socket, [0]);
  Reflect.set(socket, "timeout", delay);
  const onTimeout = (): void => {
    socket._onTimeout();
  };
  if (before instanceof Timeout) {
    before._idleTimeout = delay;
    before._onTimeout = onTimeout;
    before.refresh();
  } else setTimeoutOf(socket, timers.after({ callback: onTimeout, delay, name: "socket.setTimeout" }).unref());
  if (callback !== undefined) socket.once("timeout", callback as () => void);
  return socket;
}
