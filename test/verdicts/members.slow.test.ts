// Shards, inferred roles, changes of members and pushed data, on small Node.js clusters.
import { describe, expect, it } from "vitest";
import { runStack, type Ran } from "../packs/http/stack.ts";

const findVerdict = ({ result }: Ran, rule: string) => result.verdicts.find(({ checker }) => checker.startsWith(rule));
const listPrinted = ({ trace }: Ran, node: string): unknown[] =>
  [...trace].flatMap((record) =>
    record.kind === "point" && record.name === "stdout" && record.node === node ? record.fields["text"] : [],
  );

describe("a cluster with shards", () => {
  const files = {
    "n.cjs": `const index = Number(process.env.INDEX);
for (const shard of [1, 2, 3]) {
  const role = shard === index ? "primary" : shard % 3 + 1 === index ? "backup" : "none";
  console.log("shard " + shard + " is " + role);
  console.log("shard " + shard + " has " + (role === "none" || (role === "backup" && process.env.LAGS) ? 6 : 7));
}
setInterval(() => {}, 1000);`,
  };
  const run = (rest: string, env = "") =>
    runStack(
      `nodes:
  - name: n
    count: 3
    run: ./n.cjs
    env: { INDEX: "{index}", ${env} }
    observe: { "role>{shard}": '^shard (?<shard>\\d) is (\\w+)', "version>{shard}": '^shard (?<shard>\\d) has (\\d+)' }
duration: 5s
${rest}`,
      files,
    );

  it("lets a fault aim at a state, or at the leader of any shard", async () => {
    const { result } = await run(`faults:
  - { kind: pause, node: { "role>2": primary }, at: 1s, for: 1s }
  - { kind: pause, node: leader, at: 3s, for: 1s }`);
    expect(result.faults.map(({ groups }) => groups)).toEqual([[["n2"]], [[expect.stringMatching(/^n\d$/)]]]);
  });

  it("says which target of a fault matched nothing", async () => {
    const { result } = await run(`faults: [{ kind: pause, node: { "role>4": primary }, at: 1s, for: 1s }]`);
    expect(result.faults[0]?.obstacle).toBe("no running node had the state role>4=primary");
  });

  it("converges among the holders of each shard", async () => {
    const check = (among: string) => `checks: [{ nodes-converge: { state: version, within: 2s, ${among} } }]`;
    const among = check("among: { role: [primary, backup] }");
    expect(findVerdict(await run(check("")), "nodes-converge")?.verdict).toBe("violated");
    expect(findVerdict(await run(among), "nodes-converge")?.verdict).toBe("holds");
    expect(findVerdict(await run(among, "LAGS: 1"), "nodes-converge")?.violation?.message).toContain(
      "n1 has version>1=7, and n2 has version>1=6",
    );
  });
});

describe("a group of Node.js servers", () => {
  const files = {
    "n.cjs": `console.log("start " + process.argv.slice(2) + " " + process.env.MEMBERS);
require("node:http").createServer((request, response) => {
  console.log(request.method + " " + request.url);
  response.writeHead(request.url !== "/book" || process.env.ID === "n2" ? 200 : 503).end();
}).listen(8000);`,
  };
  const run = (keys: string, faults: string, path = "/work") =>
    runStack(
      `nodes: [{ name: n, count: 3, run: ./n.cjs, restart: always, env: { ID: "{id}", MEMBERS: "{members}" }, ${keys} }]
workload: [{ kind: http, target: "http://n:8000", clients: 3, rate: 9/s, until: 6s, steps: [{ request: POST ${path} }] }]
faults: [${faults}]`,
      files,
    );

  it("has followers once its leader is inferred", async () => {
    const { result } = await run("", "{ kind: pause, nodes: [followers], at: 4s, for: 1s }", "/book");
    expect(result.faults[0]?.groups).toEqual([["n1", "n3"]]);
  });

  it("gets a member that clients then ask, and loses one for good", async () => {
    const operator = `operator: { join: { request: "POST /members/{node}", args: [--join] }, leave: { request: "POST http://{node}:8000/leave" } }`;
    const ran = await run(operator, "{ kind: join, via: n1, at: 1s }, { kind: leave, node: n2, at: 3s }");
    expect(listPrinted(ran, "n1")).toContain("POST /members/n4");
    expect(listPrinted(ran, "n1")[0]).toBe("start  n1,n2,n3");
    expect(listPrinted(ran, "n4").slice(0, 2)).toEqual(["start --join n1,n2,n3,n4", "POST /work"]);
    expect(listPrinted(ran, "n2").at(-1)).toBe("POST /leave");
    expect(ran.result.exitCode).toBe(0);
  });

  it("can return with a new address, at which only a client that asks DNS again finds it", async () => {
    const client = `require("node:dns").lookup("n", (_, first) => setInterval(async () => {
  const ask = (host) => fetch("http://" + host + ":8000", { signal: AbortSignal.timeout(300) }).then(() => "ok", () => "fails");
  console.log("name " + await ask("n") + ", old address " + await ask(first));
}, 1000));`;
    const restart = async (more: string) => {
      const yaml = `nodes: [{ name: n, run: ./n.cjs }, { name: user, run: ./user.cjs, after: n }]
faults: [{ kind: restart, node: n, how: kill, down: 500ms, at: 1200ms, ${more} }]
duration: 5s`;
      return listPrinted(await runStack(yaml, { ...files, "user.cjs": client }), "user").at(-1);
    };
    expect(await restart("")).toBe("name ok, old address ok");
    expect(await restart("newAddress: true")).toBe("name ok, old address fails");
  });

  it("leaves the name c to its nodes", async () => {
    const yaml = `nodes: [{ name: c, count: 2, run: ./n.cjs }]
workload: [{ kind: http, target: "http://c:8000", until: 1s, steps: [{ request: GET / }] }]`;
    expect((await runStack(yaml, files)).result.nodes.map(({ id }) => id)).toEqual(["c1", "c2", "client1"]);
  });
});

