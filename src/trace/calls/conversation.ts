import type { Decoder } from "../decoder.ts";
import type { CallAnswer, CallReader, CallRequest } from "./call.ts";
import { addDerivedFacts } from "./use.ts";

/** Bytes after which a connection that no decoder recognised is left alone. */
const OPENING_MAX = 256;
/** Start of a handshake record of the simulated TLS, which ends with a line feed. Plain bytes follow it. */
const TLS_HELLO = "\u0016\u0003\u0003tls ";
const NOTHING: readonly never[] = [];

/** The bytes of one connection as requests and answers. The client's first bytes select the decoder. */
export class Conversation {
  /** The decoder that has recognised the connection. */
  decoder: Decoder | undefined;
  readonly #decoders: readonly Decoder[];
  readonly #port: number;
  #reader: CallReader | undefined;
  #opening = "";

  /** @param port  The server's port. */
  constructor(decoders: readonly Decoder[], port: number) {
    this.#decoders = decoders;
    this.#port = port;
  }

  static isHello(bytes: string): boolean {
    return skipHello(bytes) === "";
  }

  /** True if bytes of the server that answer no request are of no interest. */
  get hasUpkeep(): boolean {
    return this.#reader?.hasUpkeep === true;
  }

  /** True if bytes that the client has just written belong to no call. */
  isOpaque(bytes: string): boolean {
    return this.#reader === undefined ? !Conversation.isHello(bytes) : this.#reader.hasEnded === true;
  }

  readRequests(bytes: string): readonly CallRequest[] {
    const requests = this.#decode(bytes);
    for (const request of requests) addDerivedFacts(request);
    return requests;
  }

  #decode(bytes: string): readonly CallRequest[] {
    const data = skipHello(bytes);
    if (data === "") return NOTHING;
    if (this.#reader !== undefined) return this.#reader.readRequests(data);
    if (this.#opening.length >= OPENING_MAX) return NOTHING;
    const earlier = this.#opening;
    this.#opening += data;
    for (const decoder of this.#decoders) {
      const reader = decoder.readCalls?.(this.#opening, this.#port);
      if (reader === undefined) continue;
      this.#reader = reader;
      this.#opening = "";
      this.decoder = decoder;
      return earlier === ""
        ? reader.readRequests(data)
        : [...reader.readRequests(earlier), ...reader.readRequests(data)];
    }
    return NOTHING;
  }

  readAnswers(bytes: string): readonly CallAnswer[] {
    const data = skipHello(bytes);
    return data === "" ? NOTHING : (this.#reader?.readAnswers(data) ?? NOTHING);
  }
}

function skipHello(data: string): string {
  return data.startsWith(TLS_HELLO) ? data.slice(data.indexOf("\n") + 1) : data;
}
