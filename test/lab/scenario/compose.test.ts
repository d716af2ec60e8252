import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { findCatalog } from "../../../src/lab/catalog/catalog.ts";
import { splitWords } from "../../../src/lab/scenario/compose/service-node.ts";
import { loadScenarioFile } from "../../../src/lab/scenario/load.ts";
import type { LoadedScenario } from "../../../src/lab/scenario/model.ts";

const top = mkdtempSync(join(tmpdir(), "faultline-compose-"));
afterAll(() => rmSync(top, { recursive: true }));

async function load(compose: string, files: Readonly<Record<string, string>> = {}) {
  const folder = mkdtempSync(join(top, "case-"));
  const scenario = `compose: ./compose.yaml\nduration: 1s\n${files["scenario.yaml"] ?? ""}`;
  for (const [name, text] of Object.entries({ ...files, "compose.yaml": compose, "scenario.yaml": scenario })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const [loaded] = (await loadScenarioFile({
    path: join(folder, "scenario.yaml"),
    findCatalog,
    packageModule: () => import("../../../src/index.ts"),
  })) as [LoadedScenario];
  return { ...loaded, place: (name: string): string => relative(".", join(folder, name)) };
}

describe("the key compose", () => {
  it("makes a node of a service, with everything that decides its run", async () => {
    const { input, place } = await load(
      `
services:
  db:
    image: postgres:\${VERSION}
    entrypoint: ""
    command: sh -c "echo $\${name} {index}"
    user: 999:999
    working_dir: /data
    hostname: primary
    container_name: project-db
    environment: [MODE=fast]
    restart: unless-stopped
    stop_signal: SIGQUIT
    ports: ["5432:5432"]
    networks: { back: { ipv4_address: 172.20.0.5, aliases: [writer, db] } }
    healthcheck: { test: pg_isready, interval: 1s500ms }
    volumes: ["data:/data", "\${PWD}/init:/init/", "./missing:/logs", "/etc/localtime:/etc/localtime:ro"]
    tmpfs: /scratch:size=1g
    secrets: [password]
    configs: [{ source: motd, target: /etc/motd }]
  debug: { image: busybox, profiles: [debug], pid: host }
secrets: { password: { file: ./password.txt } }
configs: { motd: { content: hello } }
`,
      { ".env": "VERSION=17", "init/a.sql": "", "password.txt": "secret" },
    );
    expect(input).not.toHaveProperty("compose");
    expect(input.nodes).toEqual([
      {
        name: "db",
        aliases: ["project-db", "primary", "writer"],
        image: "postgres:17",
        entrypoint: [],
        command: ["sh", "-c", "echo ${{name}} {{index}}"],
        user: "999:999",
        cwd: "/data",
        env: { MODE: "fast" },
        files: {
          "/init": place("init"),
          "/run/secrets/password": place("password.txt"),
          "/etc/motd": { text: "hello" },
        },
        address: "172.20.0.5",
        ready: { exec: ["/bin/sh", "-c", "pg_isready"], every: "1500ms" },
        restart: "always",
        config: { hostname: "primary", stopSignal: "SIGQUIT", volumes: ["/data", "/logs"], tmpfs: ["/scratch"] },
      },
    ]);
  });

  it("awaits a healthy or finished service, and only follows one that has started", async () => {
    const { input } = await load(`
services:
  db: { image: a }
  seed: { image: a, depends_on: { db: { condition: service_healthy } } }
  api: { image: a, depends_on: { seed: { condition: service_completed_successfully } } }
  proxy: { image: a, depends_on: [api, db] }
  edge: { image: a, links: ["proxy:front"] }`);
    expect(input.nodes.map(({ after, delay }) => ({ after, delay }))).toEqual([
      {},
      { after: ["db"] },
      { after: ["seed"] },
      { after: ["seed"], delay: "500ms" },
      { after: ["seed"], delay: "1000ms" },
    ]);
  });

  it("lets an entry of nodes add to a service, or take its place", async () => {
    const { input } = await load(
      "services:\n  api: { build: ., environment: { A: 1, B: 2 } }\n  cache: { image: redis, pid: host, hostname: kv }",
      {
        "scenario.yaml": "nodes:\n  - { name: api, image: api:test, env: [B=3] }\n  - { name: cache, program: redis }",
      },
    );
    expect(input.nodes).toMatchObject([
      { name: "api", image: "api:test", env: { A: "1", B: "3" } },
      { name: "cache", program: "redis", aliases: ["kv"] },
    ]);
    expect(input.nodes[1]).not.toHaveProperty("image");
  });

  it("puts the services of one server into a cluster, which the clients use, and its tools into others", async () => {
    const { scenario } = await load(
      `
services:
  a: { image: "redis:7" }
  b: { image: "redis:7", command: redis-server --replicaof a 6379 }
  c: { image: "redis:7", command: --replicaof a 6379 }
  setup: { image: "redis:7", command: redis-cli -h a ping }
  other: { image: "valkey:8" }`,
      { "scenario.yaml": "workload: [{ kind: set, client: ./client.js }]", "client.js": "" },
    );
    expect(scenario.workload[0]?.after).toEqual(["a", "b", "c"]);
    expect([...scenario.nodeList.clusters.values()]).toEqual([["a", "b", "c"], ["setup"], ["other"]]);
  });

  it.each([
    ["a: { image: a, network_mode: host }", 'The service "a" has network_mode: host, which Faultline cannot honour'],
    ["a: { image: a, volumes_from: [b] }", "has the key volumes_from"],
    ["a: { image: a, sysctls: [net.ipv4.tcp_retries2=3] }", "has net.ipv4.tcp_retries2 in sysctls"],
    ["a: { image: a, platform: linux/arm64 }", "has platform: linux/arm64"],
    ["a: { build: . }", "has no image, and Faultline builds none"],
    ["a: { image: a, volumes: ['v:/v'] }, b: { image: a, volumes: ['v:/v:ro'] }", 'shares the volume v with "b"'],
    ["a: { image: a, scale: 2, volumes: ['./data:/v'] }", "with its other replicas"],
    ["a: { image: a, volumes: ['/var/run/docker.sock:/s'] }", "belongs to the real machine"],
    ["a: { image: a, command: one && two }", "outside quotes"],
    ["a: { image: a, env_file: missing.env }", "has missing.env in env_file"],
    ["a: { image: a, secrets: [key] }", "has key in secrets, which has no content"],
    ["a: { image: a, extra_hosts: ['db:192.0.2.1'] }", "db=192.0.2.1 in extra_hosts"],
    ["a: { image: a, depends_on: [b] }, b: { image: a, depends_on: [a] }", "no cycle"],
    ["a: { image: a, depends_on: [b] }", 'depends on "b", which does not start'],
    ['a: { image: "a:${TAG:?}" }', "demands a value for TAG"],
    ["a: { image: --help }", 'In the node for the service "a"'],
    ["a: { image: a, scale: 2, networks: { n: { ipv4_address: 10.0.0.1 } } }", "address"],
    [
      "a: &a { image: a, networks: { n: { ipv4_address: 10.0.0.1 } } }, b: *a",
      "10.0.0.1 is already used by another node",
    ],
    ["", "starts no service"],
  ])("refuses { %s } at its place in the scenario", async (services, words) => {
    const error = String(await load(`services: { ${services} }`).catch((thrown: unknown) => thrown));
    expect(error).toContain(words);
    expect(error).toContain("scenario.yaml:1:10");
  });

  it("splits a command as Compose does", () => {
    expect(splitWords(`a  "b \\"c\\"\n d"'$e\\' f\\ g ""\n`)).toEqual(["a", 'b "c"\n d$e\\', "f g", ""]);
    expect(splitWords('a "b')).toBeUndefined();
  });
});
