import * as dns from "node:dns";
import { connect, createServer } from "node:net";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { NetWorld, type Note } from "./net-world.ts";

/** Runs one program on n1, beside redis1. @returns what it noted. */
async function noted(program: (note: Note) => unknown): Promise<readonly string[]> {
  const world = new NetWorld({ n1: (note) => void program(note), redis1: () => undefined });
  await world.run(1_000);
  return world.log;
}

const said = (values: readonly unknown[]): string => JSON.stringify(values);
const REDIS = "10.148.0.1";

describe("dns on a node", () => {
  it("looks up machines and localhost, in every form of the call", async () => {
    const log = await noted(async (note) => {
      const { lookup } = dns.promises;
      dns.lookup("redis1", (...values) => {
        note(said(values));
      });
      dns.lookup("redis1", 4, (...values) => {
        note(said(values));
      });
      dns.lookup("localhost", { all: true }, (...values) => {
        note(said(values));
      });
      dns.lookup("192.0.2.1", (...values) => {
        note(said(values));
      });
      note(
        said([await lookup("redis1"), await lookup("redis1", { all: true }), await promisify(dns.lookup)("redis1")]),
      );
      note(said([await lookup("redis1", { family: 6, hints: dns.V4MAPPED })]));
    });
    const found = { address: REDIS, family: 4 };
    expect(log).toEqual(
      [
        said([null, REDIS, 4]),
        said([null, REDIS, 4]),
        said([null, [{ address: "127.0.0.1", family: 4 }]]),
        said([null, "192.0.2.1", 4]),
        said([found, [found], found]),
        said([{ address: `::ffff:${REDIS}`, family: 6 }]),
      ].map((line) => `0 n1 ${line}`),
    );
  });

  it("finds nothing else, with the runtime's own error", async () => {
    const log = await noted(async (note) => {
      const failed = async (work: Promise<unknown>): Promise<void> => {
        const error = (await work.catch((error: unknown) => error)) as Error;
        note(`${error.message} ${said([error])}`);
      };
      await failed(dns.promises.lookup("example.com"));
      await failed(dns.promises.lookup("redis1", 6));
      await failed(dns.promises.resolve4("example.com"));
      await failed(new dns.promises.Resolver().resolveMx("redis1"));
      await failed(dns.promises.reverse("10.9.9.9"));
    });
    const error = (syscall: string, code: string, hostname: string, errno?: number): string =>
      `0 n1 ${syscall} ${code} ${hostname} ${said([{ errno, code, syscall, hostname }])}`;
    expect(log).toEqual([
      error("getaddrinfo", "ENOTFOUND", "example.com", -3008),
      error("getaddrinfo", "ENOTFOUND", "redis1", -3008),
      error("queryA", "ENOTFOUND", "example.com"),
      error("queryMx", "ENODATA", "redis1"),
      error("getHostByAddr", "ENOTFOUND", "10.9.9.9"),
    ]);
  });

  it("resolves names to addresses and back", async () => {
    const log = await noted(async (note) => {
      const resolver = new dns.promises.Resolver();
      resolver.setServers(["192.0.2.53"]);
      note(
        said([
          await resolver.resolve("redis1"),
          await dns.promises.resolve("redis1", "A"),
          await resolver.reverse(REDIS),
        ]),
      );
      note(said([await dns.promises.lookupService(REDIS, 80)]));
      dns.resolve("redis1", (...values) => {
        note(said(values));
      });
      dns.resolve4("redis1", { ttl: true }, (...values) => {
        note(said(values));
      });
      dns.reverse(REDIS, (...values) => {
        note(said(values));
      });
    });
    expect(log).toEqual(
      [
        said([[REDIS], [REDIS], ["redis1"]]),
        said([{ hostname: "redis1", service: "http" }]),
        said([null, [REDIS]]),
        said([null, [{ address: REDIS, ttl: 0 }]]),
        said([null, ["redis1"]]),
      ].map((line) => `0 n1 ${line}`),
    );
  });

  it("follows a fault that lets a name lead elsewhere, while open connections stay", async () => {
    const serve = (name: string) => () => void createServer((socket) => socket.write(name)).listen(80);
    const connectTo = (note: Note, host: string) => (): void => {
      const socket = connect(80, host);
      socket.on("error", (error) => {
        note(error.message);
      });
      socket.on("data", (data) => {
        note(`${host} is ${String(data)}`);
      });
      setTimeout(() => socket.write("still there?"), 3_000);
      socket.on("close", () => {
        note("closed");
      });
    };
    const world = new NetWorld(
      {
        n1: serve("n1"),
        n2: serve("n2"),
        n3: (note) => {
          for (const ms of [1_000, 3_000, 6_000]) setTimeout(connectTo(note, "n1"), ms);
        },
      },
      {
        faults: [
          { kind: "dns-stale", node: "n3", name: "n1", to: "n2", at: "2s", for: "3s" },
          { kind: "dns-stale", node: "n3", name: "n1", at: "5500ms", for: "1s" },
        ],
      },
    );
    await world.run(20_000);
    expect(world.log).toEqual([
      "1004 n3 n1 is n1",
      "3004 n3 n1 is n2",
      "6000 n3 getaddrinfo ENOTFOUND n1",
      "6000 n3 closed",
    ]);
  });

  it("leaves the settings of the process around alone", async () => {
    const servers = dns.getServers();
    const order = dns.getDefaultResultOrder();
    const log = await noted((note) => {
      dns.setServers(["192.0.2.53"]);
      dns.setDefaultResultOrder("ipv4first");
      note(said([dns.getServers(), dns.getDefaultResultOrder()]));
    });
    expect(log).toEqual([`0 n1 ${said([["192.0.2.53"], "ipv4first"])}`]);
    expect([dns.getServers(), dns.getDefaultResultOrder()]).toEqual([servers, order]);
  });

  it("refuses wrong arguments as the runtime does", async () => {
    const log = await noted((note) => {
      const calls = [
        () => {
          dns.lookup("redis1", undefined as never);
        },
        () => {
          dns.lookup("redis1", { family: 5 } as never, () => undefined);
        },
        () => {
          dns.lookup(7 as never, () => undefined);
        },
        () => {
          dns.resolve("redis1", "XYZ" as never, () => undefined);
        },
      ];
      for (const call of calls)
        try {
          call();
        } catch (error) {
          note(String((error as { code?: string }).code));
        }
    });
    const type = "ERR_INVALID_ARG_TYPE";
    const value = "ERR_INVALID_ARG_VALUE";
    expect(log).toEqual([type, value, type, value].map((code) => `0 n1 ${code}`));
  });
});
