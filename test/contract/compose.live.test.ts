import { chmodSync, chownSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import { reserveAddresses } from "../ports.mjs";
import { ask, copyExample, OrderCluster, type OrderNode } from "./order-nodes.ts";

interface Service {
  readonly image: string;
  readonly user: string;
  readonly hostname: string;
  readonly working_dir: string;
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly ports: readonly string[];
  readonly volumes: readonly string[];
}

const EXAMPLE = "orders-express";
const file = readFileSync(`examples/${EXAMPLE}/compose.yaml`, "utf8");
const { services, volumes } = parse(file, { merge: true }) as {
  services: Readonly<Record<string, Service>>;
  volumes: Readonly<Record<string, unknown>>;
};
/** The user `node` of the Node images, where this process may choose. */
const USER = process.getuid?.() === 0 ? 1_000 : undefined;

let folder = "";
let cluster: OrderCluster | undefined;
beforeAll(() => {
  folder = copyExample(EXAMPLE);
  chmodSync(folder, 0o755);
});
afterAll(async () => {
  await cluster?.destroy();
  rmSync(folder, { recursive: true });
});

/** A new volume at the home of the image's user takes its owner from there. */
function newVolume(name: string): string {
  const volume = join(folder, `volume-${name}`);
  mkdirSync(volume);
  if (USER !== undefined) chownSync(volume, USER, USER);
  return volume;
}

/** Folders of this machine in the place of a container's. */
function mountsOf({ volumes: mounted }: Service): (path: string) => string {
  const places = mounted.map((volume): [at: string, here: string] => {
    const [source = "", at = ""] = volume.split(":");
    if (source === ".") return [at, folder];
    expect(volumes).toHaveProperty([source]);
    return [at, newVolume(source)];
  });
  return (path) => places.reduce((text, [at, here]) => text.replace(new RegExp(`^${at}(?=/|$)`), here), path);
}

/**
 * A container's process. Its network is this machine's: each of its ports is a free one here, and its hostname is set
 * explicitly.
 */
async function processesOf(): Promise<OrderNode[]> {
  const names = Object.keys(services);
  const addresses = await reserveAddresses(3 * names.length);
  const [raft, proxies, apps] = [0, 1, 2].map((kind) => addresses.slice(kind * names.length)) as [
    string[],
    string[],
    string[],
  ];
  return Object.values(services).map((service, i) => {
    const here = mountsOf(service);
    const environment = Object.entries(service.environment).map(([name, value]): [string, string] => {
      const told = value.replaceAll(
        /\b([\w-]+):4321\b/g,
        (_, host: string) => `${host}=${raft[names.indexOf(host)] ?? ""}`,
      );
      if (name === "LITEFS_PEER_SECRET") return [name, "made-up-secret-0123456789"];
      return [name, here(told).replace("localhost:3000", apps[i] as string)];
    });
    const proxy = proxies[i] as string;
    const app = apps[i] as string;
    return {
      name: service.hostname,
      proxy,
      app,
      command: service.command.split(" "),
      directory: here(service.working_dir),
      mount: here(service.environment["LITEFS_MOUNT_PATH"] ?? ""),
      environment: { ...Object.fromEntries(environment), LITEFS_NODE_ID: service.hostname, LITEFS_PROXY_ADDR: proxy },
      ...(USER === undefined ? {} : { user: USER }),
    };
  });
}

it("the Compose file starts three nodes as user 1000 on new volumes, and one may die", async () => {
  expect(Object.entries(services).map(([name, { hostname }]) => name === hostname)).toEqual([true, true, true]);
  for (const { image, user, ports } of Object.values(services))
    expect([image, user, ports[0]?.split(":")[1]]).toEqual(["node:26-slim", "node", "8080"]);
  cluster = new OrderCluster(await processesOf());
  const { nodes } = cluster;
  const primary = await cluster.primary();
  const rest = nodes.filter((node) => node !== primary);
  await cluster.order((rest[0] as OrderNode).proxy, "tea");
  await cluster.kill(primary);
  const { cookie } = await cluster.order((rest[1] as OrderNode).proxy, "milk");
  for (const { proxy } of rest) expect((await ask(proxy, { cookie }))?.items.at(-1)).toBe("milk");
  await cluster.stop();
});
