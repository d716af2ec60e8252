// Where the clients of a group go in a run that is continued to see whether the work resumes.
import { expect, it } from "vitest";
import { examine } from "../../../src/examine/examine.ts";
import { resumeClients } from "../../../src/service/runs/long-run.ts";
import { project } from "../../lab/stack/project.ts";

const { load } = project({
  "peer.mjs": `import { createServer } from "node:http";
const { ID, SERVING } = process.env;
createServer((_, response) => response.writeHead(SERVING.includes(ID) ? 201 : 503).end()).listen(80);`,
});

/** Two clients begin at n1 and n2, and are resumed at 2 s. @returns the outcomes of their requests from 6 s on. */
async function listLateOutcomes(serving: string): Promise<string[]> {
  const loaded = await load(`
nodes: [{ name: n, count: 4, run: ./peer.mjs, env: { ID: "{id}", SERVING: "${serving}" } }]
workload: [{ kind: http, target: "http://n", clients: 2, rate: 4/s, until: 8s, steps: [{ request: POST /bookings }] }]
checks: [no-uncaught-exception]
duration: 9s`);
  const outcomes = new Set<string>();
  await examine({
    scenario: loaded,
    seed: "1",
    extensions: [() => ({ connect: (steering) => resumeClients({ scenario: loaded.scenario, steering }, 2_000_000) })],
    listeners: [
      {
        triggers: ["complete"],
        on(record) {
          if (record.kind === "complete" && record.time > 6_000_000)
            outcomes.add(`${record.node} ${record.outcome === "ok" ? "served" : "refused"}`);
        },
      },
    ],
  });
  return [...outcomes].sort();
}

it("finds the leader if all clients sit at standbys", async () => {
  expect((await listLateOutcomes("n4")).join()).toContain("served");
});

it("keeps asking a broken replica while another one serves", async () => {
  expect(await listLateOutcomes("n1 n3 n4")).toEqual(["c1 served", "c2 refused"]);
});
