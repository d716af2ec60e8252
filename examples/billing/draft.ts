// The first draft of worker.ts. It has a bug, which the tutorial finds.
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { callLedger, fence } from "./components.ts";

async function billDueCustomers(): Promise<void> {
  const epoch = fence.pass();
  if (epoch === undefined) return;
  const { customers } = await callLedger<{ customers: number[] }>("/due", {});
  for (const customer of customers) {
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
