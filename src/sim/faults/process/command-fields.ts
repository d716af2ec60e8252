// Commands and variables in the fields of faults. A fault is written back as it was read, so these schemas convert nothing.
import { z } from "zod";
import type { Word } from "../../../ports/exec.ts";

/** The program of nodes with `command`. Its pack runs them. */
export const COMMAND_PROGRAM = "command";

const wordSchema = z.union(
  [
    z.string(),
    z.number(),
    z.boolean(),
    z.strictObject({ eachPeer: z.string() }),
    z.strictObject({ eachMember: z.string(), split: z.boolean().optional() }),
  ],
  { error: 'a text, or { eachMember: "{name}:2379" }' },
);
export type WrittenWord = z.output<typeof wordSchema>;

export const commandField = z
  .array(wordSchema, { error: "a list of a program and its arguments, such as [etcdctl, defrag]" })
  .refine(([first]) => typeof first === "string" && first !== "", {
    error: "a list that begins with a program, such as [etcdctl, defrag]",
  });

export const variablesField = z.record(z.string(), wordSchema);

export function toWord(word: WrittenWord): Word {
  return typeof word === "object" ? word : String(word);
}

export function toVariables(written: Readonly<Record<string, WrittenWord>> = {}): Record<string, Word> {
  return Object.fromEntries(Object.entries(written).map(([key, word]) => [key, toWord(word)]));
}

/** The first word of the one command that a node with `run` has: `[request, POST, /leave]`. A further word is a body of JSON. */
export const REQUEST_COMMAND = "request";
