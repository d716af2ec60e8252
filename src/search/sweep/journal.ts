import { appendFileSync, existsSync, fsyncSync, openSync, closeSync, readFileSync, writeFileSync } from "node:fs";
import { canonicalJson } from "../../data/plain.ts";
import { joinSoftware } from "../../results/result.ts";
import { toolVersion } from "../../lab/run/tool-version.ts";
import { ScenarioError } from "../../lab/scenario/problems.ts";
import { hasOtherCode, type SweepPlan } from "./plan.ts";
import { sumOutcomes, type BatchResult } from "./statistics.ts";
import { hasSourceHash } from "../../data/source-hash.ts";

/** First line of a journal: the sweep that it belongs to. */
interface Header {
  readonly schema: 1;
  readonly kind: "sweep-journal";
  readonly version: string;
  readonly plan: SweepPlan;
}

/**
 * Append-only log of batch results, one a line, from which an interrupted sweep resumes. A torn last line is ignored,
 * and its runs are repeated.
 */
export class Journal {
  readonly #path: string;

  private constructor(path: string) {
    this.#path = path;
  }

  /** Begins an empty journal in place of any other. */
  static begin(path: string, plan: SweepPlan): Journal {
    const header: Header = { schema: 1, kind: "sweep-journal", version: toolVersion(), plan };
    writeFileSync(path, `${JSON.stringify(header)}\n`);
    return new Journal(path);
  }

  /**
   * Resumes a journal.
   *
   * @returns it, with what was done; `undefined` when there is none.
   * @throws {ScenarioError} `RESUME` when it belongs to another sweep, version or code.
   */
  static resume(
    path: string,
    plan: SweepPlan,
  ): { readonly journal: Journal; readonly parts: BatchResult[] } | undefined {
    if (!existsSync(path)) return undefined;
    const whole = readFileSync(path, "utf8").split("\n");
    // Text after the last line end is an incomplete write.
    const lines = whole.slice(0, -1);
    const header = parsed(lines[0] ?? "") as Header | undefined;
    const parts = lines.slice(1).flatMap((line) => (parsed(line) as BatchResult | undefined) ?? []);
    const difference =
      header?.kind === "sweep-journal"
        ? (differenceOf(header, plan) ?? findChangedFile(parts))
        : "is not the journal of a sweep";
    if (difference !== undefined)
      throw new ScenarioError({
        code: "RESUME",
        file: path,
        message: `The journal ${difference}.`,
        expected: "the journal of the same sweep, or no --resume",
      });
    if (whole.at(-1) !== "") writeFileSync(path, `${lines.join("\n")}\n`);
    return { journal: new Journal(path), parts };
  }

  /** Adds a part; it is on disk when this returns. */
  add(part: BatchResult): void {
    const descriptor = openSync(this.#path, "a");
    try {
      appendFileSync(descriptor, `${JSON.stringify(part)}\n`);
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
  }
}

function differenceOf(header: Header, plan: SweepPlan): string | undefined {
  if (header.version !== toolVersion())
    return `was written by version ${header.version}; this is version ${toolVersion()}`;
  const was = header.plan;
  const is = plan;
  if (was.seeds !== is.seeds) return `has the seeds ${was.seeds}; this sweep has ${is.seeds}`;
  if (was.plans !== is.plans) return `has --plans ${was.plans}; this sweep has ${is.plans}`;
  const scenarios = ({ scenarios: list }: SweepPlan): string =>
    canonicalJson(list.map(({ name, hash, survey = null }) => ({ name, hash, survey })));
  if (scenarios(was) !== scenarios(is)) return "has other scenarios, or the scenarios have changed";
  if (was.scenarios.some((swept, i) => hasOtherCode(swept, is.scenarios[i])))
    return "has runs of other code: a module that a scenario imports has changed";
  const [before = "", now = ""] = [was, is].map((one) => joinSoftware(one.scenarios.map(({ software }) => software)));
  return before === now ? undefined : `was written with ${before}; this machine has ${now}`;
}

/** The passes of one commit must not count for the next. */
function findChangedFile(parts: readonly BatchResult[]): string | undefined {
  const files = Object.values(sumOutcomes(parts).tallies).flatMap((tally) => Object.entries(tally.files ?? {}));
  const [changed] = files.find(([path, hash]) => !hasSourceHash(path, hash)) ?? [];
  return changed && `has runs of other code: ${changed} has changed`;
}

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
