// Simulated TLS: one hello in each direction, and plain bytes after it.

/**
 * The start of every hello: the record type and version of TLS, and a word. Its first byte alone proves nothing, because messages of
 * MongoDB and MySQL begin with their length.
 */
const OPENING = "\u0016\u0003\u0003tls ";
const END = "\n";

/** ClientHello or ServerHello. */
export interface Hello {
  readonly from: "client" | "server";
  /** SNI host name. */
  readonly servername?: string;
  /** The client's ALPN protocols, or the one that the server selected. */
  readonly alpn?: readonly string[];
}

/** Encodes the first message of a simulated TLS handshake. It is readable in the timeline, and has no ciphers or certificates. */
export function encodeHello(hello: Hello): string {
  const { from, servername = "", alpn = [] } = hello;
  return `${OPENING}${from} hello servername=${servername} alpn=${alpn.join(",")}${END}`;
}

function parseHello(text: string): Hello | undefined {
  const [, from, servername = "", alpn = ""] = /tls (client|server) hello servername=(\S*) alpn=(\S*)/.exec(text) ?? [];
  if (from === undefined) return undefined;
  return { from: from as Hello["from"], servername, alpn: alpn === "" ? [] : alpn.split(",") };
}

/**
 * Reads the hello at the start of a stream.
 *
 * @returns `undefined` while it is incomplete; a result without `hello` if the stream begins with anything else.
 */
export function readHello(text: string): { readonly hello: Hello | undefined; readonly rest: string } | undefined {
  if (!OPENING.startsWith(text.slice(0, OPENING.length))) return { hello: undefined, rest: text };
  const end = text.indexOf(END);
  return end < 0 ? undefined : { hello: parseHello(text.slice(0, end)), rest: text.slice(end + 1) };
}

/** Server side of a connection on which the client may or may not begin with TLS. */
export class OptionalTls {
  /** True once the client's hello was answered. */
  isSecure = false;
  readonly #connection: { write(data: string): void };
  readonly #protocols: readonly string[];
  /** The first bytes, until they are known to be a whole hello or something else. */
  #opening: string | undefined = "";

  /** @param protocols  ALPN protocols of the server. */
  constructor(connection: { write(data: string): void }, protocols: readonly string[] = []) {
    this.#connection = connection;
    this.#protocols = protocols;
  }

  /** Answers a hello. @returns the bytes that belong to the application. */
  receive(data: string): string {
    if (this.#opening === undefined) return data;
    const read = readHello((this.#opening += data));
    if (read === undefined) return "";
    this.#opening = undefined;
    this.isSecure = read.hello !== undefined;
    const alpn = read.hello?.alpn?.filter((protocol) => this.#protocols.includes(protocol)) ?? [];
    if (this.isSecure) this.#connection.write(encodeHello({ from: "server", alpn }));
    return read.rest;
  }
}
