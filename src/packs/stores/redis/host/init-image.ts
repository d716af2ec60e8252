// Reads the files of `init`: lists of keys, as a copy writes them.
import { z } from "zod";
import type { LoadContext } from "../../../../lab/pack/program.ts";
import type { Image } from "../../../../programs/redis/persistence/image.ts";
import { createInitError, readInitScripts, type InitFormat } from "../../../../hosts/init-scripts.ts";
import { mergeKeys } from "./copy-rows.ts";

const INIT_FORMAT: InitFormat = {
  program: "redis",
  extensions: ["json"],
  unsupported: /\.(rdb|aof)$/i,
  language: "keys",
  isPath: () => true,
};
const texts = z.array(z.string()).min(1);
const pairs = z.array(z.tuple([z.string(), z.string()])).min(1);
const id = z.strictObject({ ms: z.number(), seq: z.number() });
const groupSchema = z.strictObject({
  name: z.string(),
  lastId: id,
  consumers: z.array(z.tuple([z.string(), z.number()])),
  pending: z.array(z.strictObject({ id, consumer: z.string(), deliveredMs: z.number(), deliveries: z.number() })),
});
const valueSchema = z.union([
  z.string(),
  z.strictObject({ list: texts }),
  z.strictObject({ set: texts }),
  z.strictObject({ hash: pairs }),
  z.strictObject({ sorted: pairs }),
  z.strictObject({ entries: z.array(z.strictObject({ id, fields: texts })), lastId: id, groups: z.array(groupSchema) }),
]);
const imageSchema = z.array(z.tuple([z.int().min(0), z.string(), valueSchema, z.number().nullable()]));

/** @throws {ScenarioError} for a file that is not a list of keys. */
export function readInitImage(init: string | readonly string[], onFile: LoadContext["onFile"]): Image {
  const keys = readInitScripts(init, INIT_FORMAT, onFile).flatMap(({ file, text }) => {
    try {
      return imageSchema.parse(JSON.parse(text));
    } catch {
      const expected = 'a list of [database, key, value, expiry], such as [[0, "visits", "7", null]]';
      throw createInitError(INIT_FORMAT, file, `The file is not a list of keys. Expected ${expected}.`);
    }
  });
  return mergeKeys(keys);
}
