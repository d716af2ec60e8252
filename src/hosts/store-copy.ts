// A copy of a real store, which `record` takes around the requests of a test run and a node loads as its `init`.
// Bytes are Latin-1 strings, one character a byte.
import { createHash, createHmac, pbkdf2Sync, randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { connect as connectTls, createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";
import type { Plain } from "../data/plain.ts";

export type StoreKind = "postgres" | "mysql" | "mongodb" | "redis";

/** One database of a server, with the account that a driver used for it. */
export interface StoreLogin {
  readonly kind: StoreKind;
  readonly host: string;
  readonly port: number;
  /** The Unix socket, in place of host and port. */
  readonly path?: string | undefined;
  readonly database: string;
  readonly user?: string | undefined;
  readonly password?: string | undefined;
  /** MongoDB: the database of the account, and its kind of SCRAM. */
  readonly authSource?: string | undefined;
  readonly mechanism?: string | undefined;
}

/** The TLS of a driver's connection. It may hold a private key, so it is never written. */
export interface StoreTls extends Pick<SecureContextOptions, "ca" | "cert" | "key" | "pfx" | "passphrase"> {
  readonly servername?: string | undefined;
  /** SHA-256 of the certificate that the driver accepted. Without it, the server's certificate must be valid. */
  readonly fingerprint?: string | undefined;
}

/** One file of a copy: a table with its rows, or a part of the schema. */
export interface StorePart {
  /** The table or collection; empty for the schema. */
  readonly table: string;
  /** The server's estimate of its size. */
  readonly bytes: number;
  /** A text that is cheaper to get than the rows, and that differs once they do; `undefined` if there is none. */
  readStamp(): Promise<string | undefined>;
  read(): Promise<PartContent>;
}

export interface PartContent {
  readonly text: string;
  /** The primary key of each row, if that is one column. */
  readonly ids: readonly string[];
}

export interface StoreListing {
  /** In the order in which they load. */
  readonly parts: readonly StorePart[];
  /** The program that simulates the server, and the settings that it shares with it. */
  readonly program: string;
  readonly config?: Readonly<Record<string, Plain>>;
  /** Identifies a transaction that another session has left open. A copy cannot see its rows. */
  readonly transaction?: string | undefined;
  /** The things in the store that the parts lack, such as `event nightly`. */
  readonly omitted: readonly string[];
}

export interface StoreCopier {
  /** The ending of its files. */
  readonly extension: string;
  /** The port of the simulated server. */
  readonly port: number;
  /** Logs in, and only reads. @returns `undefined` if the database no longer exists. */
  list(wire: Wire, login: StoreLogin, bytesMax: number): Promise<StoreListing | undefined>;
  /** The `config` of a node with these databases. Its `init` comes before the files of the copies. */
  configure(logins: readonly [StoreLogin, ...StoreLogin[]]): NodeConfig;
  /** Reads the files of a copy back, as text. */
  parse(texts: readonly string[]): ParsedCopy;
}

export interface CopiedRow {
  readonly table: string;
  /** Identifies its place in the copy. */
  readonly group: number;
  /** Its texts stand under the names of their columns. */
  readonly values: Readonly<Record<string, Plain>>;
}

export interface ParsedCopy {
  readonly rows: readonly CopiedRow[];
  /** Writes one file with the whole schema and these rows, whose texts may have been changed. */
  readonly format: (rows: readonly CopiedRow[]) => string;
  /** A script that fails if a row lacks the row that it refers to, where the file would load all the same. */
  readonly referenceCheck?: string;
}

export type NodeConfig = Readonly<Record<string, Plain>> & { readonly init: readonly string[] };

/** A part whose text is already known. */
export function createTextPart(text: string, stamp?: string): StorePart {
  return {
    table: "",
    bytes: text.length,
    readStamp: () => Promise.resolve(stamp),
    read: () => Promise.resolve({ text, ids: [] }),
  };
}

const SILENCE_MS_MAX = 10_000;
/** Creating a context takes longer than a copy does. */
const secureContexts = new Map<string, SecureContext>();

/** A connection on which one request is under way at a time. */
export class Wire {
  /** The message that ends the session, without which some servers log an error. */
  farewell = "";
  readonly #login: StoreLogin;
  readonly #tls: StoreTls | undefined;
  #socket: Socket;
  #chunks: AsyncIterator<Buffer, undefined> | undefined;

  static async open(login: StoreLogin, tls?: StoreTls): Promise<Wire> {
    const wire = new Wire(login, tls);
    await wire.#await(once(wire.#socket, "connect"));
    return wire;
  }

  private constructor(login: StoreLogin, tls: StoreTls | undefined) {
    const { host, port, path } = login;
    this.#login = login;
    this.#tls = tls;
    this.#socket = path === undefined ? connect({ host, port, noDelay: true }) : connect(path);
  }

  /** True if the driver uses TLS, so that {@link startTls} must come before the log-in. */
  get needsTls(): boolean {
    return this.#tls !== undefined;
  }

  /** Opens a second connection to the same server. */
  openAnother(): Promise<Wire> {
    return Wire.open(this.#login, this.#tls);
  }

  /** Does nothing for a driver without TLS. */
  async startTls(): Promise<void> {
    if (this.#tls === undefined) return;
    const { fingerprint, servername, ...keys } = this.#tls;
    const name = JSON.stringify(keys);
    const secureContext = secureContexts.get(name) ?? createSecureContext(keys);
    secureContexts.set(name, secureContext);
    const socket = connectTls({
      socket: this.#socket,
      host: this.#login.host,
      servername,
      secureContext,
      rejectUnauthorized: fingerprint === undefined,
    });
    this.#socket = socket;
    this.#chunks = undefined;
    await this.#await(once(socket, "secureConnect"));
    if (fingerprint !== undefined && socket.getPeerCertificate().fingerprint256 !== fingerprint)
      throw new Error("the server's certificate is not the one that the driver accepted");
  }

  send(bytes: string): void {
    if (bytes !== "") this.#socket.write(bytes, "latin1");
  }

  async receive(): Promise<string> {
    this.#chunks ??= this.#socket[Symbol.asyncIterator]() as AsyncIterator<Buffer, undefined>;
    const { value } = await this.#await(this.#chunks.next());
    if (value === undefined) throw new Error("the server closed the connection");
    return value.toString("latin1");
  }

  close(): void {
    this.#socket.on("error", () => undefined);
    this.send(this.farewell);
    this.#socket.destroySoon();
  }

  async #await<Result>(answer: Promise<Result>): Promise<Result> {
    this.#socket.setTimeout(SILENCE_MS_MAX, this.#onSilence);
    try {
      return await answer;
    } finally {
      this.#socket.setTimeout(0, this.#onSilence);
    }
  }

  readonly #onSilence = (): void => void this.#socket.destroy(new Error("the server does not answer"));
}

/** Deriving a key is slow on purpose, and each copy logs in again. */
const saltedPasswords = new Map<string, Buffer>();

/** The client's side of SCRAM (RFC 5802), without channel binding. */
export class Scram {
  readonly #hash: "sha1" | "sha256";
  readonly #first: string;

  constructor(hash: "sha1" | "sha256", user: string) {
    this.#hash = hash;
    this.#first = `n=${user.replaceAll("=", "=3D").replaceAll(",", "=2C")},r=${randomBytes(18).toString("base64")}`;
  }

  get firstMessage(): string {
    return `n,,${this.#first}`;
  }

  answer(challenge: string, password: string): string {
    const hash = this.#hash;
    const [, nonce = "", salt = "", rounds = "1"] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(challenge) ?? [];
    const name = [hash, salt, rounds, password].join();
    const salted =
      saltedPasswords.get(name) ??
      pbkdf2Sync(password, Buffer.from(salt, "base64"), Number(rounds), hash === "sha1" ? 20 : 32, hash);
    saltedPasswords.set(name, salted);
    const clientKey = createHmac(hash, salted).update("Client Key").digest();
    const unproven = `c=biws,r=${nonce}`;
    const storedKey = createHash(hash).update(clientKey).digest();
    const signature = createHmac(hash, storedKey).update([this.#first, challenge, unproven].join()).digest();
    const proof = Buffer.from(clientKey.map((byte, i) => byte ^ (signature[i] ?? 0)));
    return `${unproven},p=${proof.toString("base64")}`;
  }
}
