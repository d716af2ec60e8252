// The messages of a run, as a script reads them and waits for them.
import { createNodeNames } from "../../lab/scenario/check-calls.ts";
import type { Scenario } from "../../lab/scenario/model.ts";
import type { SimWorld } from "../../sim/world.ts";
import { UDP_DATAGRAM } from "../../ports/machine.ts";
import { MessageTracker } from "../../trace/calls/message-tracker.ts";
import { nameDatagram } from "../../trace/calls/message-names.ts";
import type { StreamMessage } from "../../trace/calls/message.ts";
import { createNodeMatcher, createStepMatcher, parseCallPattern } from "../../trace/calls/pattern.ts";
import { findMessageShape } from "../../trace/calls/shape.ts";
import { createMessageStep, type Step } from "../../trace/calls/step.ts";
import type { DeliveredRecord, Micros } from "../../trace/record.ts";
import { requireKnown } from "./arguments.ts";
import { ScriptError } from "./script-error.ts";
import type { SimMessage } from "./sim.ts";

/** Messages that are kept. Beyond that, the oldest quarter is dropped. */
const KEPT_MAX = 100_000;

export class Arrival {
  readonly time: Micros;
  readonly #from: string;
  readonly #to: string;
  readonly #message: StreamMessage;
  #step: Step | undefined;
  #shown: SimMessage | undefined;

  constructor(message: StreamMessage, { from, to, time }: { from: string; to: string; time: Micros }) {
    this.time = time;
    this.#from = from;
    this.#to = to;
    this.#message = message;
  }

  get step(): Step {
    return (this.#step ??= createMessageStep(this.#message, { from: this.#from, to: this.#to }));
  }

  /** Has a copy of the body, so that a script cannot change what a node has received. */
  get shown(): SimMessage {
    const { name, body } = this.#message;
    return (this.#shown ??= {
      from: this.#from,
      to: this.#to,
      name,
      body: structuredClone(body),
      time: this.time / 1_000,
    });
  }
}

export class MessageLog {
  readonly #world: SimWorld;
  readonly #scenario: Scenario;
  readonly #arrivals: Arrival[] = [];
  readonly #watchers = new Set<(arrival: Arrival) => void>();
  #seesDatagrams = false;

  constructor(world: SimWorld, scenario: Scenario) {
    this.#world = world;
    this.#scenario = scenario;
    const tracker = new MessageTracker(scenario.catalog.decoders);
    tracker.listen((message, phase) => {
      if (phase === "received") this.#keep(new Arrival(message, { ...message, time: world.kernel.now }));
    });
    world.trace.listen(tracker);
    world.trace.listen({
      triggers: [`delivered:${UDP_DATAGRAM}`],
      on: ({ message, from, node, time }: DeliveredRecord) => {
        const named = nameDatagram(message["data"]);
        if (named !== undefined) this.#keep(new Arrival(named, { from, to: node, time }));
      },
    });
  }

  #keep(arrival: Arrival): void {
    if (this.#arrivals.length === KEPT_MAX) this.#arrivals.splice(0, KEPT_MAX / 4);
    this.#arrivals.push(arrival);
    for (const onArrival of this.#watchers) onArrival(arrival);
  }

  /** The decoded messages that have arrived. Of datagrams, only those of JSON are kept. */
  get arrivals(): readonly Arrival[] {
    return this.#arrivals;
  }

  /** @param member  Of `Sim`, for errors. @throws {ScriptError} for a pattern of another form, or with an unknown node. */
  createMatcher(member: string, text: unknown): (arrival: Arrival) => boolean {
    const pattern = typeof text === "string" ? parseCallPattern(text) : undefined;
    if (pattern === undefined) {
      const message = `${member}: invalid pattern ${JSON.stringify(text)}; expected "[FROM ->] TO NAME", such as "client -> server edit" or "* ack".`;
      throw new ScriptError("SCRIPT_ARGUMENT", message);
    }
    const names = createNodeNames(this.#scenario);
    const ids = this.#world.nodes.map(({ id }) => id);
    for (const given of [pattern.from, pattern.to])
      if (!ids.some(createNodeMatcher(given, names)))
        requireKnown(member, { what: "node", given, known: [...new Set(ids.flatMap(names))] });
    const operation = pattern.operation.startsWith("*") ? `write ${pattern.operation}` : pattern.operation;
    const matches = createStepMatcher({ ...pattern, operation }, names);
    return ({ step }) => matches(step);
  }

  /** Calls the listener at each arrival that a wait could see, without asking for datagrams itself. */
  follow(onArrival: (arrival: Arrival) => void): void {
    this.#watchers.add(onArrival);
  }

  /** Calls the listener at each arrival, also of a datagram. @returns the function that stops it. */
  watch(onArrival: (arrival: Arrival) => void): () => void {
    if (!this.#seesDatagrams)
      this.#world.trace.listen({
        triggers: ["delivered"],
        on: (record) => this.#onDelivered(record as DeliveredRecord),
      });
    this.#seesDatagrams = true;
    this.#watchers.add(onArrival);
    return () => this.#watchers.delete(onArrival);
  }

  #onDelivered({ type, message, from, node, time }: DeliveredRecord): void {
    if (type.startsWith("tcp.")) return;
    const data = type === UDP_DATAGRAM ? (message["data"] as string) : undefined;
    if (nameDatagram(data) !== undefined) return;
    const read =
      data === undefined
        ? { name: type, body: message }
        : { name: findMessageShape(data), body: Buffer.from(data, "latin1").toString() };
    const arrival = new Arrival(read, { from, to: node, time });
    for (const onArrival of this.#watchers) onArrival(arrival);
  }
}
