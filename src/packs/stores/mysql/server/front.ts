import { encodeHello, readHello } from "../../../../ports/tls-hello.ts";
import { encryptPassword } from "../host/passwords.ts";
import { CAPABILITY, COMMAND, encodeInteger, encodePacket, LOGIN_HEAD, PacketParser } from "../protocol/packets.ts";
import { parseGreeting, readInteger, type Greeting, type Packet } from "../protocol/packets.ts";
import { NEEDS_PASSWORD } from "../protocol/simple-session.ts";

const COMPRESSION = CAPABILITY.compress | CAPABILITY.zstd;

export interface FrontOptions {
  /** False for a client whose TLS is real. Most such clients take TLS whenever it is offered. */
  readonly offersTls: boolean;
  /** Sends bytes to the client, past the server. */
  readonly write: (bytes: string) => void;
  /** Returns the server's RSA key as PEM. */
  readonly readPublicKey: () => string;
}

/**
 * The start of one connection. It offers the simulated TLS, of which the server knows nothing, and withdraws the offer of compression,
 * which would hide the calls. A client that trusts TLS sends its password in clear, so the front encrypts it for the server.
 */
export class Front {
  /** Absent while the server has sent none, and if it sent an error instead. */
  greeting: Greeting | undefined;
  readonly #options: FrontOptions;
  readonly #requests = new PacketParser();
  readonly #answers = new PacketParser();
  /** `login` lasts until the server accepts or refuses the password. Later bytes pass as they are. */
  #phase: "opening" | "hello" | "login" | "plain" | "secure" = "opening";
  #hello = "";
  /** The request for TLS has used a sequence number that the server has not counted. */
  #shift = 0;
  #nonce = "";
  #isPasswordNext = false;

  constructor(options: FrontOptions) {
    this.#options = options;
  }

  fromClient(bytes: string): string {
    if (this.#phase === "secure" && isChangeOfUser(bytes)) {
      this.#phase = "login";
      this.#shift = 0;
    }
    if (this.#phase === "plain" || this.#phase === "secure") return bytes;
    if (this.#phase === "hello") return this.#answerHello(bytes);
    this.#requests.push(bytes);
    const packet = this.#requests.next();
    if (packet === undefined) return "";
    const rest = this.#requests.takeRest();
    if (this.#phase === "login") return this.#adaptRequest(packet) + this.fromClient(rest);
    const isSecure = packet.payload.length === LOGIN_HEAD && (readInteger(packet.payload, 0, 4) & CAPABILITY.ssl) !== 0;
    this.#phase = isSecure ? "hello" : "plain";
    return (isSecure ? "" : encodePacket(packet.sequence, packet.payload)) + this.fromClient(rest);
  }

  toClient(bytes: string): string {
    if (this.#phase === "plain" || this.#phase === "secure") return bytes;
    this.#answers.push(bytes);
    const packet = this.#answers.next();
    if (packet === undefined) return "";
    const rest = this.#answers.takeRest();
    const payload = this.#phase === "login" ? this.#watchAnswer(packet) : this.#adaptGreeting(packet);
    return encodePacket(packet.sequence + this.#shift, payload) + this.toClient(rest);
  }

  #answerHello(bytes: string): string {
    const read = readHello((this.#hello += bytes));
    if (read === undefined) return "";
    if (read.hello !== undefined) this.#options.write(encodeHello({ from: "server" }));
    this.#phase = "login";
    this.#shift = 1;
    return this.fromClient(read.rest);
  }

  #adaptRequest({ sequence, payload }: Packet): string {
    const encode = (adapted: string): string => encodePacket(sequence - this.#shift, adapted);
    if (sequence === 2 && this.#shift === 1)
      return encode(encodeInteger(readInteger(payload, 0, 4) & ~CAPABILITY.ssl, 4) + payload.slice(4));
    if (!this.#isPasswordNext) return encode(payload);
    this.#isPasswordNext = false;
    return encode(
      encryptPassword(this.#options.readPublicKey(), { password: payload.slice(0, -1), nonce: this.#nonce }),
    );
  }

  #watchAnswer({ payload }: Packet): string {
    this.#isPasswordNext = payload === NEEDS_PASSWORD;
    // A switch to another plugin brings a new nonce.
    if (payload.startsWith("\xfe")) this.#nonce = payload.slice(payload.indexOf("\0") + 1).slice(0, 20);
    else if (payload.startsWith("\0") || payload.startsWith("\xff")) this.#phase = "secure";
    return payload;
  }

  #adaptGreeting({ payload }: Packet): string {
    if (this.greeting !== undefined || payload.startsWith("\xff")) return payload;
    this.#nonce = (this.greeting = parseGreeting(payload)).nonce;
    // The two halves of the capabilities have three other bytes between them.
    const at = payload.indexOf("\0") + 14;
    const offered = readInteger(payload.slice(at, at + 2) + payload.slice(at + 5, at + 7), 0, 4);
    const withTls = this.#options.offersTls ? offered | CAPABILITY.ssl : offered;
    const bytes = encodeInteger(withTls & ~COMPRESSION, 4);
    return (
      payload.slice(0, at) + bytes.slice(0, 2) + payload.slice(at + 2, at + 5) + bytes.slice(2) + payload.slice(at + 7)
    );
  }
}

function isChangeOfUser(bytes: string): boolean {
  return readInteger(bytes, 0, 4) === bytes.length - 4 && bytes.charCodeAt(4) === COMMAND.changeUser;
}
