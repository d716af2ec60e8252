import { z } from "zod";
import { checkQueue } from "../../../history/models/queue.ts";
import { chance, OK, type Caller, type Generator, type Kind, type Request, type Turn } from "../kind.ts";
import { parseValue } from "../results.ts";
import { defineHistoryRule } from "../rules/history-rule.ts";

/** More than half, so that a fault finds elements in the queue. */
const ENQUEUE_PERCENT = 60;

const queueDelivers = defineHistoryRule("queue-delivers", {
  title: "The queue delivers each element",
  headline: "The queue lost an element, or delivered a wrong one",
  rule: "Each element whose enqueue was acknowledged is dequeued, and no element that was refused or never enqueued.",
  models: ["queue"],
  needsFinalReads: true,
  check: ({ history, fields }) => checkQueue(history, { allowsDuplicates: fields.exactlyOnce !== true }),
});

export const queue: Kind = {
  name: "queue",
  keepsVariables: true,
  functions: [
    { name: "enqueue", parameters: ["value"] },
    { name: "dequeue", parameters: [] },
  ],
  fields: {
    exactlyOnce: z
      .boolean()
      .optional()
      .describe("For `queue`: the rule fails if an element is dequeued twice. Off by default."),
  },
  rule: queueDelivers,
  createGenerator: () => new QueueGenerator(),
};

class QueueGenerator implements Generator {
  readonly #acknowledged: number[] = [];
  readonly #dequeued = new Set<unknown>();
  #lastValue = 0;

  next({ random }: Turn): Request {
    if (!chance(random, ENQUEUE_PERCENT)) return this.#dequeue();
    const value = ++this.#lastValue;
    return {
      call: "enqueue",
      arguments: [value],
      value,
      parse: () => {
        this.#acknowledged.push(value);
        return OK;
      },
    };
  }

  /** Drains the queue. One that delivers more than twice its elements is not getting any shorter. */
  async readAll(caller: Caller): Promise<string | undefined> {
    for (let i = 0; i <= 2 * this.#lastValue; i++) {
      const { outcome, value } = await caller.perform(this.#dequeue());
      if (outcome !== "ok") return undefined;
      if (value === null) return "";
    }
    return undefined;
  }

  /** A broker may deliver an element again after a timeout of its own. */
  isWaiting(): boolean {
    return !this.#acknowledged.every((value) => this.#dequeued.has(value));
  }

  #dequeue(): Request {
    return {
      call: "dequeue",
      arguments: [],
      value: null,
      isRead: true,
      parse: (returned) => {
        const value = parseValue("dequeue", returned);
        this.#dequeued.add(value);
        return { outcome: "ok", value };
      },
    };
  }
}
