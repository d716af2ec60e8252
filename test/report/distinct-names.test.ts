import { expect, it } from "vitest";
import { abbreviateName } from "../../src/report/model/distinct-names.ts";

it.each([
  [["worker1", "worker2", "redis"], 5, ["wor…1", "wor…2", "redis"]],
  [["payments-primary", "payments-replica"], 10, ["pa…primary", "pa…replica"]],
  [["node-1", "node-10", "node-11"], 5, ["nod…1", "no…10", "no…11"]],
  [["eu-shard-1-copy-1", "eu-shard-1-copy-2", "eu-shard-2-copy-1"], 6, ["eu…1…1", "eu…1…2", "eu-…2…"]],
  [["inventory-service", "payments-service"], 8, ["invento…", "payment…"]],
])("keeps the part in which %j differ", (names, length, expected) => {
  expect(names.map((name) => abbreviateName(name, names, length))).toEqual(expected);
});
