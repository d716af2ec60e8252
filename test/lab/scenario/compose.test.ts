import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { splitWords } from "../../../src/text/shell-words.ts";
import { findCatalog } from "../../../src/catalog/catalog.ts";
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

// Its services are images, which run only on Linux. Their host paths have the POSIX form.
describe.skipIf(process.platform === "win32")("the key compose, with POSIX paths", () => {
  it.each([
    ["services:\n  cache:\n    image:\u00a0redis\n", /compose.yaml:3:11 .*Invalid space character/],
    ["", /The Compose file is empty/],
    ["services: { a: { image: a, profiles: [debug] } }", /a service without profiles/],
  ])("names the cause of the error in %j", (compose, cause) => expect(load(compose)).rejects.toThrow(cause));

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
        config: {
          hostname: "primary",
          stopSignal: "SIGQUIT",
          volumes: ["/data", "/logs"],
          tmpfs: ["/scratch"],
          readOnly: ["/run/secrets/password"],
          permissions: { "/etc/motd": { mode: "0444" } },
          keepModes: true,
        },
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
      "name: shop\nservices:\n  api: { build: ., environment: { A: 1, B: 2 } }\n  cache: { image: redis, pid: host, hostname: kv }",
      {
        "scenario.yaml": "nodes:\n  - { name: api, image: api:test, env: [B=3] }\n  - { name: cache, program: redis }",
      },
    );
    expect(input.nodes).toMatchObject([
      { name: "api", image: "api:test", env: { A: "1", B: "3" } },
      { name: "cache", program: "redis", aliases: ["shop-cache-1", "kv"] },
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
    ["a: { image: a, pre_stop: [{ command: ls }] }", "has the key pre_stop"],
    ["a: { image: a, enviroment: [] }", "has the key enviroment, which Compose does not know"],
    ["a: { image: a, volumes: [{ type: image, source: b, target: /b }] }", "has a mount of type image"],
    ["a: { image: a, tmpfs: '/t:mode=rw' }", 'has the mode "rw" for /t'],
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

  it.each([
    ["restart: on-failure:3", { restart: "on-failure", maxRestarts: 3 }],
    ["deploy: { restart_policy: { max_attempts: 2 } }", { restart: "always", maxRestarts: 2 }],
    ["stop_grace_period: 1m30s", { stopGrace: "90000ms" }],
    ["healthcheck: { timeout: 2s }", { ready: { timeout: "2000ms" } }],
    ["healthcheck: { test: ls, interval: 3s, start_period: 9s, start_interval: .5s }", { ready: { every: "500ms" } }],
    ["scale: 2", { aliases: ["myshop-a-{index}"] }],
    ["command: echo $COMPOSE_PROJECT_NAME", { command: ["echo", "myshop"] }],
    ["environment: { mode: 010 }", { env: { mode: "8" } }],
    [
      "configs: [{ source: c, mode: 0o640, gid: '7' }]",
      { config: { permissions: { "/c": { mode: "0440", gid: 7 } } } },
    ],
    ["configs: [{ source: c, mode: '0550' }]", { config: { permissions: { "/c": { mode: "0550" } } } }],
    ["configs: [{ source: c, mode: 288 }]", { config: { permissions: { "/c": { mode: "0440" } } } }],
  ])("honours { %s }", async (keys, node) => {
    const { input, warnings } = await load(
      `name: My.Shop\nconfigs: { c: { content: x } }\nservices: { a: { image: a, ${keys} } }`,
    );
    expect(input.nodes).toMatchObject([node]);
    expect(warnings).toEqual([]);
  });

  it("gives one name to the mounts that have the same files, unless none can change them", async () => {
    const { input } = await load(
      `
services:
  a: { image: a, volumes: ["v:/v", "./data:/data", "./conf:/conf:ro", "own:/own"] }
  b: { image: a, volumes: ["./data/b:/b", "./conf:/conf:ro", { type: volume, source: w, target: /w, volume: { subpath: x } }] }
  c: { image: a, scale: 2, volumes: ["./logs:/logs"] }
volumes: { v: { name: one }, w: { name: one }, own: }`,
      { "conf/a": "" },
    );
    expect(input.nodes.map(({ config }) => config?.["sharedVolumes"])).toEqual([
      { "/v": "one", "/data": "./data" },
      { "/w": "one/x", "/b": "./data/b" },
      { "/logs": "./logs" },
    ]);
  });

  it.each([
    [
      "deploy: { replica: 3 }",
      'no key services.a.deploy.replica, so it has no effect in compose.yaml. Did you mean "replicas"?',
    ],
    ["healthcheck: { tset: ls }", 'Did you mean "test"?'],
    ["volumes: [{ type: volume, target: /v, readonly: true }]", 'Did you mean "read_only"?'],
    ["deploy: { resources: { limits: { memory: 1g } } }", "no effect: deploy.resources.limits (a)"],
    ["cap_drop: [ALL]", "no effect: cap_drop (a)"],
    ["dns: 192.0.2.1", "no effect: dns (a)"],
    ["stop_grace_period: soon", 'has "soon" in stop_grace_period'],
    ["networks: [back]", 'The services "a" and "b" share no network'],
    ["volumes: ['old:/v']", "mounts the volume old, which is external"],
  ])("runs { %s } with a warning", async (keys, words) => {
    const { warnings } = await load(
      `volumes: { old: { external: true } }\nservices: { a: { image: a, ${keys} }, b: { image: a } }`,
    );
    expect(warnings).toEqual([expect.stringContaining(words)]);
  });

  it("refuses a misspelt limit of a resource, as any other unknown key", async () => {
    await expect(load("services: { a: { image: a, mem_limt: 1g } }")).rejects.toThrow(/mem_limt[^]*mem_limit/);
  });

  it("warns of an operation whose letters are swapped", async () => {
    const { warnings } = await load("services: { a: { image: a } }", {
      "scenario.yaml": "nodes: [{ name: a, operator: { jion: { exec: [ls] }, save: { exec: [ls] } } }]",
    });
    expect(warnings).toEqual([expect.stringMatching(/"jion" .* Did you mean "join"\?/)]);
  });

  it("reads mounts in the spelling of Windows", async () => {
    const compose = String.raw`services: { a: { image: a, volumes: ['.\conf:/conf', 'C:\data:/data', 'D:/logs:/logs:ro'] } }`;
    const { input, warnings, place } = await load(compose, { "conf/a": "" });
    expect(input.nodes).toMatchObject([
      { files: { "/conf": place("conf") }, config: { volumes: ["/data", "/logs"], readOnly: ["/logs"] } },
    ]);
    expect(warnings[0]).toContain(String.raw`mounts C:\data, which is a path of Windows`);
  });

  it("names a mounted folder that this user cannot read", async () => {
    const data = mkdtempSync(join(top, "data-"));
    const compose = (source: string): string => `services: { a: { image: a, volumes: ["${source}:/data"] } }`;
    await load(compose(data));
    chmodSync(top, 0o777);
    chmodSync(data, 0);
    // Root can read everything.
    const isRoot = process.geteuid?.() === 0;
    if (isRoot) process.seteuid?.(65_534);
    try {
      await expect(load(compose(data))).rejects.toThrow(/mounts \S*data-\w+, which cannot be read \(EACCES\)/);
      await expect(load(compose(`${data}/inner`))).rejects.toThrow("inner, which cannot be read");
    } finally {
      if (isRoot) process.seteuid?.(0);
      chmodSync(data, 0o700);
    }
  });

  it("splits a command as Compose does", () => {
    expect(splitWords(`a  "b \\"c\\"\n d"'$e\\' f\\ g ""\n`)).toEqual(["a", 'b "c"\n d$e\\', "f g", ""]);
    expect(splitWords('a "b')).toBeUndefined();
  });
});
