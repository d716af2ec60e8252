// The output that the pages about incidents, accepted results and a pass show. Only the rows that they show run here.
import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { readText } from "../read-text.mjs";
import { createFolder } from "../suite/folder.ts";
import { missingLine, snippetsOf } from "./snippets.ts";

const INCIDENTS = "docs/reference/incidents.md";
const ACCEPTED = "docs/guides/ci.md";
const PASS = "docs/reference/what-a-pass-means.md";

const findBlock = (page: string, part: string): string =>
  snippetsOf(page).find(({ text }) => text.includes(part))!.text;

/** @param part  Some text of the page's block. */
function expectShown(output: string, page: string, part: string): void {
  expect(missingLine(output, findBlock(page, part)), output).toBeUndefined();
}

function createShop(scenario = findBlock(INCIDENTS, "./shop.mjs")) {
  return createFolder({ "shop.mjs": readText("examples/incidents/shop.mjs"), "shop.yaml": scenario });
}

describe("the shop", () => {
  it("has the rows and the error handlers that the page shows", async () => {
    const { runWarm } = createShop();
    expectShown((await runWarm("list shop.yaml")).text, INCIDENTS, "shop › pay is unreachable");
    const { text } = await runWarm("run shop.yaml -t pay.refuses|api.is.killed$|fails.once|deployed --coverage");
    for (const part of ["verdict", "api is killed", "loses its answer", "starts first", "error handlers ran"])
      expectShown(text, INCIDENTS, part);
  });

  it("stores its double charge as a known failure", async () => {
    const { runWarm, read } = createShop();
    await runWarm("run shop.yaml -t fails.once --update --no-report");
    expectShown(read("shop.accepted"), ACCEPTED, "fails:");
  });

  it("is inconclusive if nobody calls it", async () => {
    const { text } = await createShop(findBlock(PASS, "./shop.mjs")).runWarm("run shop.yaml --no-report");
    expectShown(text, PASS, "Inconclusive");
  });
});

it("a cluster without a leader prints its promises, and stores them", async () => {
  const steps = [{ request: "PUT /kv/{key}", json: { value: "{n}" } }, { request: "GET /kv/{key}" }];
  const { runWarm, read } = createFolder({
    "store.mjs": readText("test/verdicts/promises/store.mjs"),
    "kv.yaml": JSON.stringify({
      nodes: [{ name: "db", count: 3, run: "./store.mjs", env: { ID: "{id}", PEERS: "{peers}" } }],
      workload: [{ kind: "http", target: "http://db:8000", clients: 3, rate: "3/s", until: "8s", steps }],
      incidents: { timings: 1, only: ["a member of db is isolated"] },
    }),
  });
  expectShown((await runWarm("run kv.yaml --update --no-report")).text, INCIDENTS, "Promises:");
  expectShown(read("kv.accepted"), "docs/reference/formats.md", "promises:");
});

it("a leader that is cut from its store fails its row", async () => {
  const rivals = resolve("test/suite/incidents/rivals.mjs");
  const { runWarm } = createFolder({
    "two.yaml": JSON.stringify({
      nodes: [
        { name: "db", program: "http-stub", config: { routes: { "POST /charges": {}, "GET /rates": {} } } },
        { name: "store", run: rivals, args: ["lease server"], cluster: "store" },
        { name: "app", run: rivals, args: ["keeps leading"], count: 2 },
      ],
      incidents: { only: ["app is cut from store"] },
      duration: "16s",
    }),
  });
  expectShown((await runWarm("run two.yaml --no-report")).text, INCIDENTS, "two replicas led");
});

it("a row is compared after more replicas, and not after another load or an upgrade", async () => {
  const { runWarm, edit, read, write } = createFolder({
    "failover.yaml": findBlock(ACCEPTED, "# failover.yaml"),
  });
  const compare = async (): Promise<string> => (await runWarm("run failover.yaml --no-report")).text;
  await runWarm("run failover.yaml --update --no-report");

  edit("failover.yaml", "count: 3", "count: 5");
  expectShown(await compare(), ACCEPTED, "The replicas of");
  edit("failover.yaml", "count: 5", "count: 3");

  edit("failover.yaml", "300ms", "2s");
  edit("failover.yaml", "10/s", "20/s");
  expectShown(await compare(), ACCEPTED, "the load changed");
  edit("failover.yaml", "20/s", "10/s");

  write("failover.accepted", read("failover.accepted").replace(/^revision: \d+/m, "revision: 2"));
  expectShown(await compare(), ACCEPTED, "another release");
});

it("the stalled worker is a line of a golden screen", () => {
  expectShown(readText("test/golden/screens/table.txt"), PASS, "never succeeded again");
});
