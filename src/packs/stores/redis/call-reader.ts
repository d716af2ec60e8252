import {
  listMaskedIds,
  maskIds,
  type CallAnswer,
  type CallId,
  type CallReader,
  type CallRequest,
  type CallSecret,
  type ChangeResult,
} from "../../../trace/calls/call.ts";
import type { Access } from "../../../trace/calls/access.ts";
import { findIds } from "../../../trace/calls/overlap.ts";
import { truncate } from "../../../trace/decoder.ts";
import { RequestWithAccesses } from "../../../trace/calls/use.ts";
import { findAccesses } from "./accesses.ts";
import { RespParser, type RespValue } from "./resp-parser.ts";

const BLOCKING = /^(B[LR]POP|BRPOPLPUSH|BLMOVE|B[LZ]MPOP|BZPOP(MIN|MAX)|WAIT(AOF)?)$/;
const SCRIPT = /^(EVAL|EVALSHA|FCALL)(_RO)?$/;
/** Commands that did nothing if they answer nil or 0. */
const CONDITIONAL =
  /^(SET|[HM]?SETNX|RENAMENX|S(ADD|REM|MOVE|POP)|[HZX]?DEL|UNLINK|[LZ]REM|XACK|GETDEL|P?EXPIRE(AT)?|B?[LR]POP|B?RPOPLPUSH|B?LMOVE|[LR]PUSHX|EXEC)$/;
/** Further commands that changed nothing if they answer nil, 0, -1 or an empty list. Their callers seldom treat that as a refusal. */
const COUNTING =
  /^(PFADD|COPY|MOVE|PERSIST|LINSERT|B?ZPOP(MIN|MAX)|B?[LZ]MPOP|ZREMRANGEBY\w+|XTRIM|XADD|XCLAIM|XREADGROUP|[LRS]POP|B[LR]POP|S?PUBLISH)$/;
