/** A program on ports with its scenario, which `init` writes into a project without a service. docs/extend/ports.md explains it. */
export const TICKETS = `import { at, crash, defineProgram, defineScenario, every, rpc } from "faultline";

interface Shop {
  buy(): Promise<number>;
}

/** Sells each ticket once. It counts them in a file, because a restart clears its memory. */
const shop = defineProgram("shop", async (env) => {
  await env.disk.append("sold", new Uint8Array());
  await env.disk.syncDirectory("");
  let sold = (await env.disk.read("sold"))?.length ?? 0;
  rpc<Shop>(env).serve({
    buy: async () => {
      const ticket = ++sold;
      await env.disk.append("sold", new Uint8Array(1));
      await env.disk.sync("sold"); // Without this line a ticket is sold twice.
      return ticket;
    },
  });
});

/** Buys tickets, and throws if it gets the same one twice. */
const customer = defineProgram("customer", (env) => {
  const service = rpc<Shop>(env, { timeoutMs: 300 });
  const tickets = new Set<number>();
  every(env.timers, { name: "buy", periodMs: 50 }, async () => {
    const answer = await service.call("shop1", "buy");
    env.observer.state("served", answer.ok ? "yes" : "no");
    if (!answer.ok) return;
    if (tickets.has(answer.value)) throw new Error(\`Ticket \${String(answer.value)} was sold twice.\`);
    tickets.add(answer.value);
  });
});

export default defineScenario({
  name: "tickets",
  about: "The shop loses power, and still sells no ticket twice.",
  nodes: [
    { program: shop, prefix: "shop" },
    { program: customer, prefix: "customer" },
  ],
  faults: [at("2s", crash({ id: "outage", node: "shop1", for: "1s" }))],
  expect: [{ node: "customer1", state: { served: "yes" }, within: "500ms", after: "outage.stop" }],
  duration: "5s",
});
`;
