import type { Access, RowValues } from "../../../../trace/calls/access.ts";
import type { CallAnswer, CallRequest, CallSecret, Fate } from "../../../../trace/calls/call.ts";
import { RequestWithAccesses } from "../../../../trace/calls/use.ts";
import { truncate } from "../../../../trace/decoder.ts";
import { formatExactJson } from "../../../../data/exact-json.ts";
import { isAdding, listActions, toAccess, type Action } from "./actions.ts";
import { asDocument, asList, isDocument, type Document } from "./bson.ts";
import type { WireMessage } from "./messages.ts";
import { formatShape, formatValue, listFields, toPlain, toText } from "./values.ts";

const HELLO = /^(hello|isMaster)$/i;
/** Commands that a driver sends by itself. Their arguments, which may be credentials, are never shown. */
const HANDSHAKE = /^(hello|isMaster|sasl(Start|Continue)|authenticate|logout|ping|buildInfo|endSessions|killCursors)$/i;
/** Commands without an action that change nothing. */
const INSPECTION = /^(list\w+|\w+(Stats|Status|Info)|get\w+|replSetGet\w+|explain|currentOp|dataSize)$/;
/** Fields that a driver adds to any command. */
const ENVELOPE = /^(\$.*|lsid|txnNumber|autocommit|startTransaction|(read|write)Concern|maxTimeMS|api[A-Z]\w+|pwd)$/;
const ACTIONS_SHOWN = 3;
/** Actions of one command that explanations compare. */
const ACTIONS_MAX = 100;
const OPERATION_MAX = 1_000;

/** A command, which is shown by its name, its collection and its main arguments: `update accounts { _id: 7 } { $inc: { n: 1 } }`. */
export class Command extends RequestWithAccesses implements CallRequest {
  /** The id of its message. */
  readonly id: number;
  readonly name: string;
  readonly body: Document;
  readonly offset: number;
  readonly isHandshake: boolean;
  /** True for a write with `w: 0`, which gets no reply. */
  readonly isUnacknowledged: boolean;
  readonly transaction: string | undefined;
  readonly idempotencyKey: string | undefined;
  fate: Fate | undefined;
  changes: CallRequest["changes"];
  #actions: readonly Action[] | undefined;
  #operation: string | undefined;

  constructor({ id, body, hasMore }: WireMessage, offset = 0) {
    super();
    this.id = id;
    this.name = Object.keys(body)[0] ?? "invalid";
    this.body = body;
    this.offset = offset;
    this.isHandshake = HANDSHAKE.test(this.name);
    this.isUnacknowledged = hasMore;
    // Without a transaction, the number identifies a write that the driver may repeat.
    const { lsid, txnNumber, autocommit } = body;
    const key = txnNumber === undefined ? undefined : [asDocument(lsid)["id"], txnNumber].map(toText).join(" ");
    this.transaction = autocommit === false ? key : undefined;
    this.idempotencyKey = autocommit === false ? undefined : key;
  }

  get isHello(): boolean {
    return HELLO.test(this.name);
  }

  get actions(): readonly Action[] {
    return (this.#actions ??= listActions(this.name, this.body));
  }

  get operation(): string {
    if (this.#operation !== undefined) return this.#operation;
    const shown = this.actions.filter((action) => action.shown.length > 0);
    const parts = shown.slice(0, ACTIONS_SHOWN).map((action) => action.shown.map((one) => formatValue(one)).join(" "));
    const more = shown.length > ACTIONS_SHOWN ? ` and ${shown.length - ACTIONS_SHOWN} more` : "";
    const rest = this.actions.length > 0 ? parts.join(", ") + more : this.#formatArguments();
    return (this.#operation = truncate(`${this.#formatHead()} ${rest}`.trimEnd(), OPERATION_MAX));
  }

  get kind(): string {
    const [first] = this.actions;
    const shapes = first === undefined || first.mode === "insert" ? [] : first.shown.map((one) => formatShape(one));
    return [this.#formatHead(), ...shapes].join(" ");
  }

  /** A cursor of a change stream waits for events, and only an earlier command shows its type. */
  get mayWait(): boolean {
    return this.name === "getMore" || this.isUnacknowledged;
  }

  override get isRead(): boolean {
    return this.actions.length === 0 ? INSPECTION.test(this.name) : super.isRead;
  }

  /** Of a long batch, the first actions and one for each further collection and mode. */
  get accesses(): readonly Access[] {
    const further = this.actions.slice(ACTIONS_MAX).map((one) => [`${one.mode} ${one.collection}`, one] as const);
    return [...this.actions.slice(0, ACTIONS_MAX), ...new Map(further).values()].map(toAccess);
  }

  get change(): CallRequest["change"] {
    const [first] = this.actions;
    return first?.mode === "insert" ? "creates" : first !== undefined && isAdding(first) ? "adds" : undefined;
  }

  /** A transaction has no command that begins it. */
  get control(): CallRequest["control"] {
    return this.name === "commitTransaction" ? "commit" : this.name === "abortTransaction" ? "rollback" : undefined;
  }

  get isTentative(): boolean {
    return this.transaction !== undefined && this.control === undefined;
  }

  get fieldNames(): string[] {
    return listActionFields(this.actions[0]).map(([path]) => path);
  }

  /** A path in the first document or filter, such as `order` or `customer.id`. */
  field(name: string): string | undefined {
    const { actions } = this;
    if (name === "") return formatExactJson([this.#formatHead(), ...actions.map(({ shown }) => toPlain(shown))]);
    return readField(actions[0], name);
  }

  listFields(name: string): (string | undefined)[] | undefined {
    const isBatch = this.actions.length > 1 && this.name !== "aggregate";
    return isBatch ? this.actions.map((action) => readField(action, name)) : undefined;
  }

  findSecrets(answer?: Pick<CallAnswer, "details">): CallSecret[] {
    const { pwd } = this.body;
    const rows = (answer?.details?.["documents"] ?? []) as readonly RowValues[];
    const given = this.actions.slice(0, ACTIONS_MAX).map(({ shown }) => shown);
    return [...(typeof pwd === "string" ? [{ value: pwd }] : []), ...listTexts([given, rows], "", 0)];
  }

  #formatHead(): string {
    const target = this.actions[0]?.collection ?? this.body[this.name];
    return typeof target === "string" && !this.isHandshake ? `${this.name} ${truncate(target)}` : this.name;
  }

  #formatArguments(): string {
    const fields = Object.entries(this.body).filter(([key], i) => i > 0 && !ENVELOPE.test(key));
    return this.isHandshake || fields.length === 0 ? "" : formatValue(Object.fromEntries(fields));
  }
}

function listActionFields(action: Action | undefined): [path: string, value: unknown][] {
  const { $set, $setOnInsert } = asDocument(action?.change);
  return [action?.filter, $set, $setOnInsert].flatMap((part) => listFields(asDocument(part)));
}

function readField(action: Action | undefined, name: string): string | undefined {
  const found = listActionFields(action).find(([path]) => path === name);
  return found && (toText(found[1]) ?? "null");
}

/** The texts in a value, each with the name of its field. An operator passes on the name of the field above it. */
function listTexts(value: unknown, name: string, depth: number): CallSecret[] {
  if (typeof value === "string") return [{ name, value }];
  if (depth > 20) return [];
  if (!isDocument(value)) return asList(value).flatMap((item) => listTexts(item, name, depth + 1));
  return Object.entries(value).flatMap(([key, part]) => listTexts(part, key.startsWith("$") ? name : key, depth + 1));
}
