// Separates what a program sent from the fields that its transport added. The page's script reads this file, too.

type Fields = Readonly<Record<string, unknown>>;

/** A message that has all fields of `marks` belongs to a transport, whose own fields are `fields`. */
const TRANSPORTS = [
  { marks: ["life", "call"], fields: ["life", "call"] },
  { marks: ["sport", "dport"], fields: ["sport", "dport", "seq", "ack", "win", "headers"] },
] as const;

export function splitEnvelope(message: Fields): { readonly payload: Fields; readonly envelope: Fields } {
  const added: readonly string[] = TRANSPORTS.find(({ marks }) => marks.every((mark) => mark in message))?.fields ?? [];
  const entries = Object.entries(message);
  return {
    payload: Object.fromEntries(entries.filter(([name]) => !added.includes(name))),
    envelope: Object.fromEntries(entries.filter(([name]) => added.includes(name))),
  };
}
