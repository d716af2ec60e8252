import { z } from "zod";

/** Values in the settings of a program or workload. */
export type PlainConfig =
  | string
  | number
  | boolean
  | null
  | readonly PlainConfig[]
  | { readonly [key: string]: PlainConfig };

/** A zod schema for any JSON value, as the settings under `config` may have. */
export const plainSchema: z.ZodType<PlainConfig> = z.lazy(() =>
  z.union([z.string(), z.number(), z.boolean(), z.null(), z.array(plainSchema), z.record(z.string(), plainSchema)]),
);

/** A text, or a list of them; parsed to a list. */
export function oneOrMore(one: z.ZodType<string, string>, error: string) {
  return z.union([one, z.array(one)], { error }).transform((given) => [given].flat());
}

/**
 * Changes only the input type of a map. In a list of objects, TypeScript gives each map the keys of the others as `key?: undefined`, and
 * such a list must fit too. A value that really is `undefined` stays an error.
 */
export function allowAbsentKeys<Output, Input>(
  map: z.ZodType<Record<string, Output>, Record<string, Input>>,
): z.ZodType<Record<string, Output>, Record<string, Input | undefined>> {
  return map;
}
