// The rows that break single calls, the counts that retries hide, and the error handlers that never ran.
import { expect, it } from "vitest";
import { createFolder } from "./folder.ts";

const API = `import { createServer } from "node:http";

async function post(path, order, key) {
  for (let attempt = 1; attempt < 3; attempt++) {
    try {
      const headers = { "content-type": "application/json", ...(key && { "idempotency-key": key }) };
      const options = { method: "POST", headers, body: JSON.stringify({ order }), signal: AbortSignal.timeout(500) };
      const response = await fetch("http://erp" + path, options);
      await response.text();
      if (response.ok) return true;
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
  return false;
}

createServer(async (request, response) => {
  const order = request.url.slice(1);
  let isDone = await post("/invoices", order, "invoice-" + order);
  isDone &&= await post("/vouchers", order, "voucher-" + order);
  response.writeHead(isDone ? 201 : 503).end();
})
  .on("error", (error) => {
    console.error(error);
  })
  .listen(80);
`;
const write = { status: 201, idempotencyKey: "Idempotency-Key" };
const createShop = (only: string[]) => ({
  "api.mjs": API,
  "shop.yaml": JSON.stringify({
    nodes: [
      { name: "erp", program: "http-stub", config: { routes: { "POST /invoices": write, "POST /vouchers": write } } },
      { name: "api", run: "./api.mjs" },
    ],
    workload: [
      {
        kind: "http",
        target: "http://api",
        rate: "1/s",
        until: "10s",
        steps: [{ request: "POST /{uuid}", expect: 201 }],
      },
    ],
    incidents: { only, timings: 1 },
  }),
});

it("breaks each call in each way, and names the line of one that lacks its idempotency key", () => {
  const folder = createFolder(createShop(["each call to erp fails once"]));
  expect(folder.run("run shop.yaml --update --no-report").text).toContain("2 call sites were broken.");
  folder.write("api.mjs", API.replace(', "voucher-" + order', ""));
  const { code, text } = folder.run("run shop.yaml --no-report");
  expect(text).toMatch(
    /This happens if one call loses its answer: api -> erp POST \/vouchers at api\.mjs:8, from api\.mjs:21/,
  );
  expect(code).toBe(1);
});

it("finds a storm of retries", () => {
  const folder = createFolder(createShop(["erp answers 503"]));
  folder.run("run shop.yaml --update --no-report");
  folder.write("api.mjs", API.replace("attempt < 3", "attempt < 9"));
  expect(folder.run("run shop.yaml --no-report").text).toMatch(/got worse\n +outage-calls \d+ → \d+/);
});

it("lists the error handlers that never ran, with one worker and with two", () => {
  const folder = createFolder(createShop(["erp refuses connections", "erp answers 503"]));
  const read = (flags: string) => {
    const { text } = folder.run(`run shop.yaml --coverage ${flags}`);
    return [/\d+ of \d+ error handlers ran.*\n(?: .*\n)*/.exec(text)?.[0], folder.read("reports/lcov.info")];
  };
  const [listed, lcov] = read("--workers 2");
  expect(listed).toBe("1 of 2 error handlers ran. These never did:\n  api.mjs:24\n");
  expect(lcov?.match(/^DA:\d+,0$/gm)).toEqual(["DA:24,0", "DA:25,0"]);
  expect(read("--workers 1")).toEqual([listed, lcov]);
  expect(read("-t 503")[0]).toBe("0 of 2 error handlers ran. These never did:\n  api.mjs:11\n  api.mjs:24\n");
});
