import type { Message } from "../data/plain.ts";
import type { Micros, RecordId, RecordKind, TraceRecord } from "./record.ts";
import type { RowLayout, RowReader, RunNames } from "./rows.ts";
import { fieldsOf, buildRecord, type Body, type NameId } from "./trace.ts";

/** Arguments for a sent or delivered message. `node` is its sender or receiver, and `peer` the other end. */
export type MessageArgs = [
  kind: "sent" | "delivered",
  id: RecordId,
  time: Micros,
  node: string,
  peer: string,
  message: Message,
];

/** Receiver of records. */
export interface TraceTarget {
  on(record: TraceRecord): void;
  /**
   * Receives a message instead of {@link TraceTarget.on}, if every listener of such messages has this method. No
   * record object is created then. Listeners with very many messages use it, because the records would cost more than
   * their own work.
   */
  onMessage?(...args: MessageArgs): void;
  /**
   * Each receives the records of its layout instead of {@link TraceTarget.on}, and only those of members. For the
   * package's own rules.
   */
  readonly rowReaders?: readonly RowReader[];
}

/**
 * One listener, with its function for records of the route. There are dozens of listener classes, and looking up a
 * method costs more than calling it.
 */
interface Subscriber {
  readonly target: TraceTarget;
  readonly read: RowReader["read"] | undefined;
  readonly on: TraceTarget["on"];
  readonly onMessage: TraceTarget["onMessage"];
}

/** Dispatches the records of one kind and name to their subscribers, in order of registration. */
export class Route {
  /** True if a listener takes neither rows nor bare messages. */
  readonly #needsRecord: boolean;
  readonly #kind: RecordKind;
  readonly #name: string;
  readonly #subscribers: readonly Subscriber[];
  readonly #names: RunNames;
  readonly #rowOf: RowLayout<unknown>["rowOf"] | undefined;
  readonly #joinsCopies: boolean;
  readonly #head = { id: -1, time: -1, node: "", member: -1, peer: "", peerMember: -1 };
  #lastBody: Body | undefined;

  /** @throws {Error} if the readers disagree about the layout, or have no members. */
  constructor(options: { kind: RecordKind; name: string; targets: readonly TraceTarget[]; names: RunNames }) {
    const { kind, name, targets, names } = options;
    const trigger = `${kind}:${name}`;
    const readers = targets.map(({ rowReaders }) =>
      rowReaders?.find(({ layout }) => layout.triggers.includes(trigger)),
    );
    const layout = readers.find((reader) => reader !== undefined)?.layout;
    if (readers.some((reader) => reader !== undefined && (reader.layout !== layout || names.members === undefined)))
      throw new Error(`The readers of ${trigger} need one layout and the members of a cluster.`);
    const isMessage = kind === "sent" || kind === "delivered";
    this.#kind = kind;
    this.#name = name;
    this.#names = names;
    this.#rowOf = layout?.rowOf;
    this.#joinsCopies = layout?.joinsCopies === true;
    this.#subscribers = targets.map((target, i) => ({
      target,
      read: readers[i]?.read,
      on: Reflect.get(target, "on"),
      onMessage: isMessage ? Reflect.get(target, "onMessage") : undefined,
    }));
    this.#needsRecord = this.#subscribers.some(({ read, onMessage }) => read === undefined && onMessage === undefined);
  }

  /** Dispatches one record, given by its columns; see {@link Column}. */
  dispatch(
    id: RecordId,
    time: Micros,
    origin: number,
    nodeId: NameId,
    cause: RecordId,
    peerId: NameId,
    link: number,
    reasonId: NameId,
    faultId: NameId,
    body: Body | undefined,
  ): void {
    const names = this.#names;
    const { texts } = names;
    const node = texts[nodeId] as string;
    const peer = texts[peerId] as string;
    let record: TraceRecord | undefined;
    if (this.#needsRecord) {
      const reason = texts[reasonId] as string;
      const fault = texts[faultId] as string;
      record = buildRecord(
        id,
        time,
        this.#kind,
        origin === 1,
        node,
        cause,
        peer,
        this.#name,
        link,
        reason,
        fault,
        body,
      );
    }
    const rowOf = this.#rowOf;
    const head = this.#head;
    let row: unknown;
    if (rowOf !== undefined && !(this.#joinsCopies && this.#isCopy(time, node, body))) {
      head.id = id;
      head.time = time;
      head.node = node;
      head.peer = peer;
      head.member = names.memberOf(nodeId);
      head.peerMember = names.memberOf(peerId);
      if (head.member >= 0) row = rowOf(fieldsOf(body));
    }
    const subscribers = this.#subscribers;
    for (let i = 0; i < subscribers.length; i++) {
      const subscriber = subscribers[i] as Subscriber;
      if (subscriber.read !== undefined) {
        if (row !== undefined) subscriber.read(head, row);
      } else if (record !== undefined) subscriber.on.call(subscriber.target, record);
      else
        subscriber.onMessage?.call(
          subscriber.target,
          this.#kind as MessageArgs[0],
          id,
          time,
          node,
          peer,
          body as Message,
        );
    }
  }

  #isCopy(time: Micros, node: string, body: Body | undefined): boolean {
    if (body === this.#lastBody) return time === this.#head.time && node === this.#head.node;
    this.#lastBody = body;
    return false;
  }
}
