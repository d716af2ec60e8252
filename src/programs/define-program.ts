import { FaultlineError } from "../ports/errors.ts";
import type { ConfigSchema, NodeEnv, Program, RunningProgram } from "../ports/node.ts";
import type { Timer, Timers } from "../ports/timers.ts";

/** Input of {@link defineProgram}. */
export interface ProgramDefinition<Config, Ended> {
  /** Kebab-case: what scenarios call it. */
  readonly name: string;
  /** Checks the settings, and fills in what it has defaults for: a schema of zod. */
  readonly config?: ConfigSchema<Config>;
  /** See {@link Program.ambient}. */
  readonly ambient?: "refuse";
  /** Runs when the node starts, and again after each restart; what it returns is the way to stop it in order. */
  readonly start: (env: NodeEnv, config: Config) => Ended;
}

/**
 * Creates a program for nodes from a name and a start function. Use it for programs that need no clean shutdown.
 *
 * @param name   Kebab-case: what scenarios call it.
 * @param start  Runs when the node starts, and again after each restart; what it returns is the way to stop it in order.
 * @throws {FaultlineError} `PROGRAM_CONFIG` when it is started with settings that its schema refuses.
 * @example
 * const echo = defineProgram("echo", ({ transport }) => {
 *   transport.subscribe((from, message) => transport.send(from, message));
 * });
 * @example
 * const ticker = defineProgram({
 *   name: "ticker",
 *   config: z.strictObject({ tickMs: z.int().min(1).default(100) }),
 *   start: ({ timers }, { tickMs }) => { … },
 * });
 */
export function defineProgram<Config = unknown>(
  name: string,
  start: (env: NodeEnv, config: Config) => RunningProgram,
): Program<Config>;
export function defineProgram<Config = unknown>(
  name: string,
  start: (env: NodeEnv, config: Config) => unknown,
): Program<Config>;
export function defineProgram<Config>(definition: ProgramDefinition<Config, RunningProgram>): Program;
export function defineProgram<Config>(definition: ProgramDefinition<Config, unknown>): Program;
export function defineProgram<Config>(
  name: string | ProgramDefinition<Config, unknown>,
  start?: (env: NodeEnv, config: Config) => unknown,
): Program<Config> {
  if (typeof name === "string") {
    return { name, start: (env, config) => (start?.(env, config) as RunningProgram | undefined) ?? {} };
  }
  const definition = name;
  return {
    ...definition,
    resolve: (config) => settingsOf(definition, config) as object,
    start: (env, config) => (definition.start(env, settingsOf(definition, config)) as RunningProgram | undefined) ?? {},
  };
}

/** The settings with what their schema fills in. */
function settingsOf<Config>({ name, config: schema }: ProgramDefinition<Config, unknown>, given: Config): Config {
  if (schema === undefined) return given;
  const parsed = schema.safeParse(given ?? {});
  if (parsed.success) return parsed.data;
  throw new FaultlineError("PROGRAM_CONFIG", `The settings of "${name}" are not right: ${parsed.error.message}`, {
    program: name,
  });
}

/**
 * Runs a callback right after the current event, and then once in each period until the timer is cancelled. The
 * callback itself may cancel it. After a pause of the process it runs once, and not once for each missed period.
 *
 * @param spec.name      What it is for, in words a reader of the timeline understands.
 * @param spec.periodMs  Integer ms of the node's monotonic clock, ≥ 1.
 * @throws {RangeError} for another period.
 */
export function every(
  timers: Timers,
  spec: { readonly name: string; readonly periodMs: number },
  callback: () => unknown,
): Timer {
  const { name, periodMs } = spec;
  if (!Number.isSafeInteger(periodMs) || periodMs < 1)
    throw new RangeError(`The period of "${name}" is ${String(periodMs)}; expected an integer of at least 1 ms.`);
  const timer = timers.create(name, () => {
    timer.arm(periodMs);
    callback();
  });
  timer.arm(0);
  return timer;
}