describe("a step with until", () => {
  it("costs the whole time until its answer comes", async () => {
    const files = {
      "a.cjs": `require("node:http").createServer((_, response) =>
  fetch("http://b", { signal: AbortSignal.timeout(100) }).then(() => 200, () => 404).then((status) => response.writeHead(status).end())).listen(80);`,
    };
    const yaml = `nodes: [{ name: b, program: http-stub, config: { routes: { GET /: {} } } }, { name: a, run: ./a.cjs }]
workload: [{ kind: http, target: "http://a", rate: 2/s, until: 20s, steps: [{ request: GET /, until: 200 }] }]
faults: [{ kind: partition, shape: split, groups: [[a], [b]], at: 3s, for: 10s }]`;
    const wait = (await runStack(yaml, files)).result.metrics?.["wait"]?.value ?? 0;
    expect(wait / 1e6).toBeGreaterThan(9.5);
    expect(wait / 1e6).toBeLessThan(13);
  });
});

describe("the workload pubsub", () => {
  const files = {
    "broker.cjs": `const messages = [];
require("node:http").createServer((request, response) => {
  const [, verb, value] = request.url.split("/");
  if (verb === "publish") messages.push(Number(value));
  response.end(JSON.stringify(verb === "since" ? messages.slice(value) : messages.length));
}).listen(80);`,
    "client.mjs": `const ask = (path) => fetch("http://broker/" + path, { signal: AbortSignal.timeout(300) }).then((answer) => answer.json());
export const publish = (message) => ask("publish/" + message);
export async function subscribe(deliver) {
  let next = await ask("end");
  void (async () => {
    for (;;) {
      try {
        next ??= await ask("end");
        for (const message of await ask("since/" + next)) deliver(message), next++;
      } catch {
        if (process.env.BUG) next = undefined;
      }
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  })();
}`,
  };
  const run = (env: string) =>
    runStack(
      `nodes: [{ name: broker, run: ./broker.cjs }]
workload: [{ kind: pubsub, client: ./client.mjs, clients: 4, until: 8s, env: { ${env} } }]
faults: [{ kind: partition, shape: split, groups: [[broker], [c2]], at: 3s, for: 2s }]`,
      files,
    );

  it("passes subscribers that catch up, and measures their delay", async () => {
    const ran = await run("");
    expect(findVerdict(ran, "subscribers-receive")?.verdict).toBe("holds");
    expect((ran.result.metrics?.["delivery-delay"]?.value ?? 0) / 1e6).toBeCloseTo(2.3, 0);
  });

  it("fails if one subscriber misses what came while it was cut off", async () => {
    expect(findVerdict(await run("BUG: 1"), "subscribers-receive")?.violation?.message).toMatch(
      /^c2 never got message \d+, .* Only c4 got it/,
    );
  });
});
