// The key `promises`, which has an auditor judge the data of a cluster.
import { z } from "zod";
import { PROMISES, type PromiseName } from "../../history/promises/names.ts";
import { PROMISE_WORDS } from "../../results/promises.ts";
import { durationSchema } from "../../sim/faults/units.ts";
import type { Micros } from "../../trace/record.ts";
import { sentence } from "../../text/words.ts";

/** A store may repair its copies only once a minute. */
const AGREEMENT: Micros = 300_000_000;

const promiseSchema = (name: PromiseName): z.ZodOptional<z.ZodBoolean> =>
  z
    .boolean({ error: "true to declare the promise, or false to deny it" })
    .optional()
    .describe(sentence(PROMISE_WORDS[name].claim));

export const promisesSchema = z.strictObject(
  {
    agree: promiseSchema("agree"),
    kept: promiseSchema("kept"),
    counted: promiseSchema("counted"),
    durable: promiseSchema("durable"),
    fresh: promiseSchema("fresh"),
    within: durationSchema({ min: 1_000_000 })
      .optional()
      .describe("Time after the last fault and the last write in which the members must agree. Default 5m."),
  },
  { error: "promises by name, such as { durable: true, fresh: false }" },
);

export type StatedPromises = z.output<typeof promisesSchema>;

type Choices = Partial<Record<PromiseName, boolean | undefined>>;

export function findAgreementTime(stated: StatedPromises | undefined): Micros {
  return stated?.within ?? AGREEMENT;
}

/** The promises that count for a run: the declared ones, and the assumed ones that are not denied. Data that need not stay need not be durable. */
export function listHeldPromises(stated: Choices, assumed: readonly PromiseName[]): PromiseName[] {
  const isDenied = (name: PromiseName): boolean => name === "durable" && stated.kept === false;
  return PROMISES.filter((name) => stated[name] ?? (assumed.includes(name) && !isDenied(name)));
}

/** Declares these promises, unless the scenario denies them. */
export function declarePromises<Stated extends Choices>(stated: Stated, names: readonly PromiseName[]): Stated {
  return { ...stated, ...Object.fromEntries(listHeldPromises(stated, names).map((name) => [name, true])) };
}
