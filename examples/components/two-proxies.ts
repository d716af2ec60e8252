import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { ProxyNode } from "faultline/components/proxy";
import { startHttpProxy } from "faultline/live";

/** A node whose database counts orders, with its application. */
async function startNode(id: string, isPrimary: boolean) {
  const database = { orders: 0 };
  const node: ProxyNode = {
    id,
    isPrimary,
    epoch: 1,
    lagMs: 0,
    primary: () => "p1",
    position: () => ({ txid: BigInt(database.orders), epoch: 1 }),
    standing: ({ txid }) => (txid <= BigInt(database.orders) ? "reached" : "behind"),
  };
  const server = createServer((request, response) => {
    if (request.method === "POST") database.orders++;
    response.end(`orders at ${id}: ${database.orders}`);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { database, node, server, target: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

const primary = await startNode("p1", true);
const replica = await startNode("p2", false);
const p1 = await startHttpProxy({ node: primary.node, target: primary.target });
const p2 = await startHttpProxy({ node: replica.node, target: replica.target, primaryUrl: () => p1.url });

// The replica's proxy sends a write to the primary.
const write = await fetch(p2.url, { method: "POST" });
const cookie = write.headers.getSetCookie()[0] ?? "";
console.log(await write.text());
console.log(cookie);

// A read at the lagging replica, without the cookie and with it.
console.log(await (await fetch(p2.url)).text());
const reading = fetch(p2.url, { headers: { cookie: cookie.split(";")[0] ?? "" } });
replica.database.orders = 1; // the replication
console.log(await (await reading).text());

for (const proxy of [p1, p2]) await proxy.close();
for (const { server } of [primary, replica]) server.close();

// Output:
// orders at p1: 1
// __txid=0000000000000001.1; Path=/; HttpOnly; Max-Age=300
// orders at p2: 0
// orders at p2: 1
