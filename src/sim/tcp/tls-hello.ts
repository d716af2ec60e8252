// Simulated TLS: one hello in each direction, and plain bytes after it.

/** First byte of every record of a TLS handshake. */
const RECORD = "\u0016";
const END = "\n";

/** ClientHello or ServerHello. */
export interface Hello {
  readonly from: "client" | "server";
  /** SNI host name. */
  readonly servername?: string;
  /** The client's ALPN protocols, or the one that the server selected. */
  readonly alpn?: readonly string[];
}

/** Encodes a hello as one record that is readable in the timeline, without ciphers or certificates. */
export function encodeHello(hello: Hello): string {
  const { from, servername = "", alpn = [] } = hello;
  return `${RECORD}\u0003\u0003tls ${from} hello servername=${servername} alpn=${alpn.join(",")}${END}`;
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
  if (text !== "" && !text.startsWith(RECORD)) return { hello: undefined, rest: text };
  const end = text.indexOf(END);
  return end < 0 ? undefined : { hello: parseHello(text.slice(0, end)), rest: text.slice(end + 1) };
}
