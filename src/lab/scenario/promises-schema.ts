// The key `promises`, which has an auditor judge the data of a cluster.
import { z } from "zod";
import { PROMISES, type PromiseName } from "../../history/promises/audit.ts";
import { PROMISE_WORDS } from "../../results/promises.ts";
import { sentence } from "../../text/words.ts";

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
  },
  { error: "promises by name, such as { durable: true, fresh: false }" },
);

export type StatedPromises = z.output<typeof promisesSchema>;

/** The promises that count for a run: the declared ones, and the learned ones that are not denied. Data that need not stay need not be durable. */
export function listHeldPromises(stated: StatedPromises, learned: readonly PromiseName[]): PromiseName[] {
  const isDenied = (name: PromiseName): boolean => name === "durable" && stated.kept === false;
  return PROMISES.filter((name) => stated[name] ?? (learned.includes(name) && !isDenied(name)));
}

/** Declares these promises, unless the scenario denies them. */
export function declarePromises(stated: StatedPromises, names: readonly PromiseName[]): StatedPromises {
  return { ...stated, ...Object.fromEntries(listHeldPromises(stated, names).map((name) => [name, true])) };
}
