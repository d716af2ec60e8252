import { existsSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it, vi } from "vitest";
import { settingsSchema } from "../../src/components/settings/settings-schema.ts";
import type { ClusterNode } from "../../src/live/database-node/cluster-node.ts";
import { startNode, type StartNodeOptions } from "../../src/live/database-node/start-node.ts";
import { silentObserver } from "../../src/ports/observer.ts";
import { reserveAddresses } from "../ports.mjs";

/** In memory where that can be: some settings show after a thousand synced transactions. */
const room = existsSync("/dev/shm") ? "/dev/shm" : tmpdir();
const folder = mkdtempSync(join(room, "faultline-settings-"));
afterAll(() => rmSync(folder, { recursive: true }));

type Settings = Readonly<Record<string, unknown>>;

interface Started {
  readonly node: ClusterNode;
  readonly mount: string;
  readonly data: string;
  /** By what the guard's checks were made. */
  readonly checks: readonly string[];
}

/** Starts a node with folders of its own, looks at it, and ends it. */
async function see<T>(settings: Settings, look: (started: Started) => T | Promise<T>): Promise<T> {
  const root = mkdtempSync(join(folder, "node-"));
  const mount = join(root, "mount");
  const data = join(root, "data");
  const checks: string[] = [];
  const options: StartNodeOptions = {
    log: () => undefined,
    waitMsMax: 3_000,
    observer: () => ({
      ...silentObserver,
      point: (name, fields) => {
        if (name === "guard.check") checks.push(String(fields?.["by"]));
      },
    }),
  };
  const node = await startNode({ MOUNT_PATH: mount, DATA_PATH: data, ...settings }, options);
  try {
    return await look({ node, mount, data, checks });
  } finally {
    await node.close();
  }
}

const ALONE = { PRIMARY_HOSTNAME: "localhost" };

/** Addresses of one test alone, and settings with them. */
interface Places {
  readonly self: string;
  readonly other: string;
  /** Where proxies listen. */
  readonly fronts: readonly [string, string];
  /** A cluster of two, whose other node is away. */
  readonly pair: Settings;
  /** A group of one elects itself. */
  readonly raft: Settings;
}

async function places(): Promise<Places> {
  const [self, other, ...fronts] = (await reserveAddresses(4)) as [string, string, string, string];
  const pair = { RAFT_SELF_ADDR: `n1=${self}`, RAFT_PEERS: `n2=${other}`, ASSUME_FIRST_START: true };
  return { self, other, fronts, pair, raft: { ...pair, LEADER_ELECTION: "raft", RAFT_PEERS: `n1=${self}` } };
}

const create = { sql: "CREATE TABLE t (x)" };
const isPrimary = ({ node }: Started): boolean => node.isPrimary;
const becomesPrimary = ({ node }: Started): Promise<boolean> => vi.waitUntil(() => node.isPrimary, { timeout: 60_000 });
const files = ({ mount }: Started): string[] => readdirSync(mount);

/** What a server behind the proxy answers, asked at an address. */
async function answered(address: string): Promise<string> {
  return fetch(`http://${address}/`).then(
    (response) => response.text(),
    () => "nobody",
  );
}

