import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { faultline, faultlineUntil, testFolder } from "./run-cli.ts";

const folder = testFolder();
folder.write(
  "shop.mjs",
  `import { createServer, request } from "node:http";

const headers = (id) => (process.env.KEY ? { "idempotency-key": id } : {});
const charge = (id) =>
  new Promise((resolve, reject) => {
    request("http://pay/charges", { method: "POST", headers: headers(id) }, (answer) => resolve(answer.resume()))
      .on("error", reject)
      .end(JSON.stringify({ id }));
  });
createServer(async ({ url }, response) => {
  await charge(url).catch(() => charge(url)).catch(() => response.writeHead(503));
  response.end();
}).listen(80);
`,
);
const scenario = (name: string, env: string): string =>
  folder.write(
    `${name}.yaml`,
    `name: ${name}
nodes:
  - { name: pay, program: http-stub, config: { routes: { POST /charges: { idempotencyKey: Idempotency-Key } } } }
  - { name: api, run: ./shop.mjs, env: ${env} }
workload: [{ kind: http, target: "http://api", rate: 5/s, until: 2s, steps: [{ request: "POST /orders/o{n}" }] }]
checks: [{ at-most-once: { call: pay POST /charges, by: json.id } }]
explore: { without: [collisions, timers, errors, delays, pauses, partitions, clocks, deployments, kills, power-loss] }
`,
  );

describe("faultline explore", () => {
  it("ends with a shrunk finding, its report and a line that replays it", () => {
    const args = [
      "explore",
      scenario("blind", "{}"),
      "--runs",
      "8",
      "--reporter",
      "default,junit",
      "--output-file.junit=junit.xml",
    ];
    const { code, stdout } = faultline(folder.path, args);
    expect(code, stdout).toBe(1);
    expect(stdout).toMatch(/Finding 1: .* took effect twice .*\n +in the incident "connections to pay are reset"/);
    expect(stdout).toContain("- { kind: reset, at: { after: api -> pay POST /charges }, links: [ [ api, pay ] ] }");
    expect(stdout).toMatch(/POST \/charges took effect twice for \/orders\/o1[^]*shop\.mjs:\d+/);
    const kept = /faultline replay (\S+)/.exec(stdout)?.[1] ?? "";
    const [, report = "", run = ""] =
      /report +((\S+)\/timeline\.html)/.exec(stdout.slice(stdout.indexOf("scenario reports"))) ?? [];
    // An upload has the folder of the run, and not the scenario.
    expect(readFileSync(join(folder.path, "junit.xml"), "utf8")).toContain(`replay ${run}</failure>`);
    expect(readFileSync(join(folder.path, report), "utf8")).toContain("Your code");
    const again = faultline(folder.path, ["replay", kept, "--no-report"]);
    expect([again.code, again.stdout]).toEqual([1, expect.stringContaining("it fails as recorded")]);
  });

  it.each([
    ["SIGINT", 130],
    ["SIGTERM", 143],
  ] as const)("prints and saves a finding at once, and keeps it at %s", async (signal, exit) => {
    const args = ["explore", scenario(`cut-${exit}`, "{}"), "--for", "10m", "--workers", "1"];
    const { code, stdout, stderr } = await faultlineUntil(folder.path, args, "Found at seed", signal);
    const kept = /faultline replay (\S+)/.exec(stderr)?.[1] ?? "";
    expect([code, stdout]).toEqual([exit, expect.stringContaining(`replay ${kept}`)]);
    const page = /report +(\S+timeline\.html)/.exec(stdout)?.[1] ?? "";
    expect(readFileSync(join(folder.path, page), "utf8")).toContain("Your code");
    const again = faultline(folder.path, ["replay", kept, "--no-report"]);
    expect([again.code, again.stdout]).toEqual([1, expect.stringContaining("it fails as recorded")]);
  });

  it("explains the smallest scenario so far when the time for shrinking is over", () => {
    const { code, stdout } = faultline(folder.path, [
      "explore",
      scenario("brief", "{}"),
      "--runs",
      "8",
      "--bail",
      "--shrink-for",
      "1ms",
    ]);
    expect([code, stdout]).toEqual([1, expect.stringMatching(/took effect twice[^]*shop\.mjs:\d+/)]);
    expect(stdout).not.toMatch(/shrunk .*in \d\d+ runs/);
  });

  it("says what a search without findings covered, and ends at its time", () => {
    const { code, stdout } = faultline(folder.path, [
      "explore",
      scenario("safe", "{ KEY: 1 }"),
      "--for",
      "4s",
      "--workers",
      "1",
    ]);
    expect(code, stdout).toBe(0);
    expect(stdout).toMatch(/faults tried +losses\n +c -> api POST \/orders\/\* +\d\/2\n/);
    expect(stdout).toMatch(/runs, no finding.*; the time ran out, and \d+ of \d+ possible faults .*\n$/);
    expect(stdout).not.toContain("did not run");
  });

  it("exits with 3 and advice for a scenario without sites, and with 2 for a wrong family", () => {
    folder.write("idle.mjs", "setInterval(() => {}, 1_000);");
    const idle = "name: idle\nnodes: [{ run: ./idle.mjs }]\nduration: 5s\n";
    const none = faultline(folder.path, ["explore", folder.write("idle.yaml", idle)]);
    expect([none.code, none.stderr]).toEqual([3, expect.stringMatching(/no injection point[^]*Expected a workload/)]);
    const typo = faultline(folder.path, ["explore", folder.write("idle.yaml", `${idle}explore: { without: [kill] }`)]);
    expect([typo.code, typo.stderr]).toEqual([2, expect.stringContaining('"kills"')]);
  });
});
