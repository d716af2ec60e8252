// Start here for protocols. A conversation gives the bytes of one connection to the first decoder that recognises them, and after an HTTP
// upgrade to the next one. Nothing decoded is stored, so each reader has its own conversations:
//
// - `tracker.ts` and `message-tracker.ts` decode the records of a run, for the rules.
// - `sim/faults/connection-steps.ts` decodes the writes of a process before they leave, so that a fault can start at a call.
// - `decoded-segments.ts` adds the messages to a copy of the records, for pages and exports.
import type { Decoder } from "../decoder.ts";
import type { CallAnswer, CallReader, CallRequest } from "./call.ts";
import type { MessageReader, Side, StreamMessage } from "./message.ts";
import { addDerivedFacts } from "./use.ts";

/** Bytes after which a connection that no decoder recognised is left alone. */
const OPENING_MAX = 256;
/** Start of a handshake record of the simulated TLS, which ends with a line feed. Plain bytes follow it. */
const TLS_HELLO = "\u0016\u0003\u0003tls ";
const NOTHING: readonly never[] = [];

/** The messages that the latest bytes completed. Their offsets count from the start of those bytes. */
export interface ReadMessages {
  readonly protocol: string;
  readonly messages: readonly StreamMessage[];
  /** Number of the bytes that preceded an upgrade or belong to a handshake of TLS. */
  readonly skipped: number;
}

/** The bytes of one connection as requests, answers and messages. The client's first bytes select the decoder. */
export class Conversation {
  /** The decoder that has recognised the connection. */
  decoder: Decoder | undefined;
  readonly #decoders: readonly Decoder[];
  readonly #port: number;
  #reader: CallReader | undefined;
  #opening = "";
  /** True if messages are wanted, and the connection has them or may yet have them. */
  #mayHaveMessages: boolean;
  #messageReader: { readonly protocol: string; readonly reader: MessageReader } | undefined;
  #latest: ReadMessages | undefined;

  /** @param port  The server's port. */
  constructor(decoders: readonly Decoder[], port: number, { readsMessages = false } = {}) {
    this.#decoders = decoders;
    this.#port = port;
    this.#mayHaveMessages = readsMessages;
  }

  get mayHaveMessages(): boolean {
    return this.#mayHaveMessages;
  }

  get hasMessages(): boolean {
    return this.#messageReader !== undefined;
  }

  /** Call it after {@link readRequests} or {@link readAnswers}. @returns `undefined` if no reader of messages got those bytes. */
  takeMessages(): ReadMessages | undefined {
    const latest = this.#latest;
    this.#latest = undefined;
    return latest;
  }

  static isHello(bytes: string): boolean {
    return skipHello(bytes) === "";
  }

  /** True if bytes of the server that answer no request are of no interest. */
  get hasUpkeep(): boolean {
    return this.#reader?.hasUpkeep === true;
  }

  /** {@link CallReader.channel} */
  get channel(): string | undefined {
    return this.#reader?.channel;
  }

  /** {@link CallReader.nameUnasked} */
  nameUnasked(bytes: string): string | undefined {
    return this.#reader?.nameUnasked?.(bytes);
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
    const earlier = this.#opening;
    if (this.decoder === undefined && !this.#recognise(data)) return NOTHING;
    // A decoder that needs several pieces to recognise its protocol has missed the earlier ones.
    if (earlier === "") this.#readMessages(data, "client", bytes.length - data.length);
    else this.#readMessages(earlier + data, "client", bytes.length - data.length - earlier.length);
    const reader = this.#reader;
    if (reader === undefined) return NOTHING;
    return earlier === "" ? reader.readRequests(data) : [...reader.readRequests(earlier), ...reader.readRequests(data)];
  }

  #recognise(data: string): boolean {
    if (this.#opening.length >= OPENING_MAX) {
      this.#mayHaveMessages = false;
      return false;
    }
    this.#opening += data;
    for (const decoder of this.#decoders) {
      this.#reader = decoder.readCalls?.(this.#opening, this.#port);
      const reader = decoder.readMessages?.(this.#opening, this.#port);
      if (this.#reader === undefined && reader === undefined) continue;
      this.#opening = "";
      this.decoder = decoder;
      if (reader === undefined) this.#mayHaveMessages &&= "upgrade" in (this.#reader as CallReader);
      else if (this.#mayHaveMessages) this.#messageReader = { protocol: decoder.protocol, reader };
      return true;
    }
    return false;
  }

  readAnswers(bytes: string): readonly CallAnswer[] {
    const data = skipHello(bytes);
    if (data === "") return NOTHING;
    const answers = this.#reader?.readAnswers(data) ?? NOTHING;
    const rest = this.#mayHaveMessages && this.#messageReader === undefined ? this.#handOver() : data;
    this.#readMessages(rest, "server", bytes.length - rest.length);
    return answers;
  }

  /** Gives an upgraded connection to the next decoder. @returns the bytes for it. */
  #handOver(): string {
    const upgrade = this.#reader?.upgrade;
    if (upgrade === undefined) return "";
    for (const decoder of this.#decoders) {
      const reader = decoder.readUpgrade?.(upgrade);
      if (reader === undefined) continue;
      this.#messageReader = { protocol: decoder.protocol, reader };
      return upgrade.rest;
    }
    this.#mayHaveMessages = false;
    return "";
  }

  /** @param shift  Index of the data in the bytes that were given. */
  #readMessages(data: string, sender: Side, shift: number): void {
    if (this.#messageReader === undefined || data === "") return;
    const { protocol, reader } = this.#messageReader;
    const read = reader.read(data, sender);
    const move = (message: StreamMessage): StreamMessage => {
      const { name, body, offset = 0, isHeartbeat = false } = message;
      return { name, body, offset: Math.max(0, offset + shift), isHeartbeat };
    };
    this.#latest = { protocol, messages: shift === 0 ? read : read.map(move), skipped: Math.max(0, shift) };
  }
}

function skipHello(data: string): string {
  return data.startsWith(TLS_HELLO) ? data.slice(data.indexOf("\n") + 1) : data;
}
