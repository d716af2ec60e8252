import { expect, it } from "vitest";
import { toLoadedScenario } from "../../../src/examine/run-spec.ts";

const NODES = [
  { name: "redis", program: "redis" },
  { name: "api", program: "http-stub", config: { routes: { "GET /": { status: 200 } } } },
];

it.each([
  ["api", "http://api:3000"],
  ["API:8080", "http://api:8080"],
  ["api/orders", "http://api:3000"],
  ["shop", "http://HOST:3000"],
])("refuses the target %s of an http workload, and suggests %s", (target, url) => {
  const workload = [{ kind: "http", target, steps: [{ request: "GET /" }] }];
  expect(() => toLoadedScenario({ name: "shop", nodes: NODES, workload })).toThrow(`a URL, such as ${url}`);
});
