// Pushed data. Half of the clients publish numbers. The others subscribe once, and Faultline holds an inbox for each of them.
import { defineChecker, type CheckerContext, type CheckerFold } from "../../../lab/checkers/checker.ts";
import {
  historyView,
  type RecordedOperation,
  type RecordedOperations,
} from "../../../lab/checkers/history/recorded-operations.ts";
import type { Violation } from "../../../results/verdict.ts";
import type { Observer } from "../../../ports/observer.ts";
import { formatSeconds } from "../../../text/units.ts";
import { listWords, plural } from "../../../text/words.ts";
import type { Micros, PointRecord, TraceRecord } from "../../../trace/record.ts";
import type { FinalReadsEnd } from "../client/final-reads.ts";
import { OK, type Generator, type Kind, type Request } from "../kind.ts";
import { POINTS } from "../points.ts";
import { toScalar } from "../results.ts";

const NAME = "pubsub";
const RULE = "subscribers-receive";
const DELIVERED = "pubsub.delivered";
const DELAY = "delivery-delay";
/** A subscription may take this long to reach the other members, after its own node has confirmed it. */
const SPREAD: Micros = 1_000_000;

const subscribersReceive = defineChecker(RULE, {
  title: "Every subscriber gets every message",
  headline: "A subscriber missed a message, or got a wrong one",
  rule: "Each message whose publish was acknowledged reaches every earlier subscriber, and none arrives that nobody has published.",
  details: ["A message may arrive more than once, and in any order."],
  needs: [`point:${POINTS.begins(NAME)}`],
  triggers: [`point:${DELIVERED}`, `point:${POINTS.finalReads}`],
  metrics: { [DELAY]: { unit: "us", title: "Longest time from a publish to its delivery" } },
  create: (context) => new Inboxes(context),
});

export const pubsub: Kind = {
  name: NAME,
  keepsVariables: true,
  subscribes: true,
  functions: [
    { name: "publish", parameters: ["message"] },
    { name: "subscribe", parameters: ["deliver"] },
  ],
  rule: subscribersReceive,
  createGenerator: () => new PubSubGenerator(),
};

class PubSubGenerator implements Generator {
  /** For each subscriber: the messages that have arrived, and the last one that was sent before it subscribed. */
  readonly #inboxes = new Map<number, { readonly arrived: Set<unknown>; after: number }>();
  readonly #acknowledged: number[] = [];
  #lastValue = 0;

  next(): Request {
    const value = ++this.#lastValue;
    const parse = (): typeof OK => {
      this.#acknowledged.push(value);
      return OK;
    };
    return { call: "publish", arguments: [value], value, parse };
  }

  subscribe(client: number, observer: Observer): Request {
    const inbox = this.#inboxes.getOrInsertComputed(client, () => ({ arrived: new Set<unknown>(), after: Infinity }));
    const deliver = (delivered: unknown): void => {
      const message = toScalar(delivered) ?? `a value of the type ${typeof delivered}`;
      inbox.arrived.add(message);
      // A probe after the load also publishes, and is no part of the history.
      const wasSent = Number.isInteger(message) && Number(message) >= 1 && Number(message) <= this.#lastValue;
      observer.point(DELIVERED, { message, ...(!wasSent && { isStray: true }) });
    };
    const parse = (): typeof OK => {
      inbox.after = this.#lastValue;
      return OK;
    };
    return { call: "subscribe", arguments: [deliver], value: null, parse };
  }

  /** The inboxes need no request, so the final reads only wait for them. */
  readAll(): Promise<string> {
    return Promise.resolve("");
  }

  isWaiting(): boolean {
    const lacksOne = ({ arrived, after }: { arrived: Set<unknown>; after: number }): boolean =>
      this.#acknowledged.some((value) => value > after && !arrived.has(value));
    return [...this.#inboxes.values()].some(lacksOne);
  }
}

/** The first message that a subscriber has missed, and the number of all. */
interface Loss {
  readonly publish: RecordedOperation;
  readonly subscription: RecordedOperation;
  readonly count: number;
}

class Inboxes implements CheckerFold {
  readonly #context: CheckerContext;
  readonly #history: RecordedOperations;
  /** By client: the first delivery of each message. */
  readonly #inboxes = new Map<string, Map<unknown, PointRecord>>();
  #end: PointRecord | undefined;

