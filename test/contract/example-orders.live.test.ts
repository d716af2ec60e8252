import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { reserveAddresses } from "../ports.mjs";
import { ask, copyExample, OrderCluster, type OrderNode } from "./order-nodes.ts";

const ends: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

/** Three processes of an example, configured with each other's addresses. */
async function startThree(example: string): Promise<OrderCluster> {
  const folder = copyExample(example);
  ends.push(() => rmSync(folder, { recursive: true }));
  const names = ["n1", "n2", "n3"];
  const addresses = await reserveAddresses(9);
  const peers = names.map((name, i) => `${name}=${addresses[i] as string}`).join(", ");
  const nodes = names.map((name, i): OrderNode => {
    const proxy = addresses[3 + i] as string;
    const app = addresses[6 + i] as string;
    const mount = join(folder, name, "litefs");
    mkdirSync(mount, { recursive: true });
    const environment = {
      LITEFS_LEADER_ELECTION: "Raft",
      LITEFS_DETECT_SPLIT_BRAIN: "True",
      LITEFS_RAFT_PEERS: peers,
      LITEFS_NODE_ID: name,
      LITEFS_MOUNT_PATH: mount,
      LITEFS_DATA_PATH: join(folder, name, "data"),
      LITEFS_PROXY_ADDR: proxy,
      LITEFS_PROXY_TARGET: app,
    };
    return { name, proxy, app, mount, environment, command: ["node", "app.js"], directory: folder };
  });
  const cluster = new OrderCluster(nodes);
  ends.push(() => cluster.destroy());
  return cluster;
}

describe.each(["orders-express", "orders-fastify", "orders-hono"])("the example %s", (example) => {
  it("goes on at another node when the primary is killed, and sends the old one's clients there", async () => {
    const cluster = await startThree(example);
    const first = await cluster.primary();
    const others = cluster.nodes.filter((node) => node !== first);
    // A replica has it before the primary dies: the cookie makes the reader wait.
    const { cookie } = await cluster.order((others[0] as OrderNode).proxy, "tea");
    expect(await ask((others[1] as OrderNode).proxy, { cookie })).toMatchObject({ status: 200, items: ["tea"] });
    expect(await ask((others[0] as OrderNode).proxy, { cookie })).toMatchObject({ status: 200, items: ["tea"] });

    await cluster.kill(first);
    await cluster.order((others[0] as OrderNode).proxy, "milk");
    const second = await cluster.primary(others);

    // The old one comes back, and its guard knows whose the writes are now.
    cluster.start(first);
    const answer = await cluster.order(first.app, "sugar");
    expect(answer.primary).toBe(second.name);
    const all = { status: 200, items: ["tea", "milk", "sugar"] };
    for (const { proxy } of cluster.nodes) expect(await ask(proxy, { cookie: answer.cookie })).toMatchObject(all);
    expect(await cluster.stop()).toEqual([0, 0, 0]);
  });
});
