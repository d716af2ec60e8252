import { expect, it } from "vitest";
import { createFolder } from "../../suite/folder.ts";

const SHOP = `import { createServer } from "node:http";
const customers = [];
const charge = (email) => fetch("http://pay/charges", { method: "POST", body: JSON.stringify({ email }) });
setInterval(() => customers.forEach(charge), 3_600_000);
createServer(async (request, answer) => {
  const email = request.url.slice(1) + "@example.com";
  customers.push(email);
  answer.end(JSON.stringify({ email }));
  if (!(await charge(email)).ok && process.env.RETRY) setTimeout(() => charge(email), 600_000);
}).listen(80);`;

it.for([
  ["lost, although an hourly job charges every customer again", "{}", 4],
  ["late if its own retry comes after ten minutes", "{ RETRY: 1 }", 0],
] as const)("counts a charge as %s", ([, env, lost]) => {
  const folder = createFolder({
    "shop.mjs": SHOP,
    "shop.yaml": `nodes:
  - { name: pay, program: http-stub, config: { routes: { POST /charges: { status: 201 } } } }
  - { name: shop, run: ./shop.mjs, env: ${env} }
workload: [{ kind: http, target: "http://shop", clients: 1, rate: 2/s, until: 10s, steps: [{ request: "POST /{uuid}" }] }]
faults: [{ kind: stub-errors, at: 5s, for: 2s }]`,
  });
  const { metrics } = JSON.parse(folder.run("run shop.yaml --no-report --reporter json").stdout);
  expect(metrics.lost.value).toBe(lost);
});
