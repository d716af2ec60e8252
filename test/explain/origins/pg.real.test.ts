import { expect, it } from "vitest";
import { allRight, BURST, explain, fixture, grade } from "./explain.ts";

it.each(["express", "fastify"])(
  "finds the request and line of each statement behind a pool, under %s",
  async (FRAMEWORK) => {
    const api = { name: "api", run: fixture("bank.cjs"), env: { FRAMEWORK }, after: "db" };
    const run = await explain({ nodes: [{ name: "db", program: "postgres" }, api, BURST] });
    expect(grade(run)).toEqual(allRight("pool client shared outer inner other"));
  },
);
