// The one live run of the gate. Its faults wait for events, and its verdict needs no deadline, so a busy machine only makes it longer.
import { join } from "node:path";
import { expect, it } from "vitest";
import { listDescendants, requireLiveSupport, runLive, STORE } from "./support.ts";

it("finds the writes that a real server forgets when it is killed, and leaves no process", async (context) => {
  await requireLiveSupport(context);
  const before = listDescendants(process.pid);

  const { result } = await runLive({
    nodes: [{ name: "db", run: join(STORE, "server.js"), env: { ID: "db", BUG: "forgets" } }],
    workload: [
      {
        kind: "set",
        client: join(STORE, "client.js"),
        env: { KIND: "set", IS_MINIMAL: 1 },
        clients: 1,
        timeout: "20s",
        until: "3s",
        settle: "1s",
      },
    ],
    faults: [{ kind: "kill", node: "db", at: { before: "c1 -> db POST *", nth: 4 }, for: "10ms" }],
  });

  expect(result.verdicts.find(({ checker }) => checker === "set-complete")?.verdict).toBe("violated");
  expect(result).toMatchObject({ digest: "", live: { unchecked: ["recovers"] } });
  expect(listDescendants(process.pid)).toEqual(before);
});
