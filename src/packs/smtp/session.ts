// The server's side of one SMTP connection. It accepts any credentials, senders and recipients.
import type { Connection } from "../../sim/tcp/connection.ts";
import { SocketReader } from "../../ports/socket-reader.ts";
import { OptionalTls } from "../../ports/tls-hello.ts";
import { CommandParser, countCredentials, parseAddress, type ClientPart } from "./command-parser.ts";
import { parseMail, type Mail } from "./mail.ts";

export interface SessionOptions {
  /** The server's host name. */
  readonly name: string;
  readonly beginsWithTls: boolean;
  readonly offersAuth: boolean;
  /** Runs if a client leaves right after that offer, as one with blank credentials does. */
  readonly onAuthDeclined: () => void;
  /** Runs before the mail is acknowledged. */
  readonly onMail: (mail: Mail) => void;
}

const OK = "250 OK";
const ACCEPTED = "235 Authentication successful";
const OUT_OF_ORDER = "503 Bad sequence of commands";
const BAD_ARGUMENT = "501 Syntax error in parameters";
/** "Username:" and "Password:" in base64, which some clients insist on. */
const ASK_USER = "334 VXNlcm5hbWU6";
const ASK_PASSWORD = "334 UGFzc3dvcmQ6";

export class Session {
  readonly #socket: Connection;
  readonly #options: SessionOptions;
  #parser = new CommandParser();
  #tls: OptionalTls | undefined;
  #envelope: { readonly from: string; readonly to: string[] } | undefined;
  #lastVerb = "";
  #phase: "handshake" | "greeted" | "introduced" | "closed" = "handshake";

  constructor(socket: Connection, options: SessionOptions) {
    this.#socket = socket;
    this.#options = options;
    new SocketReader(socket, { onData: (data) => this.#receive(data), onEnd: () => this.#close() });
    if (options.beginsWithTls) this.#tls = new OptionalTls(socket);
    else this.#greet();
  }

  #greet(): void {
    this.#phase = "greeted";
    this.#socket.write(`220 ${this.#options.name} ESMTP\r\n`);
  }

  #receive(data: string): void {
    const plain = this.#tls?.receive(data) ?? data;
    if (this.#tls?.isSecure === false) {
      if (plain !== "") this.#close();
      return;
    }
    if (this.#phase === "handshake") this.#greet();
    this.#parser.push(plain);
    while (this.#phase !== "closed") {
      const part = this.#parser.next();
      if (part === undefined) return;
      const reply = this.#handle(part);
      if (!reply.startsWith("3")) this.#parser.cancel();
      this.#socket.write(`${reply}\r\n`);
      if (reply.startsWith("221")) this.#close();
    }
  }

  #handle(part: ClientPart): string {
    if (part.type === "command") return this.#run(part.verb, part.argument);
    if (part.type === "credential") {
      if (part.text === "*") return "501 Authentication cancelled";
      return part.isLast ? ACCEPTED : ASK_PASSWORD;
    }
    if (this.#envelope === undefined) return OUT_OF_ORDER;
    this.#options.onMail(parseMail(this.#envelope, part.bytes));
    this.#envelope = undefined;
    return OK;
  }

  #run(verb: string, argument: string): string {
    this.#lastVerb = verb;
    switch (verb) {
      case "EHLO":
      case "HELO":
        return this.#introduce(verb === "EHLO");
      case "STARTTLS":
        return this.#startTls();
      case "AUTH":
        if (!this.#options.offersAuth) return "502 Command not implemented";
        return this.#isIdle ? answerAuth(argument) : OUT_OF_ORDER;
      case "MAIL": {
        const from = parseAddress("FROM", argument);
        if (!this.#isIdle) return OUT_OF_ORDER;
        if (from === undefined) return BAD_ARGUMENT;
        this.#envelope = { from, to: [] };
        return OK;
      }
      case "RCPT": {
        const to = parseAddress("TO", argument) ?? "";
        if (this.#envelope === undefined) return OUT_OF_ORDER;
        if (to === "") return BAD_ARGUMENT;
        this.#envelope.to.push(to);
        return OK;
      }
      case "DATA":
        return this.#envelope?.to[0] === undefined ? OUT_OF_ORDER : "354 End data with <CR><LF>.<CR><LF>";
      case "RSET":
        this.#envelope = undefined;
        return OK;
      case "NOOP":
        return OK;
      case "VRFY":
        return "252 Any address is accepted";
      case "QUIT":
        return "221 Bye";
      default:
        return "500 Command not recognized";
    }
  }

  get #isIdle(): boolean {
    return this.#phase === "introduced" && this.#envelope === undefined;
  }

  #introduce(isExtended: boolean): string {
    this.#phase = "introduced";
    this.#envelope = undefined;
    if (!isExtended) return `250 ${this.#options.name}`;
    const lines = [this.#options.name, "PIPELINING", "8BITMIME", "SMTPUTF8", ...(this.#tls ? [] : ["STARTTLS"])];
    if (this.#options.offersAuth) lines.push("AUTH PLAIN LOGIN");
    return lines.map((line, i) => `250${i === lines.length - 1 ? " " : "-"}${line}`).join("\r\n");
  }

  /** The server forgets all that preceded the handshake (RFC 3207). */
  #startTls(): string {
    if (this.#tls !== undefined) return OUT_OF_ORDER;
    this.#tls = new OptionalTls(this.#socket);
    this.#parser = new CommandParser();
    this.#phase = "greeted";
    this.#envelope = undefined;
    return "220 Ready to start TLS";
  }

  #close(): void {
    if (this.#options.offersAuth && this.#lastVerb === "EHLO") this.#options.onAuthDeclined();
    this.#phase = "closed";
    this.#socket.close();
  }
}

function answerAuth(argument: string): string {
  const count = countCredentials(argument);
  if (count === undefined) return "504 Unrecognized authentication type";
  if (count === 0) return ACCEPTED;
  if (/^PLAIN/i.test(argument)) return "334 ";
  return count === 1 ? ASK_PASSWORD : ASK_USER;
}
