// The parts into which `sim.step` groups a script. They write no record, so a test has the same run with and without them.
import { readFileSync } from "node:fs";
import { parseFrames, programFrames } from "../../lab/run/stack-frames.ts";
import type { TestFailure, TestStep } from "../../results/test-script.ts";
import type { SourceLine } from "../../trace/origins.ts";
import type { Micros } from "../../trace/record.ts";
import { maskSource } from "../../text/secrets/masks.ts";
import { shorten } from "../../text/words.ts";
import type { CallSite } from "./script-error.ts";

const CODE_LENGTH_MAX = 200;

interface StartedStep {
  readonly name: string;
  readonly depth: number;
  readonly site: CallSite;
  readonly from: Micros;
  to?: Micros;
  hasFailed?: true;
}

export class NamedSteps {
  readonly #readTime: () => Micros;
  readonly #steps: StartedStep[] = [];

  constructor(readTime: () => Micros) {
    this.#readTime = readTime;
  }

  /** The first step whose function has not ended. */
  get open(): Pick<StartedStep, "name" | "site"> | undefined {
    return this.#steps.find(({ to }) => to === undefined);
  }

  run<Value>(name: string, site: CallSite, body: () => Value): Promise<Awaited<Value>> {
    const step: StartedStep = { name, site, depth: countEnclosingSteps(), from: this.#readTime() };
    this.#steps.push(step);
    return runFaultlineStep(step, body, this.#readTime);
  }

  /** @param endTime  That of the script, for the steps that it has left open. */
  list(endTime: Micros): TestStep[] {
    return this.#steps.map(({ site, from, to = endTime, ...step }) => ({
      ...step,
      from: Math.min(from, endTime),
      to: Math.min(to, endTime),
      place: findProjectLine(site.stack),
    }));
  }
}

/** Its name in a stack, also in the asynchronous part, marks the code within a step. */
async function runFaultlineStep<Value>(
  step: StartedStep,
  body: () => Value,
  readTime: () => Micros,
): Promise<Awaited<Value>> {
  try {
    return await body();
  } catch (error) {
    step.hasFailed = true;
    throw error;
  } finally {
    step.to = readTime();
  }
}

/** Steps may run side by side, so one that is still open need not be around the next. */
function countEnclosingSteps(): number {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = Infinity;
  const { stack = "" } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack.split(runFaultlineStep.name).length - 1;
}

/** The line of the test at which it threw. */
export function locateError(error: unknown): TestFailure["place"] {
  const { stack } = Object(error) as { readonly stack?: unknown };
  const place = typeof stack === "string" ? findProjectLine(stack) : undefined;
  return place && { ...place, code: shorten(maskSource(readLine(place)), CODE_LENGTH_MAX) };
}

/** The frames of an assertion library come first. */
function findProjectLine(stack: string): SourceLine | undefined {
  return parseFrames(programFrames(stack)).find(({ file }) => !file.includes("node_modules/"));
}

function readLine({ file, line }: SourceLine): string {
  try {
    return readFileSync(file, "utf8").split("\n")[line - 1]?.trim() ?? "";
  } catch {
    return "";
  }
}
