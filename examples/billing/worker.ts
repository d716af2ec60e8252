// Bills the customers that are due. Several workers run, and only the leader bills.
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { callLedger, fence } from "./components.ts";

async function billDueCustomers(): Promise<void> {
  if (fence.openEpoch === 0) return;
  const { customers } = await callLedger<{ customers: number[] }>("/due", {});
  for (const customer of customers) {
    const epoch = fence.pass();
    if (epoch === undefined) return;
    console.log(`mailing the invoice of customer ${customer}`);
    await callLedger("/invoices", { customer, epoch }).catch(() => {});
    await sleep(200);
  }
}

// A load balancer sends requests for invoices to the worker that answers 200.
createServer((_, response) => response.writeHead(fence.pass() === undefined ? 503 : 200).end()).listen(
  process.env["PORT"] ?? 80,
);

for (;;)
  await billDueCustomers()
    .catch(() => {})
    .then(() => sleep(200));
