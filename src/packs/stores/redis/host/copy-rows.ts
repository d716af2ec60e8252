// Reads the keys in the files of a copy, and writes a file with some of them.
import type { Image } from "../../../../programs/redis/persistence/image.ts";
import type { Plain } from "../../../../data/plain.ts";
import type { CopiedRow, ParsedCopy } from "../../../../hosts/store-copy.ts";

/** The expiry by which a later file removes a key. */
export const DELETED = 0;

/** The keys of several files, of which a later one replaces or removes those of an earlier one. */
export function mergeKeys(keys: Image): Image {
  const latest = new Map(keys.map((entry) => [`${entry[0]} ${entry[1]}`, entry]));
  return [...latest.values()].filter(([, , , until]) => until !== DELETED);
}

export function parseCopy(texts: readonly string[]): ParsedCopy {
  const rows = mergeKeys(texts.flatMap((text) => JSON.parse(text) as Image)).map(([database, name, value, until]) => {
    const isHash = typeof value === "object" && "hash" in value;
    // The name of a field or of a key may show that its value is a secret.
    const content = isHash ? value.hash.map(([field, text]) => [field, { [field]: text }]) : { [name]: value };
    return { table: "Redis", group: database, values: { name, until, content: content as Plain } };
  });
  return { rows, format: (kept) => `[\n${kept.map(formatKey).join(",\n")}\n]\n` };
}

function formatKey({ group, values: { name, until, content } }: CopiedRow): string {
  const unwrap = (named: unknown): unknown => Object.values(named as object)[0];
  const value = Array.isArray(content)
    ? { hash: (content as Plain[][]).map(([field, named]) => [field, unwrap(named)]) }
    : unwrap(content);
  return JSON.stringify([group, name, value, until]);
}
