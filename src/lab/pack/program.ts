import { z } from "zod";
import type { Program } from "../../system/ports/node.ts";
import type { KnownStates } from "../scenario/check-states.ts";

/** Any program. It checks its configuration itself, or the schema registered with it does. */
export type AnyProgram = Program<never>;

/** A program of a pack, as scenarios know it. */
export interface ProgramDefinition {
  readonly name: string;
  /** Its settings as it receives them, times in integer ms. Scenarios write `lease: 225ms` for `leaseMs: 225`. Default: any. */
  readonly config?: z.ZodType;
  /** Its settings reach it as written: `takes: 80ms` does not become `takesMs: 80`. */
  readonly isRaw?: boolean;
  /** It is ready when it listens on a port. Default: at its start. */
  readonly isReadyOnListen?: boolean;
  /** The states that it records, for `expect` and `sometimes`. Default: any. */
  readonly states?: KnownStates;
  /** Records that it writes in every run, like the `needs` of the rules that apply to it. */
  readonly records?: readonly string[];
  /** Loads the code of the program when a scenario names it. */
  readonly load: () => Promise<AnyProgram>;
}

const DAY_MS = 86_400_000;

export const ms = (least = 1): z.ZodInt =>
  z
    .int()
    .min(least)
    .max(366 * DAY_MS);
export const count = (least = 1): z.ZodInt => z.int().min(least);
/** The id of a node that runs another program. */
export const server = z.string().meta({ names: "other" });
/** The id of a node that runs the same program. */
export const peer = z.string().meta({ names: "peer" });
/** Settings of a program that has none. */
export const noConfig = z.strictObject({});

/** The members of a union as a list. The compiler rejects a list that lacks one. */
export function allOf<Value extends string>(values: Readonly<Record<Value, true>>): readonly string[] {
  return Object.keys(values);
}

export const YES_NO: readonly string[] = ["yes", "no"];