const ADDING = /^([LR]PUSH|XADD|[HZ]?INCR\w*|DECR\w*)$/;
const RETURNS_PUSH = /\breturn\s+redis\.call\(\s*["'][LR]PUSH["']\s*,\s*KEYS\[(\d+)\]/i;
const HANDSHAKE =
  /^(HELLO|AUTH|CLIENT|INFO|SELECT|READONLY|COMMAND|CONFIG|SCRIPT|PING|QUIT|MULTI|SENTINEL|REPLCONF|P?SYNC|ROLE)$/;
/** The channels of Sentinels, on which they send their hello and announce a failover. */
const SENTINEL_CHANNEL = /^(__sentinel__:hello|\+switch-master)$/;
const READ =
  /^([HM]?GET|HMGET|HGETALL|H?EXISTS|P?TTL|TYPE|KEYS|[HSZ]?SCAN|H(KEYS|VALS)|(STR|[HLX])LEN|L(INDEX|RANGE|POS)|S(MEMBERS|M?ISMEMBER|CARD)|Z(CARD|COUNT|SCORE|(REV)?RAN(K|GE.*))|X(REV)?RANGE|XREAD|\w+_RO|(UN)?WATCH)$/;
/** Milliseconds in the unit of the argument that follows a word. */
const LIFETIME_UNITS: Readonly<Record<string, number>> = {
  EX: 1_000,
  PX: 1,
  EXPIRE: 1_000,
  PEXPIRE: 1,
  SETEX: 1_000,
  PSETEX: 1,
};
/** Errors of a working server, which clients expect. */
const EXPECTED_ERROR = /^(NOSCRIPT|BUSYGROUP|BUSYKEY|MOVED|ASK|EXECABORT|NOPROTO|ERR unknown (sub)?command)\b/;
const UNAVAILABLE = /^(LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|NOREPLICAS|MISCONF)\b/;
const SUBSCRIPTION = /^[ps]?(un)?subscribe$/;
const PUBLICATION = /^[ps]?message$/;
/** Commands after which replies no longer follow requests one by one, unless the server refuses them. Later calls then have no answer. */
const UNPAIRED = /^(MONITOR|P?SYNC|CLIENT REPLY (OFF|SKIP))\b/i;
/** Length of an argument in an operation's text. */
const WORD_MAX = 200;
const VALUES_MAX = 50;

export class Command extends RequestWithAccesses implements CallRequest {
  readonly name: string;
  readonly args: readonly string[];
  readonly offset: number;
  changes: CallRequest["changes"];

  constructor([name = "", ...args]: readonly string[], offset: number) {
    super();
    this.name = name.toUpperCase();
    this.args = args;
    this.offset = offset;
  }

  get operation(): string {
    return this.args.length === 0 ? this.name : `${this.name} ${this.#format(this.args)}`;
  }

  get kind(): string {
    // The first argument of AUTH is a secret.
    return this.name === "AUTH" ? this.name : `${this.name} ${maskIds(truncate(this.field("key") ?? ""))}`.trimEnd();
  }

  /** A script is known by its keys, and not by its text or hash: a saved finding must still reach it after a fix has changed it. */
  get site(): string | undefined {
    if (!this.name.startsWith("EVAL")) return undefined;
    const keyCount = Number(this.args[1]);
    return `Lua${this.kind.slice(this.name.length)}${keyCount > 1 ? ` ${keyCount} keys` : ""}`;
  }

  get mayWait(): boolean {
    return BLOCKING.test(this.name) || (this.name.startsWith("XREAD") && this.hasOption("BLOCK"));
  }

  get summary(): string {
    const { name, args } = this;
    if (name === "AUTH" || (name === "HELLO" && this.hasOption("AUTH"))) return `${name} •••`;
    const words = args.map((word) => (isBinary(word) ? `<${word.length} bytes>` : word));
    const isScript = SCRIPT.test(name) && !name.startsWith("F");
    return `${isScript ? "Lua script" : name} ${this.#format(isScript ? words.slice(2) : words)}`.trimEnd();
  }

  #format(words: readonly string[]): string {
    return words.map((word) => truncate(decodeUtf8(word), WORD_MAX)).join(" ");
  }

  get change(): CallRequest["change"] {
    return ADDING.test(this.name) ? "adds" : this.name === "DEL" || this.name === "UNLINK" ? "removes" : undefined;
  }

  get accesses(): readonly Access[] {
    return findAccesses({ name: this.name, args: this.args.map(decodeUtf8), isRead: this.isRead });
  }

  get append(): Access | undefined {
    const index = this.name === "EVAL" ? RETURNS_PUSH.exec(this.args[0] ?? "")?.[1] : undefined;
    const list = index === undefined ? undefined : this.accesses[Number(index) - 1];
    return list && { ...list, mode: "insert" };
  }

  get isHandshake(): boolean {
    return HANDSHAKE.test(this.name) || SENTINEL_CHANNEL.test(this.args[0] ?? "");
  }

  /** The name of a command decides this, also for one without a key. */
  override get isRead(): boolean {
    return READ.test(this.name);
  }

  /** Its name is the one that {@link kind} has. */
  override get subject(): CallRequest["subject"] {
    const key = this.field("key");
    return key === undefined ? undefined : { name: maskIds(key), ids: findIds(key) };
  }

  /** A script's arguments have no names, so each round number counts, as milliseconds. */
  get lifetimesMs(): number[] {
    const { name, args } = this;
    if (SCRIPT.test(name)) return args.filter((word) => /^[1-9]\d{0,3}00$/.test(word)).map(Number);
    const words = name === "SET" ? args.slice(2) : [name, args[1] ?? ""];
    return words.flatMap((word, i) => (LIFETIME_UNITS[word.toUpperCase()] ?? 0) * Number(words[i + 1]) || []);
  }

  listIds(): CallId[] {
    return listMaskedIds(truncate(this.field("key") ?? "", WORD_MAX));
  }

  findSecrets(): CallSecret[] {
    const { name } = this;
    if (!/^(AUTH|HELLO|ACL|CONFIG|HM?SET)$/.test(name)) return [];
    const args = this.args.map(decodeUtf8);
    if (name === "AUTH") return args.slice(-1).map((value) => ({ value }));
    if (name === "HELLO") return args.filter((_, i) => /^AUTH$/i.test(args[i - 2] ?? "")).map((value) => ({ value }));
    if (name === "ACL") return args.flatMap((rule) => (/^[<>]/.test(rule) ? { value: rule.slice(1) } : []));
    return args.flatMap((value, i) => (i > 0 && i % 2 === 0 ? { name: args[i - 1] as string, value } : []));
  }

  hasOption(option: string): boolean {
    return this.args.some((word) => word.length === option.length && word.toUpperCase() === option);
  }

  /** Without the text or the hash of a script. */
  get fieldNames(): string[] {
    const names = this.args.slice(0, VALUES_MAX).map((_, index) => `args.${index}`);
    return SCRIPT.test(this.name) ? names.slice(2) : ["key", ...names.slice(1)];
  }

  /** `key`, or `args.N`, counted from 0 after the command's name. */
  field(name: string): string | undefined {
    if (name === "") return decodeUtf8([this.name, ...this.args].join(" "));
    const index = name === "key" ? (SCRIPT.test(this.name) ? 2 : 0) : Number(/^args\.(\d+)$/.exec(name)?.[1]);
    const word = this.args[index];
    return word === undefined ? undefined : decodeUtf8(word);
  }
}

/** True for bytes that are no UTF-8 or have control characters, such as MessagePack. */
function isBinary(bytes: string): boolean {
  return /[^\t\n\r -~\x80-\xff]/.test(bytes) || (/[\x80-\xff]/.test(bytes) && decodeUtf8(bytes) === bytes);
}

/** Binary data stays as it is, so that different values stay different. */
export function decodeUtf8(bytes: string): string {
  if (!/[\x80-\xff]/.test(bytes)) return bytes;
  const text = Buffer.from(bytes, "latin1").toString();
  return text.includes("\ufffd") ? bytes : text;
}

/** Calls of Redis. A command in a transaction is answered by its part of the reply to `EXEC`. Published messages are no answers. */
export class RespCallReader implements CallReader {
  channel: string | undefined;
  readonly #commands = new RespParser();
  readonly #replies = new RespParser();
  #unanswered: Command[] = [];
  /** Index of the oldest command in {@link #unanswered}. */
  #next = 0;
  #queued: Command[] = [];
  #bytesRead = 0;
  #commandStart = 0;
  #isSubscribed = false;
  /** Confirmations that are still due for the further channels of one command. */
  #confirmations = 0;
  #isUnpaired = false;

  readRequests(data: string): CallRequest[] {
    const parser = this.#commands;
    const found: Command[] = [];
    parser.push(data);
    for (let value = parser.next(); value !== undefined; value = parser.next()) {
      const words = value.items?.map(({ text = "" }) => text) ?? value.text?.match(/\S+/g) ?? [];
      const command = new Command(words, Math.max(0, this.#commandStart - this.#bytesRead));
      this.#commandStart = parser.offset;
      if (words.length === 0) continue;
      found.push(command);
      if (!this.#isUnpaired) this.#unanswered.push(command);
    }
    this.#bytesRead += data.length;
    return found;
  }

  readAnswers(data: string): CallAnswer[] {
    if (this.#isUnpaired) return [];
    const found: CallAnswer[] = [];
    this.#replies.push(data);
    for (let reply = this.#replies.next(); reply !== undefined; reply = this.#replies.next()) {
      const command = this.#unanswered[this.#next];
      if (this.#isPush(reply, command) || command === undefined) continue;
      this.#isUnpaired =
        reply.type !== "-" && UNPAIRED.test(command.name === "CLIENT" ? command.operation : command.name);
      if (this.#isUnpaired) break;
      if (++this.#next === this.#unanswered.length) {
        this.#unanswered = [];
        this.#next = 0;
      }
      if (reply.type === "+" && reply.text === "QUEUED") {
        this.#queued.push(command);
        continue;
      }
      if (command.name === "RESET") this.#isSubscribed = false;
      if (["EXEC", "DISCARD", "RESET"].includes(command.name)) {
        for (const [i, request] of this.#queued.splice(0).entries()) {
          const result = reply.items?.[i];
          found.push(result ? createAnswer(request, result) : { request, text: "discarded", outcome: "rejected" });
        }
      }
      found.push(createAnswer(command, reply));
    }
    return found;
  }

  /** True for a reply that answers no command. In RESP2, only the state of the connection distinguishes it from a list. */
  #isPush({ type, items }: RespValue, command: Command | undefined): boolean {
    const word = items?.[0]?.text ?? "";
    const isAwaited = SUBSCRIPTION.test(word) && word.toUpperCase() === command?.name;
    if (type !== ">" && !this.#isSubscribed && !isAwaited && this.#confirmations === 0) return false;
    if (PUBLICATION.test(word)) this.channel = decodeUtf8(items?.[1]?.text ?? "");
    if (!SUBSCRIPTION.test(word)) return type === ">" || PUBLICATION.test(word);
    this.#isSubscribed = type !== ">" && items?.[2]?.text !== "0";
    if (this.#confirmations > 0) this.#confirmations--;
    else if (isAwaited) {
      this.#confirmations = Math.max(0, command.args.length - 1);
      return false;
    }
    return true;
  }
}

/** The meaning of an answer that counts or returns nothing. */
function findChangeOfNothing(command: Command): ChangeResult | undefined {
  // A script that finds its work done usually answers like this, but so may any other.
  if (SCRIPT.test(command.name)) return "unknown";
  if (COUNTING.test(command.name)) return "unchanged";
  if (command.name !== "ZADD" && command.name !== "GEOADD") return undefined;
  // Without these options, the count leaves out the members whose score has changed.
  return command.hasOption("NX") || command.hasOption("CH") ? "unchanged" : "unknown";
}

function createAnswer(request: Command, { type, text, items }: RespValue): CallAnswer {
  const shown = items === undefined ? truncate(text ?? "nil") : `list of ${items.length}`;
  if (type === "-" || type === "!") {
    if (!EXPECTED_ERROR.test(shown))
      return { request, text: shown, outcome: "failed", ...(UNAVAILABLE.test(shown) && { isUnavailable: true }) };
    // BUSYGROUP and BUSYKEY only say that there was nothing left to create.
    const rejection = { request, text: shown, outcome: "rejected", isError: !shown.startsWith("BUSY") } as const;
    if (shown.startsWith("NOSCRIPT")) return { ...rejection, retryKind: request.kind.replace("EVALSHA", "EVAL") };
    return /^(MOVED|ASK) /.test(shown) ? { ...rejection, retryKind: request.kind } : rejection;
  }
  const isEmpty = items === undefined && (text === undefined || (type === ":" && text === "0"));
  const isNothing = isEmpty || items?.length === 0 || (request.name === "LINSERT" && text === "-1");
  const change = isNothing ? findChangeOfNothing(request) : undefined;
  if (change !== undefined) request.changes = [change];
  // With GET, SET answers the former value: nil if NX let it write.
  const returnsFormer = request.name === "SET" && request.hasOption("GET");
  const didNothing = returnsFormer
    ? request.hasOption(isEmpty ? "XX" : "NX")
    : isEmpty && CONDITIONAL.test(request.name);
  const answer = { request, text: shown, outcome: didNothing ? "rejected" : "ok" } as const;
  if (items !== undefined) return { ...answer, values: items.slice(0, VALUES_MAX).map((item) => item.text ?? "") };
  if (!isEmpty) return answer;
  // A key under WATCH has changed.
  if (request.name === "EXEC") return { ...answer, isConflict: true };
  const takesLock = request.name === "SET" ? didNothing : SCRIPT.test(request.name);
  return takesLock && request.lifetimesMs.length > 0 ? { ...answer, isLocked: true } : answer;
}
