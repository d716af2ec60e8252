import { Findings, type HistoryVerdict } from "../anomaly.ts";
import {
  identityOf,
  invalidValue,
  requireFunctions,
  splitByKey,
  type ClientHistory,
  type ClientOperation,
  type Identity,
} from "../client-operation.ts";
import { clientOf, returned, show } from "../phrases.ts";
import { defineModel } from "./model.ts";

export const uniqueIdsModel = defineModel({
  name: "unique-ids",
  promise: "has unique ids",
  functions: ["generate"],
  roles: { generate: "grant" },
  check: checkUniqueIds,
});

/** Checks a history of `generate`: no id is returned twice. */
export function checkUniqueIds(history: ClientHistory): HistoryVerdict {
  requireFunctions(history, "unique-ids", ["generate"]);
  const findings = new Findings(["duplicate"]);
  for (const operations of splitByKey(history)) {
    const owners = new Map<Identity, ClientOperation>();
    for (const operation of operations) {
      if (operation.outcome !== "ok") continue;
      if (operation.value === null) throw invalidValue(operation, "an id");
      if (owners.size > 0) findings.judged++;
      const id = identityOf(operation.value);
      const first = owners.get(id);
      if (first === undefined) owners.set(id, operation);
      else
        findings.add("duplicate", () => ({
          headline: `${returned(operation)} the id ${show(operation.value)}, which ${clientOf(first)} also received${first.node === undefined ? "" : ` from ${first.node}`}`,
          expected: "each id once",
          observed: `${show(operation.value)} twice`,
          culprit: [operation, "the same id"],
          others: [[first, "the first use of the id"]],
        }));
    }
  }
  return findings.conclude("fewer than two ids were generated");
}
