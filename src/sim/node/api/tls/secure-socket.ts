import { Socket } from "node:net";
import type { Duplex } from "node:stream";

type Done = (error?: Error | null) => void;

interface Address {
  readonly address?: string | undefined;
  readonly family?: string | undefined;
  readonly port?: number | undefined;
}

/** Parts of Node's `net.Socket` that a socket without a handle fills itself. */
interface Inside {
  _unrefTimer(): void;
  _peername: Address;
}

const CIPHER = { name: "TLS_AES_256_GCM_SHA384", standardName: "TLS_AES_256_GCM_SHA384", version: "TLSv1.3" } as const;

/**
 * `tls.TLSSocket` over any stream. After the handshake it passes the bytes unencrypted. Every certificate is valid for
 * the requested name.
 */
export class SecureSocket extends Socket {
  readonly encrypted = true;
  authorized = false;
  readonly authorizationError = null;
  alpnProtocol: string | false | null = null;
  servername: string | false | null = null;
  secureConnecting = true;
  readonly #under: Duplex;
  /** Writes and ends that wait for the handshake. */
  #waiting: (() => void)[] = [];
  #hasEnded = false;
  #bytesRead = 0;
  #bytesWritten = 0;

  constructor(under: Duplex, options: { readonly allowHalfOpen?: boolean } = {}) {
    super(options);
    this.#under = under;
    // Node.js reads these off a handle.
    Object.defineProperties(this, {
      bytesRead: { get: () => this.#bytesRead },
      bytesWritten: { get: () => this.#bytesWritten },
    });
    under.on("error", (error: Error) => {
      this.destroy(error);
    });
    under.on("close", () => {
      // After an orderly end, earlier data can still be read.
      if (!this.#hasEnded) this.destroy();
    });
  }

  /** The stream below a socket, if that is a secure one. */
  static findBelow(socket: object): Duplex | undefined {
    return #under in socket ? socket.#under : undefined;
  }

  /** Marks the connection below as opening; the types of Node declare this property read-only. */
  set isOpening(isOpening: boolean) {
    Reflect.set(this, "connecting", isOpening);
  }

  /** Completes the handshake. */
  secure({ alpn, servername }: { readonly alpn: string | false; readonly servername: string | false }): void {
    this.secureConnecting = false;
    this.authorized = true;
    this.alpnProtocol = alpn;
    this.servername = servername;
    this.#fillAddresses();
    const under = this.#under;
    under.on("data", (chunk: Buffer) => {
      this.#touch();
      this.#bytesRead += chunk.length;
      if (!this.push(chunk)) under.pause();
    });
    under.on("end", () => {
      this.#hasEnded = true;
      this.push(null);
      if (this.readableFlowing !== true) this.read(0);
    });
    for (const work of this.#waiting.splice(0)) work();
    under.resume();
  }

  getCipher(): typeof CIPHER {
    return CIPHER;
  }
  getProtocol(): string | null {
    return this.secureConnecting ? null : CIPHER.version;
  }
  getPeerCertificate(): object {
    const name = typeof this.servername === "string" ? this.servername : "";
    return { subject: { CN: name }, issuer: { CN: name }, subjectaltname: `DNS:${name}` };
  }
  getSession(): undefined {
    return undefined;
  }
  isSessionReused(): boolean {
    return false;
  }
  setServername(): void {
    // The client's options already had it.
  }

  override _read(): void {
    if (!this.secureConnecting) this.#under.resume();
  }
  override _write(chunk: Buffer | string, encoding: BufferEncoding, done: Done): void {
    this.#onceSecure(() => {
      this.#touch();
      this.#bytesWritten += Buffer.byteLength(chunk, encoding);
      this.#under.write(chunk, encoding, done);
    });
  }
  override _writev(chunks: { chunk: Buffer | string; encoding: BufferEncoding }[], done: Done): void {
    const bytes = chunks.map(({ chunk, encoding }) =>
      typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk,
    );
    this._write(Buffer.concat(bytes), "latin1", done);
  }
  override _final(done: Done): void {
    this.#onceSecure(() => {
      if (this.#under.destroyed) done();
      else this.#under.end(done);
    });
  }
  override _destroy(error: Error | null, done: Done): void {
    this.#waiting = [];
    this.#under.destroy();
    super._destroy(error, done);
  }

  override setNoDelay(isOn?: boolean): this {
    return this.#onUnder((socket) => socket.setNoDelay(isOn));
  }
  override setKeepAlive(...args: unknown[]): this {
    return this.#onUnder((socket) => socket.setKeepAlive(...(args as Parameters<Socket["setKeepAlive"]>)));
  }
  override ref(): this {
    return this.#onUnder((socket) => socket.ref());
  }
  override unref(): this {
    return this.#onUnder((socket) => socket.unref());
  }

  #onUnder(work: (socket: Socket) => void): this {
    if (this.#under instanceof Socket) work(this.#under);
    return this;
  }

  #onceSecure(work: () => void): void {
    if (this.secureConnecting) this.#waiting.push(work);
    else work();
  }

  /** Restarts the socket's idle timeout. */
  #touch(): void {
    (this as unknown as Inside)._unrefTimer();
  }

  #fillAddresses(): void {
    if (!(this.#under instanceof Socket)) return;
    const { remoteAddress: address, remoteFamily: family, remotePort: port, localAddress, localPort } = this.#under;
    (this as unknown as Inside)._peername = { address, family, port };
    Object.defineProperties(this, {
      localAddress: { value: localAddress, configurable: true },
      localPort: { value: localPort, configurable: true },
    });
  }
}
