import { expect, it } from "vitest";
import { sessionsClient } from "../../../../src/packs/component-rules/ha/workloads/sessions.ts";
import type { NodeEnv } from "../../../../src/ports/node.ts";
import { TestWorld } from "../../../sim/world.ts";

const application = ({ transport }: NodeEnv): void => {
  transport.subscribe((from, request) => {
    const { session = "", id = 0 } = request;
    const answer = { type: "http.response", hop: "client", session, id, status: 200, headers: [], body: "" };
    transport.send(from, answer);
  });
};

/** What a session does in half a second, at ten requests a second. */
async function requestsWith(reads: number): Promise<string[]> {
  const client = (env: NodeEnv): void => {
    sessionsClient.start(env, {
      client: 0,
      clients: 1,
      nodes: ["n1"],
      target: "all",
      intervalMs: 100,
      keys: 1,
      fromMs: 0,
      untilMs: 500,
      reads,
    });
  };
  const world = await new TestWorld({ n1: application, c1: client }).run(1_000);
  return world.records("invoke").map(({ name }) => name);
}

it.each([
  [0, ["put", "put", "put", "put", "put"]],
  [1, ["put", "get", "put", "get", "put"]],
  [3, ["put", "get", "get", "get", "put"]],
])("a session makes %i reads after each write", async (reads, expected) => {
  expect(await requestsWith(reads)).toEqual(expected);
});
