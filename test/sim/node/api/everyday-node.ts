import type { NodeEnv } from "../../../../src/ports/node.ts";
import type { WorldOptions } from "../../world.ts";
import { hostedWorld } from "./hosts.ts";

/** Notes something with the node's own time in front, ms since its machine booted. */
export type Note = (what: unknown) => void;

/** Runs everyday code on one node, to a time in ms. @returns what it noted, and what it threw at the end. */
export async function notesOf(
  body: (note: Note, env: NodeEnv) => unknown,
  { untilMs = 1_000, ...options }: WorldOptions & { readonly untilMs?: number } = {},
): Promise<readonly string[]> {
  const notes: string[] = [];
  const world = hostedWorld(
    {
      n1: (env) => {
        body((what) => notes.push(`${String(env.clock.monotonic())} ${String(what)}`), env);
      },
    },
    options,
  );
  await world.run(untilMs);
  for (const { error, time } of world.cluster.errors) notes.push(`${String(time / 1_000)} threw ${error.message}`);
  return notes;
}
