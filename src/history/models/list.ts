import { bankModel } from "./bank.ts";
import { counterModel, eventualCounterModel } from "./counter.ts";
import { kvModel, multiRegisterModel, mutexModel } from "./knossos-models.ts";
import { lockModel } from "./lock.ts";
import { logModel } from "./log.ts";
import type { FunctionRole, HistoryModel } from "./model.ts";
import { queueModel } from "./queue.ts";
import { registerModel } from "./register.ts";
import { setModel } from "./set.ts";
import { listAppendModel, rwRegisterModel } from "./transactions.ts";
import { uniqueIdsModel } from "./unique-ids.ts";

const LIST = [
  registerModel,
  setModel,
  counterModel,
  eventualCounterModel,
  bankModel,
  queueModel,
  lockModel,
  mutexModel,
  uniqueIdsModel,
  kvModel,
  logModel,
  listAppendModel,
  rwRegisterModel,
  multiRegisterModel,
] as const;

export type ModelName = (typeof LIST)[number]["name"];

/** Every model, in the order in which the help lists them. */
export const MODELS: readonly HistoryModel<ModelName>[] = LIST;

export const MODEL_NAMES = MODELS.map(({ name }) => name);

const ROLES = new Map(MODELS.flatMap(({ roles = {} }) => Object.entries(roles)));

/** Returns what an operation with this name does in a history, such as `read` or `take`, or `undefined` for an unknown name. */
export function findRole(f: string): FunctionRole | undefined {
  return ROLES.get(f);
}

/** True if the value of a function is its result, and its request has none. */
export function hasResult(f: string): boolean {
  const role = findRole(f);
  return role === "read" || role === "take" || role === "grant";
}

/** @throws {RangeError} for an unknown name. */
export function findModel(name: ModelName): HistoryModel<ModelName> {
  const model = MODELS.find((one) => one.name === name);
  if (model !== undefined) return model;
  throw new RangeError(`Invalid model ${JSON.stringify(name)}; expected one of ${MODEL_NAMES.join(", ")}.`);
}
