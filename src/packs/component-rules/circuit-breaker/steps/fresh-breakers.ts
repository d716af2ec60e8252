import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import type { PointRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../text/units.ts";
import { createStep } from "../../effects/words.ts";

/** Fewer breakers of one name may be those of several hosts. */
const BREAKERS_MIN = 10;

/** The breakers of one name on one node. */
interface Family {
  readonly name: string;
  breakers: number;
  threshold: number;
  isReused: boolean;
  failures: number;
  /** The first result that one shared breaker would not have let happen. */
  excess?: PointRecord;
  /** The creation of the latest breaker before that result. */
  created?: PointRecord;
}

/** Finds a program that creates a breaker for each call. Every one of them is correct, and none can ever open. */
export class FreshBreakers {
  readonly #context: CheckerContext;
  readonly #families = new Map<string, Family>();

  constructor(context: CheckerContext) {
    this.#context = context;
  }

  on(record: PointRecord): void {
    const { node, fields } = record;
    const name = textOf(fields["name"]).replace(/#\d+$/, "");
    const key = `${node} ${name}`;
    const family = this.#families.get(key) ?? { name, breakers: 0, threshold: Infinity, isReused: false, failures: 0 };
    this.#families.set(key, family);
    if (record.name === "breaker.config") {
      if (name !== fields["name"]) family.breakers++;
      if (family.excess === undefined) family.created = record;
      if (fields["mode"] === "consecutive") family.threshold = intOf(fields["failureThreshold"]);
    } else if (record.name === "breaker.refuse" || intOf(fields["id"]) > 1) family.isReused = true;
    else if (record.name === "breaker.result" && fields["result"] !== "ignored") {
      family.failures = fields["result"] === "success" ? 0 : family.failures + 1;
      if (family.failures > family.threshold) family.excess ??= record;
    }
  }

  end(): void {
    for (const { name, breakers, threshold, isReused, excess, created } of this.#families.values()) {
      if (isReused || breakers < BREAKERS_MIN || excess === undefined || created === undefined) continue;
      const { id, time, node } = excess;
      const failed = `${threshold + 1} failed calls in a row${name === "" ? "" : ` to ${name}`}`;
      const creates = {
        text: "creates yet another breaker, whose count of failures starts at 0",
        label: "creates a new breaker",
      };
      const fails = {
        text: `has had ${failed}, but no breaker opens, since each has seen only one`,
        label: "no breaker opens",
      };
      this.#context.violated({
        record: id,
        time,
        nodes: [node],
        headline: `${node} creates a new breaker for each call, so none can open`,
        message: `${node} had ${failed} at ${formatSeconds(time)}, and no breaker opened, because it creates a new breaker for each call`,
        expected: `one shared breaker, which opens after ${threshold} failures`,
        observed: `${breakers + 1} breakers, none used twice`,
        steps: [
          createStep(node, { time: created.time, record: created.id }, { ...creates, hasCode: true }),
          createStep(node, { time, record: id }, { ...fails, isBad: true }),
        ],
      });
    }
  }
}
