// Questions to the log of steps that all kinds of facts ask, and the words for a step.
import type { CodeFact } from "../../trace/origins.ts";
import { Holds, type Step, type StepCall, type StepLog } from "../../trace/steps.ts";
import type { Operation } from "./subject.ts";

const VALUES_MAX = 3;

export class StepReader {
  readonly log: StepLog;
  readonly #byCause: ReadonlyMap<number, readonly Step[]>;

  constructor(log: StepLog) {
    this.log = log;
    this.#byCause = Map.groupBy(log.steps, ({ cause }) => cause);
  }

  /** All steps of its process in the same event. Empty if the log has not kept that. */
  listEvent({ cause, life }: Step): Step[] {
    return (this.#byCause.get(cause) ?? []).filter((step) => step.life === life);
  }

  /** The steps along its chain of causes, and all else that the functions did which began there. */
  listOperation({ answer, since, chain }: Operation): Step[] {
    const isOwn = (call: StepCall | undefined): boolean =>
      call?.entry !== undefined && call.entry.record >= since && (chain.has(call.entry.cause) || isOwn(call.outer));
    return this.log.steps.filter(
      ({ record, cause, call }) => record >= since && record <= answer.id && (chain.has(cause) || isOwn(call)),
    );
  }

  /** The node that sent an answer, and the one that read the entry for it, as behind a router. */
  listDeciders(operation: Operation): string[] {
    const isOfEntry = ({ set, holds }: Step): boolean => set?.path !== undefined && (holds & Holds.key) !== 0;
    const { node } = operation.answer;
    return [...new Set([node, this.listOperation(operation).findLast(isOfEntry)?.life.node ?? node])];
  }

  /** The steps that a condition has made to find its result. */
  listInside(test: Step): Step[] {
    return this.listEvent(test).filter(({ index }) => index >= (test.from ?? test.index) && index < test.index);
  }

  /** The calls that led to a step, the innermost first. A callback continues the call that has made it. */
  listCallers({ call }: Step): Step[] {
    const { entry, outer } = call;
    if (entry === undefined) return [];
    if (entry.caller !== undefined) return [entry.caller, ...this.listCallers(entry.caller)];
    return outer?.entry === undefined ? [] : this.listCallers(outer.entry);
  }

  /** The nearest call from another file, or else the nearest. The file of a log or a table seldom makes the decision. */
  findCaller(step: Step): Step | undefined {
    const callers = this.listCallers(step);
    return callers.find(({ place }) => place.file !== step.place.file) ?? callers[0];
  }

  /** `at < newest is true (newest = 12)` */
  describeTest(test: Step): string {
    // The step of `map.has(key)` has the entry, which is not what that call returns.
    const shown = this.listInside(test).filter(({ kind, place }) => kind === "read" && !place.text.includes(".has("));
    // A condition that is only a variable has that value, such as "", and is no boolean.
    const whole = shown.find(({ place }) => place.text === test.place.text);
    const outcome =
      (whole && this.log.show(whole)) ??
      (/^[\w.#?]+$/.test(test.place.text) ? (test.value === true ? "truthy" : "falsy") : String(test.value));
    const values = shown.flatMap((read) => {
      const value = read.call === test.call && read.place.text !== test.place.text ? this.log.show(read) : undefined;
      return value === undefined ? [] : `${read.place.text} = ${value}`;
    });
    const first = [...new Set(values)].slice(0, VALUES_MAX);
    return `${test.place.text} is ${outcome}${first.length > 0 ? ` (${first.join(", ")})` : ""}`;
  }

  /**
   * @param words  `{}` stands for the function of the step.
   * @param role  A few words for its line of code. Default: the first clause.
   */
  tell(step: Step, words: string, role = words.split(/\{\}|[:.,] /, 1).join("")): CodeFact {
    const { time, record, life } = step;
    const { file, line, owner, code } = step.place;
    const name = owner === "" || owner === "closure" ? "" : ` in ${owner}()`;
    const at = words.lastIndexOf("{}");
    const text = at < 0 ? words : words.slice(0, at) + name + words.slice(at + 2);
    const path = this.log.showPath(step.set ?? step);
    return {
      time,
      record,
      node: life.node,
      text,
      place: { file, line, code, role },
      ...(path !== undefined && { path }),
    };
  }
}
