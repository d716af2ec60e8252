// Start here. This folder judges what clients saw, and knows nothing of simulations. Take three operations:
//
//   client1  write 34 at n1  |-ok-|
//   client1  write 45 at n1          |-ok-|
//   client2  read at n3                      |-34-|
//
// Each is an *operation*: an invocation with its completion, whose *outcome* is `ok`, `fail` (it certainly had no effect) or
// `info` (it may have one). Together they are a *history* (`client-operation.ts`). A *model* says what the data is, here a
// register. Its *checker* returns an *anomaly* (`anomaly.ts`): the operations that contradict each other, and a headline.
//
//   stale-read: n3 returned 34 after a write of 45 was acknowledged
//
// A run's rules call the checkers directly. A file is read by `files/read-history.ts`, and judged here.
//
// - `models` has one file for each model, with its name, detection, checker and words, and `models/list.ts` lists them.
// - `linearizability` searches for an order of the operations on any sequential model. `isolation` judges transactions.
import type { HistoryVerdict } from "./anomaly.ts";
import { InvalidOperationError, type ClientHistory } from "./client-operation.ts";
import { findModel, MODELS, type ModelName } from "./models/list.ts";
import { findFirstResult, type ModelOptions } from "./models/model.ts";

export interface HistoryOptions extends ModelOptions {
  /** Default: the model that the operations show. */
  readonly model?: ModelName;
}

export interface HistoryResult extends HistoryVerdict {
  readonly model: ModelName;
}

/**
 * Checks a history of client operations against a model, such as a set or a bank, and returns the anomalies that it
 * finds.
 *
 * @throws {InvalidOperationError} for an operation that the model lacks, or a value of the wrong shape.
 * @throws {RangeError} for an unknown model or level.
 */
export function checkHistory(history: ClientHistory, options: HistoryOptions = {}): HistoryResult {
  const model = options.model ?? detectModel(history);
  return { model, ...findModel(model).check(history, options) };
}

/**
 * The model of the first operation that is no read. Its checker then refuses any operation of another.
 *
 * @throws {InvalidOperationError} for an operation that no model has, if there is nothing else but reads.
 */
export function detectModel(history: ClientHistory): ModelName {
  const known = new Set(MODELS.flatMap(({ functions }) => functions));
  const first = history.find(({ f }) => known.has(f));
  const candidates = MODELS.filter(({ functions }) => first !== undefined && functions.includes(first.f));
  const model =
    candidates.find((one) => one.isShownBy?.(history) === true) ?? candidates.find((one) => !("isShownBy" in one));
  if (model !== undefined) return model.name;

  const unknown = history.find(({ f }) => f !== "read");
  if (unknown !== undefined) {
    const expected = ["read", ...known].join(", ");
    throw new InvalidOperationError(
      unknown,
      `"${unknown.f}" is not an operation of any model; expected one of ${expected}`,
    );
  }
  const result = findFirstResult(history, "read");
  return MODELS.find((one) => one.isReadResult?.(result) === true)?.name ?? "register";
}
