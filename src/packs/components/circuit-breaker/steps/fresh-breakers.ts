import type { CheckerContext } from "../../../../lab/checkers/checker.ts";
import { intOf, textOf } from "../../../../lab/checkers/views/fields.ts";
import type { PointRecord } from "../../../../trace/record.ts";
import { formatSeconds } from "../../../../trace/units.ts";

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
      if (fields["mode"] === "consecutive") family.threshold = intOf(fields["failureThreshold"]);
    } else if (record.name === "breaker.refuse" || intOf(fields["id"]) > 1) family.isReused = true;
    else if (record.name === "breaker.result" && fields["result"] !== "ignored") {
      family.failures = fields["result"] === "success" ? 0 : family.failures + 1;
      if (family.failures > family.threshold) family.excess ??= record;
    }
  }

  end(): void {
    for (const { name, breakers, threshold, isReused, excess } of this.#families.values()) {
      if (isReused || breakers < BREAKERS_MIN || excess === undefined) continue;
      const { id, time, node } = excess;
      this.#context.violated({
        record: id,
        time,
        nodes: [node],
        message: `${node} had ${threshold + 1} failed calls in a row${name === "" ? "" : ` to ${name}`} at ${formatSeconds(time)}, and no breaker opened, because it creates a new breaker for each call`,
        expected: `one shared breaker, which opens after ${threshold} failures`,
        observed: `${breakers + 1} breakers, none used twice`,
      });
    }
  }
}