  constructor(context: CheckerContext) {
    this.#context = context;
    this.#history = context.views.of(historyView);
  }

  on(record: TraceRecord): void {
    if (record.kind !== "point") return;
    if (record.name === DELIVERED) {
      const inbox = this.#inboxes.getOrInsertComputed(record.node, () => new Map<unknown, PointRecord>());
      inbox.getOrInsertComputed(record.fields["message"], () => record);
    } else if (record.fields["model"] === NAME) this.#end = record;
  }

  end(): void {
    const context = this.#context;
    const history = this.#history.list(NAME);
    const publishes = history.filter(({ f }) => f === "publish");
    const subscriptions = history.filter(({ f, outcome }) => f === "subscribe" && outcome === "ok");
    if (publishes.length === 0) return context.notApplicable("the client did not work");
    if (subscriptions.length === 0)
      return context.inconclusive("no client has subscribed; give the workload at least two clients");
    const deliveries = [...this.#inboxes.values()].flatMap((inbox) => [...inbox.values()]);
    const stray = deliveries.find(({ fields }) => fields["isStray"] === true);
    if (stray !== undefined) return context.violated(describeStray(stray));

    let first: Loss | undefined;
    for (const subscription of subscriptions) {
      const inbox = this.#inboxes.get(subscription.process);
      const due = publishes.filter(
        ({ outcome, start = 0 }) => outcome === "ok" && start > (subscription.end ?? 0) + SPREAD,
      );
      const missing = due.filter(({ value }) => inbox?.has(value) !== true);
      context.judged(due.length);
      for (const { value, start = 0 } of due) context.measure(DELAY, (inbox?.get(value)?.time ?? start) - start);
      if (missing[0] !== undefined) first ??= { publish: missing[0], subscription, count: missing.length };
    }
    if (first === undefined) return;
    if ((this.#end?.fields as FinalReadsEnd | undefined)?.isSettled !== true)
      return context.inconclusive(
        "the run ended while messages could still arrive; remove duration, and the run waits for them",
      );
    context.violated(this.#describeLoss(first, subscriptions));
  }

  #describeLoss({ publish, subscription, count }: Loss, subscriptions: readonly RecordedOperation[]): Violation {
    const { id: record, time } = this.#end as PointRecord;
    const message = JSON.stringify(publish.value);
    const receivers = subscriptions.filter(({ process }) => this.#inboxes.get(process)?.has(publish.value));
    const observed =
      receivers.length === 0 ? "No subscriber got it" : `Only ${listWords(receivers.map(nameClient))} got it`;
    const server = publish.node ?? "the system";
    const client = subscription.process;
    return {
      record,
      time,
      since: publish.start ?? 0,
      nodes: [client],
      headline: "A subscriber never got an acknowledged message",
      message: `${nameClient(subscription)} never got message ${message}, which ${server} acknowledged at ${formatSeconds(publish.end ?? 0)}. ${observed}. It missed ${plural(count, "message")} in all.`,
      hint: `If messages may be lost, add skipChecks: [${RULE}]`,
      expected: `message ${message} in every inbox`,
      observed,
      facts: { check: "" },
    };
  }
}

function nameClient({ process, node }: RecordedOperation): string {
  return node === undefined ? process : `${process} at ${node}`;
}

function describeStray({ id, time, node, fields }: PointRecord): Violation {
  const observed = String(fields["message"]);
  return {
    record: id,
    time,
    nodes: [node],
    message: `${node} got ${observed}, which no client has published.`,
    hint: "Pass the published number itself to deliver.",
    expected: "a published message",
    observed,
    facts: { check: "a message that nobody has published" },
  };
}
