import { Socket } from "node:net";
import { type Duplex, PassThrough } from "node:stream";
import { TLSSocket } from "node:tls";
import { outsideNodes, sandbox } from "../../patches/sandbox.ts";

type Wrapper = new (stream: Duplex) => Socket;

/** Members that a session and its users read from the connection. */
const FACTS = [
  "encrypted",
  "authorized",
  "alpnProtocol",
  "servername",
  "secureConnecting",
  "remoteAddress",
  "remoteFamily",
  "remotePort",
  "localAddress",
  "localPort",
];
const METHODS = ["ref", "unref", "setKeepAlive", "address", "getCipher", "getPeerCertificate", "getProtocol"];

/** Node's adapter from a JavaScript stream to native code is not exported, but TLS uses it, too. */
function findWrapper(): Wrapper {
  return outsideNodes(() => {
    const socket: unknown = Reflect.construct(TLSSocket, [new PassThrough()]);
    const { _handle: handle } = socket as { _handle: { _parentWrap: { constructor: Wrapper } } };
    const { constructor } = handle._parentWrap;
    return constructor;
  });
}

/**
 * Wraps a simulated socket for a native session. Node.js would do so itself, but its wrapper hides the addresses and
 * seems connected at once.
 */
export function wrapSocket(socket: Duplex): Socket {
  const wrapper = new (sandbox.cached(findWrapper))(socket);
  if (!(socket instanceof Socket)) return wrapper;
  for (const name of FACTS)
    Object.defineProperty(wrapper, name, { get: () => Reflect.get(socket, name) as unknown, configurable: true });
  for (const name of METHODS) {
    const method: unknown = Reflect.get(socket, name);
    if (typeof method === "function") Reflect.set(wrapper, name, method.bind(socket));
  }
  const isSecuring = Reflect.get(socket, "secureConnecting") === true;
  if (!socket.connecting && !isSecuring) return wrapper;
  Reflect.set(wrapper, "connecting", true);
  socket.once(isSecuring ? "secureConnect" : "connect", () => {
    Reflect.set(wrapper, "connecting", false);
    wrapper.emit("connect");
  });
  return wrapper;
}
