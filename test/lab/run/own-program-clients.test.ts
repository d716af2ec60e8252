import { describe, expect, it } from "vitest";
import { runScenario } from "../../../src/examine/examine.ts";
import type { ClientConfig } from "../../../src/lab/pack/workload.ts";
import type { NodeEnv } from "../../../src/ports/node.ts";
import type { Message, Plain } from "../../../src/ports/transport.ts";
import { defineProgram, every } from "../../../src/programs/define-program.ts";
import { rpc } from "../../../src/programs/rpc/rpc.ts";
import { registerProgram, registerWorkload } from "../../../src/catalog/register.ts";

/** A store whose every node answers for itself: one copy of the data only where it is one node. */
registerProgram(
  defineProgram("store-per-node", ({ transport }: NodeEnv) => {
    const data = new Map<Plain, Plain>();
    transport.subscribe((from, message) => {
      const reply = answer(message, data);
      if (reply !== undefined) transport.send(from, reply);
    });
  }),
);

function answer(message: Message, data: Map<Plain, Plain>): Message | undefined {
  const {
    type,
    id = 0,
    key = "",
    value = null,
    operation,
    method,
    path = "",
    session = "",
    hop = "",
    body = "",
  } = message;
  if (type === "kv.request") {
    if (operation === "write") data.set(key, value);
    return { type: "kv.reply", id, outcome: "ok", value: data.get(key) ?? null };
  }
  if (type !== "http.request") return undefined;
  if (method === "PUT") data.set(path, body);
  const found = data.get(path);
  const status = method === "PUT" ? 204 : found === undefined ? 404 : 200;
  return { type: "http.response", hop, session, id, status, headers: [], body: found ?? "" };
}

interface Register {
  get(key: string): Plain;
  put(entry: { key: string; value: Plain }): null;
}

registerProgram(
  defineProgram("register-per-node", (env: NodeEnv) => {
    const data = new Map<string, Plain>();
    rpc<Register>(env).serve({
      get: (key) => data.get(key) ?? null,
      put: ({ key, value }) => (data.set(key, value), null),
    });
  }),
);

/** Clients of a protocol of their own that record what those of `kv` record. */
const start = (env: NodeEnv, { nodes, client }: ClientConfig): Record<string, never> => {
  const register = rpc<Register>(env);
  let count = 0;
  every(env.timers, { name: "operation", periodMs: 50 }, () => {
    const to = nodes[(client + count) % nodes.length] ?? "";
    const value = `${env.id}-${String(++count)}`;
    const isWrite = count % 2 === 1;
    const call = env.observer.invoke({
      name: isWrite ? "write" : "read",
      key: "k",
      ...(isWrite && { value: { value } }),
    });
    const asked = isWrite ? register.call(to, "put", { key: "k", value }) : register.call(to, "get", "k");
    void asked.then((result) =>
      env.observer.complete(call, result.ok ? "ok" : "info", result.ok ? result.value : null),
    );
  });
  return {};
};
registerWorkload({ name: "rpc-clients", program: { name: "rpc-clients", start }, history: "kv" });
registerWorkload({ name: "strangers", program: { name: "strangers", start } });

async function judge(program: string, count: number, kind: string, check: string): Promise<string | undefined> {
  const workload = [{ kind, clients: 2, rate: "40/s", keys: 1, target: "any" }];
  const { result } = await runScenario(
    { name: "own", nodes: [{ program, count }], workload, checks: [check], duration: "2s" },
    { seed: "1" },
  );
  return result.verdicts.find(({ checker }) => checker === check)?.verdict;
}

describe("a program of one's own that answers the clients", () => {
  it.each([
    ["kv", "linearizable"],
    ["sessions", "read-your-writes"],
    ["sessions", "monotonic-reads"],
  ])("of %s is judged by %s", async (kind, check) => {
    expect(await judge("store-per-node", 1, kind, check)).toBe("holds");
    expect(await judge("store-per-node", 2, kind, check)).toBe("violated");
  });
});

describe("clients of one's own", () => {
  it("are judged as those of kv where their workload says so", async () => {
    expect(await judge("register-per-node", 1, "rpc-clients", "linearizable")).toBe("holds");
    expect(await judge("register-per-node", 2, "rpc-clients", "linearizable")).toBe("violated");
  });

  it("are not where it does not: their reads and writes may mean anything", async () => {
    expect(await judge("register-per-node", 2, "strangers", "linearizable")).toBe("inconclusive");
  });
});