async function withServer<T>(text: string, use: (address: string) => Promise<T>): Promise<T> {
  const server = createServer((_, response) => response.end(text));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  try {
    return await use(`127.0.0.1:${String((server.address() as { port: number }).port)}`);
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

function isListening(address: string): Promise<boolean> {
  const [host, port] = address.split(":") as [string, string];
  return new Promise((resolve) => {
    const socket = connect(Number(port), host);
    socket.once("connect", () => resolve(true)).once("error", () => resolve(false));
    socket.once("close", () => undefined).once("connect", () => socket.destroy());
  });
}

/** For each setting: what is seen with one value, and with another. */
const EFFECTS: Readonly<
  Record<string, (places: Places) => Promise<readonly (readonly [seen: unknown, expected: unknown])[]>>
> = {
  MOUNT_PATH: async () => {
    const elsewhere = join(folder, "elsewhere");
    return [
      [await see(ALONE, files), expect.arrayContaining(["db.sqlite3"])],
      [await see({ ...ALONE, MOUNT_PATH: elsewhere }, () => existsSync(join(elsewhere, "db.sqlite3"))), true],
    ];
  },
  DATA_PATH: async () => {
    const elsewhere = join(folder, "data");
    const has = (path: string): boolean => existsSync(join(path, "incarnation"));
    return [
      [await see(ALONE, ({ data }) => has(data)), true],
      [await see({ ...ALONE, DATA_PATH: elsewhere }, ({ data }) => [has(data), has(elsewhere)]), [false, true]],
    ];
  },
  DATABASE_NAME: async () => [
    [await see({ ...ALONE, DATABASE_NAME: "shop.db" }, files), expect.arrayContaining(["shop.db"])],
  ],
  LEADER_ELECTION: async ({ pair }) => [
    [await see({ ...pair, PRIMARY_HOSTNAME: "n1" }, becomesPrimary), true],
    [await see({ ...pair, LEADER_ELECTION: "Raft" }, isPrimary), false],
  ],
  PRIMARY_HOSTNAME: async ({ pair }) => [
    [await see({ ...pair, PRIMARY_HOSTNAME: "n1" }, becomesPrimary), true],
    [await see({ ...pair, PRIMARY_HOSTNAME: "n2" }, isPrimary), false],
  ],
  NODE_ID: async ({ raft, self, other }) => [
    [await see({ ...raft, NODE_ID: "n1" }, ({ node }) => node.id), "n1"],
    [
      await see({ RAFT_PEERS: `n1=${self},n2=${other}`, NODE_ID: "n2", PRIMARY_HOSTNAME: "n2" }, ({ node }) => node.id),
      "n2",
    ],
  ],
  RAFT_SELF_ADDR: async ({ raft, self, other }) => [
    [await see(raft, () => isListening(self)), true],
    [await see({ ...raft, RAFT_SELF_ADDR: other, RAFT_PEERS: other }, () => isListening(other)), true],
  ],
  RAFT_PEERS: async ({ raft, other }) => [
    [await see(raft, becomesPrimary), true],
    [await see({ ...raft, RAFT_PEERS: other }, isPrimary), false],
  ],
  PROXY_ADDR: async ({ fronts: [front, front2] }) =>
    withServer("application", async (target) => {
      const at = (address: string): Promise<string[]> =>
        see({ ...ALONE, PROXY: { TARGET: target }, PROXY_ADDR: address }, () =>
          Promise.all([answered(front), answered(front2)]),
        );
      return [
        [await at(front), ["application", "nobody"]],
        [await at(front2), ["nobody", "application"]],
      ];
    }),
  PROXY: async ({ fronts: [front] }) =>
    withServer("one", (one) =>
      withServer("two", async (two) => {
        const to = (TARGET: string): Promise<string> =>
          see({ ...ALONE, PROXY: { TARGET, ADDR: front } }, () => answered(front));
        return [
          [await see({ ...ALONE, PROXY_ADDR: front }, () => answered(front)), "nobody"],
          [await to(one), "one"],
          [await to(two), "two"],
          [await refusalOf({ ...ALONE, PROXY: { DB: "other.db" } }), expect.stringContaining("PROXY.DB")],
        ];
      }),
    ),
  ENABLED: async ({ self, other }) => [
    [
      await see({ ENABLED: "False", LEADER_ELECTION: "raft", RAFT_PEERS: other, RAFT_SELF_ADDR: self }, isPrimary),
      true,
    ],
  ],
  RETENTION: async () => {
    const kept = (RETENTION: string): Promise<number> =>
      see({ ...ALONE, RETENTION }, async ({ node, data }) => {
        await node.write([create]);
        // A database looks at what it keeps once in a thousand transactions.
        for (let i = 0; i < 1_001; i++) await node.write("INSERT INTO t VALUES (?)", [i]);
        const folder = join(data, "files", "replication");
        return readdirSync(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
      });
    const long = await kept("1h");
    const short = await kept("1ms");
    return [[short < long / 2, true]];
  },
  PEER_SECRET: async ({ raft, self }) => {
    const everywhere = self.replace("127.0.0.1", "n1=0.0.0.0");
    const exposed = { ...raft, RAFT_SELF_ADDR: everywhere, RAFT_PEERS: everywhere };
    return [
      [await refusalOf(exposed), expect.stringContaining("without a secret")],
      [await refusalOf({ ...exposed, PEER_SECRET: "too-short" }), expect.not.stringContaining("too-short")],
      [await see({ ...exposed, PEER_SECRET: "made-up-secret-0123456789" }, becomesPrimary), true],
    ];
  },
  ALLOW_UNAUTHENTICATED_PEERS: async ({ raft, self }) => {
    const everywhere = self.replace("127.0.0.1", "n1=0.0.0.0");
    const exposed = { ...raft, RAFT_SELF_ADDR: everywhere, RAFT_PEERS: everywhere };
    return [[await see({ ...exposed, ALLOW_UNAUTHENTICATED_PEERS: "True" }, becomesPrimary), true]];
  },
  ASSUME_FIRST_START: async ({ pair }) => {
    // `startNode` has waited for 3 s, and a silent peer counts as absent after as long.
    const leadsSoon = ({ node }: Started): Promise<boolean> =>
      vi.waitUntil(() => node.isPrimary, { timeout: 2_000 }).catch(() => false);
    return [
      [await see({ ...pair, PRIMARY_HOSTNAME: "n1", ASSUME_FIRST_START: "True" }, becomesPrimary), true],
      [await see({ ...pair, PRIMARY_HOSTNAME: "n1", ASSUME_FIRST_START: false }, leadsSoon), false],
    ];
  },
  DETECT_SPLIT_BRAIN: async ({ raft }) => {
    const state = ({ node }: Started): string => node.guard.state;
    return [
      [await see(raft, state), "healthy"],
      [await see({ ...raft, DETECT_SPLIT_BRAIN: false }, state), "off"],
      [await see(ALONE, state), "off"],
      [await see({ ...ALONE, DETECT_SPLIT_BRAIN: "True" }, state), "healthy"],
    ];
  },
  SPLIT_BRAIN_CHECK_INTERVAL: async () => {
    const counted = (SPLIT_BRAIN_CHECK_INTERVAL: string): Promise<number> =>
      see({ ...ALONE, DETECT_SPLIT_BRAIN: true, SPLIT_BRAIN_CHECK_INTERVAL }, async ({ node, checks }) => {
        for (let i = 0; i < 20; i++) await node.guard.request("read");
        return checks.filter((by) => by === "count").length;
      });
    return [
      [await counted("10"), 2],
      [await counted("5"), 4],
    ];
  },
  MARKER_SEMANTICS: async () => {
    const marked = async ({ mount }: Started): Promise<string[]> => {
      const names = (): string[] => readdirSync(mount).filter((name) => /^\.(primary|lag)$/.test(name));
      return vi.waitUntil(() => names().length > 0 && names(), { timeout: 60_000 });
    };
    return [
      [await see(ALONE, marked), [".primary"]],
      [await see({ ...ALONE, MARKER_SEMANTICS: "LiteFS" }, marked), [".lag"]],
    ];
  },
  DURABILITY: async ({ raft }) => {
    // Transactions that a quorum has are in its log.
    const isChain = ({ data }: Started): boolean => existsSync(join(data, "files", "replication"));
    return [
      [await see(raft, isChain), false],
      [await see({ ...raft, DURABILITY: "async" }, isChain), true],
      [await see({ ...raft, DURABILITY: "quorum" }, isChain), false],
    ];
  },
  raft_adapter: async () => [
    [await refusalOf({ ...ALONE, raft_adapter: {} }), expect.stringContaining("RAFT_ADAPTER")],
  ],
  RAFT_ADAPTER: async () => [
    [await refusalOf({ ...ALONE, RAFT_ADAPTER: {} }), expect.stringContaining("RAFT_ADAPTER")],
  ],
};

/** Why a node does not start. */
async function refusalOf(settings: Settings): Promise<string> {
  return see(settings, () => "it started").catch((error: unknown) => (error as Error).message);
}

describe.concurrent("startNode", () => {
  it.each(Object.keys(settingsSchema.shape))("does what %s says, or refuses it", async (key) => {
    const seen = await EFFECTS[key]?.(await places());
    expect(seen?.map(([one]) => one)).toEqual(seen?.map(([, expected]) => expected) ?? "a test");
  });

  const pair = { RAFT_SELF_ADDR: "n1=127.0.0.1:1", RAFT_PEERS: "n2=127.0.0.1:2" };
  const raft = { ...pair, LEADER_ELECTION: "raft" };
  it.each([
    [{ LEADER_ELECTION: "raft", PRIMARY_HOSTNAME: "n1", ...pair }, "PRIMARY_HOSTNAME"],
    [{ ...raft, DURABILITY: "quorum", RETENTION: "1h" }, "RETENTION"],
    [{ ...ALONE, DURABILITY: "quorum" }, "DURABILITY"],
    [{ ...ALONE, SPLIT_BRAIN_CHECK_INTERVAL: 10 }, "SPLIT_BRAIN_CHECK_INTERVAL"],
    [{ ...pair, PRIMARY_HOSTNAME: "n3" }, "PRIMARY_HOSTNAME"],
    [{ PRIMARY_HOSTNAME: "node-0", NODE_ID: "node-1" }, "RAFT_PEERS"],
    [{ ...raft, NODE_ID: "n2" }, "NODE_ID"],
    [{ LEADER_ELECTION: "raft", RAFT_PEERS: "n1:1, n2:1" }, "RAFT_SELF_ADDR"],
  ])("refuses what would have no effect: %#", async (settings, key) => {
    expect(await refusalOf(settings)).toContain(`LiteFS settings are wrong: ${key}: `);
  });
});
