// The key `ready` of a node: a printed line, a duration, the end of a job, an HTTP request, or a command like a health check in Docker.
import { z } from "zod";
import { durationSchema } from "../../sim/faults/units.ts";
import { quotePlaceholders } from "../../sim/node/loader/environment.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";

export interface HealthCheck {
  /** Empty for none. */
  readonly exec: readonly string[];
  readonly every: Micros;
  readonly timeout?: Micros | undefined;
}

export interface ReadyRequest {
  /** `GET /ready` */
  readonly request: string;
  /** Default: each port that the node listens on. */
  readonly port?: number | undefined;
  readonly every: Micros;
  readonly timeout: Micros;
}

/** A health check as a scenario gives it. Without `exec`, it changes the times of the image's check. */
type WrittenCheck = { readonly [Key in keyof HealthCheck]?: HealthCheck[Key] | undefined };
export type Ready =
  | WrittenCheck
  | ReadyRequest
  | { readonly after: Micros }
  | { readonly line: string }
  | { readonly exit: true };

/** Docker's default. */
export const CHECK_TIMEOUT: Micros = 30_000_000;
const EVERY: Micros = 1_000_000;
/** Docker's `start_interval`. Its `interval` of 30 s is longer than most runs. */
const INTERVAL_MS_MAX = 5_000;

const lineOrDuration = z
  .string()
  .min(1)
  .superRefine((text, context) => {
    try {
      new RegExp(text);
    } catch (error) {
      if (parseDuration(text) !== undefined) return;
      const message = `a regular expression: ${(error as Error).message.replace(/^.*\/: /s, "")}`;
      context.addIssue({ code: "custom", message });
    }
  });

const healthCheckSchema = z.strictObject({
  exec: z
    .array(z.union([z.string(), z.number()]).transform(String), { error: "a list of a program and its arguments" })
    .optional()
    .describe(
      "A command on the node, which is ready once that exits with 0. Default: the image's HEALTHCHECK, which an empty list switches off.",
    ),
  request: z
    .string()
    .regex(/^[A-Z]+ \/[!-~]*$/, { error: 'a method and a path, such as "GET /ready"' })
    .optional()
    .describe(
      "Instead of a command: an HTTP request, such as `GET /ready`. The node is ready once that gets a status below 400.",
    ),
  port: z
    .int()
    .min(1)
    .max(65_535)
    .optional()
    .describe("The port for `request`. Default: each port that the node listens on."),
  every: durationSchema({ min: 1_000 })
    .optional()
    .describe(`The time before each attempt. Default with \`exec\` or \`request\`: ${formatDuration(EVERY)}.`),
  timeout: durationSchema({ min: 1_000 })
    .optional()
    .describe(`The time after which an attempt is killed. Default ${formatDuration(CHECK_TIMEOUT)}.`),
  exit: z
    .literal(true)
    .optional()
    .describe("Instead of a check: the node is a job, and is ready only when it has exited with code 0."),
});

export const readySchema = z
  .union([lineOrDuration, healthCheckSchema], {
    error: "a pattern for a printed line, a duration, { request: METHOD /PATH }, { exec: [COMMAND] } or { exit: true }",
  })
  .refine((ready) => typeof ready === "string" || ready.exit === undefined || Object.keys(ready).length === 1, {
    error: "exit without exec, every and timeout",
  })
  .refine(
    (ready) => typeof ready === "string" || (ready.request === undefined ? ready.port : ready.exec) === undefined,
    {
      error: "either exec, or request with an optional port",
    },
  )
  .transform((ready): Ready => {
    if (typeof ready !== "string" && ready.request !== undefined) {
      const { request, port, every = EVERY, timeout = CHECK_TIMEOUT } = ready;
      return { request, port, every, timeout };
    }
    if (typeof ready !== "string") return ready.exit === true ? { exit: true } : ready;
    const after = parseDuration(ready);
    return after === undefined ? { line: new RegExp(ready).source } : { after };
  });

export function isWrittenCheck(ready: Ready): ready is WrittenCheck {
  return !("after" in ready || "line" in ready || "exit" in ready || "request" in ready);
}

/** @returns `undefined` if the node has no health check. */
export function completeHealthCheck(written: WrittenCheck, ofImage: HealthCheck | undefined): HealthCheck | undefined {
  const base = written.exec === undefined ? ofImage : { exec: written.exec, every: EVERY, timeout: ofImage?.timeout };
  if (base === undefined || base.exec.length === 0) return undefined;
  return { exec: base.exec, every: written.every ?? base.every, timeout: written.timeout ?? base.timeout };
}

/** The command of a test in a Dockerfile or a Compose file; `undefined` for a list that Docker does not know. */
export function readHealthTest([kind, ...words]: readonly string[]): string[] | undefined {
  const forms = new Map([
    ["NONE", []],
    ["CMD", words],
    ["CMD-SHELL", ["/bin/sh", "-c", ...words]],
  ]);
  return forms.get(kind ?? "")?.map(quotePlaceholders);
}

/** The ms between two attempts of such a test. @param intervalMs  0 for Docker's default. */
export function limitInterval(intervalMs: number): number {
  return intervalMs > 0 ? Math.min(Math.ceil(intervalMs), INTERVAL_MS_MAX) : INTERVAL_MS_MAX;
}
