import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { faultlineWarm } from "../../e2e/in-process.ts";
import { testFolder, type CliOutcome } from "../../e2e/run-cli.ts";
import { longCount } from "../../long-count.ts";

const folder = testFolder();
beforeAll(() => cpSync(import.meta.dirname, folder.path, { recursive: true }));

const FEED = `
nodes:
  - { name: server, run: ./feed.cjs, env: { SERVER: "1" } }
  - { name: client, count: 2, run: ./subscriber.cjs, after: server, observe: { feed=on: ^tick } }
checks: [all, { eventually: { feed: "on", all-of: client, after: all.stop, within: 10s, fresh: true } }]
duration: 45s
`;

function command(scenario: string, verb: string, ...flags: string[]): Promise<CliOutcome> {
  writeFileSync(join(folder.path, "s.yaml"), scenario);
  return faultlineWarm(folder.path, [verb, "s.yaml", ...flags]);
}

describe("TCP's backoff", () => {
  const cut = (more = ""): string =>
    `${FEED}faults: [{ kind: partition, shape: isolate, node: client1, at: 2.2s, for: 16s${more} }]`;

  it("explains the stall after a written fault", async () => {
    const { code, stdout } = await command(cut(), "run");
    expect(stdout).toMatch(
      /from server to client1 still waits for TCP's next retransmission, which is due at \d\d\.\d+ s: the fault partition/,
    );
    expect(stdout).toContain("but only from before 18.200 s");
    expect(stdout).not.toContain("No fault is shown to be a cause");
    expect(code).toBe(1);
  });

  it("is awaited after a generated one", async () => {
    expect((await command(cut(", optional: true"), "run")).code).toBe(0);
  });

  it("is awaited in a finding only after the faults that it lists as generated", async () => {
    const finding = (keys: string): string =>
      `${cut(", id: cut")}\nfound: { seed: "1", fingerprint: f, version: 0.8.0${keys} }`;
    expect((await command(finding(""), "run", "--no-report")).code).toBe(1);
    expect((await command(finding(", generated: [cut]"), "run", "--no-report")).code).toBe(0);
  });
});

describe("the search of a server with clients", () => {
  it("sees no cluster, spares the only copy, and tries both faults of clients", async () => {
    // Without a time limit, a client would never notice a connection that has gone silent.
    const watchful = FEED.replace("after: server", "after: server, env: { SILENCE_MS: 3000 }");
    const { code, stdout } = await command(watchful, "explore", "--workers", "1", "--runs", "22");
    expect(stdout).toContain("server has long-lived clients: client1 and client2.");
    expect(stdout).toContain("No fault ends server");
    expect(stdout).not.toContain("form a cluster");
    expect(stdout).toMatch(/server -> client write +\S+ +4\/4 +3\/3/);
    expect(code).toBe(0);
  });

  it("kills the server with allow: [data-loss]", async () => {
    const scenario = `${FEED}explore: { allow: [data-loss], without: [delays, losses, pauses, partitions, clocks] }`;
    const { stdout } = await command(scenario, "explore", "--workers", "1", "--runs", "10", "--bail");
    expect(stdout).toContain("The number went back.");
  });
});

it("has the kill among the steps of two leaders whose store has no decoder", async () => {
  const { stdout } = await command(
    `
nodes:
  - { name: store, run: ./store.cjs }
  - { name: app, count: 5, run: ./claimant.cjs, after: store, observe: { role: '^role (\\w+)' } }
faults: [{ kind: kill, node: store, at: 1s, for: 100ms }]
checks: [{ at-most-one: { role: leader } }]
duration: 5s`,
    "run",
  );
  expect(stdout).toMatch(/\d +1\.000 s +The process of store is killed[^]*becomes leader while app\d still is/);
});

describe("examples/chat", () => {
  const explore = (name: string, runs: number): Promise<CliOutcome> =>
    faultlineWarm(folder.path, [
      "explore",
      resolve(`examples/chat/${name}.yaml`),
      "--workers",
      "1",
      "--runs",
      `${runs}`,
      "--bail",
    ]);
  const SENDS_AGAIN =
    /user\d sends say \{"id":"user\d-\w+-\d+".* again on a new connection, although server has received it/;

  it("finds the doubled message, and names it", async () => {
    expect((await explore("doubled", 40)).stdout).toMatch(SENDS_AGAIN);
  });

  it.each([
    [
      "evicted",
      "{ kind: half-open, node: user2, at: 1.2s }",
      /closes its old connection to user2, which has already connected again[^]*sends chat .*, but never to user2/,
    ],
    [
      "lost",
      "{ kind: reset, at: { after: user1 -> server say } }, { id: again, kind: reset, at: { after: user1 -> server say, nth: 2 } }",
      /user1 sends say \{"id":"user1-\w+-1".* to server, which is lost with its connection and not sent again/,
    ],
  ])("explains the bug %s by its messages", async (name, faults, expected) => {
    const scenario = readFileSync(`examples/chat/${name}.yaml`, "utf8").replaceAll(
      "./",
      `${resolve("examples/chat")}/`,
    );
    const { stdout } = await command(`${scenario}faults: [${faults}]`, "run");
    expect(stdout).toMatch(expected);
    expect(stdout).not.toContain("Context, not shown");
  });

  it("names a lost message also if the violation has no id", async () => {
    const scenario = readFileSync("examples/chat/lost.yaml", "utf8")
      .replaceAll("./", `${resolve("examples/chat")}/`)
      .replace(/observe: .*/, "observe: { message: '^shows (user1)' }")
      .replace(/checks:[^]*/, "checks: [{ nodes-converge: { state: message, within: 100ms } }]\nduration: 1s\n");
    const { stdout } = await command(
      `${scenario}faults: [{ kind: reset, at: { after: server -> user2 chat *user1* } }]`,
      "run",
    );
    expect(stdout).toMatch(/server sends chat .*user1-.* to user2, which is lost with its connection/);
  });

  // The guide's own test searches `evicted.yaml`.
  it("finds the lost message, and names it", async () => {
    const { stdout } = await explore("lost", 40);
    const finding = readFileSync(join(folder.path, /^ {2}scenario (\S+)/m.exec(stdout)![1]!), "utf8");
    expect(finding).toMatch(/\n {2}generated:\n {4}- \S+/);
    // The message is written to a socket that is already reset, or lost with its connection.
    expect(stdout).toMatch(
      /did not converge on message>(\S+)[^]*(No say with \1 ever leaves user\d|"id":"\1".* and not sent again)/,
    );
  });

  const runs = longCount({ release: 40, full: 200 });
  it(`passes ${runs} runs without the bugs`, { timeout: 900_000 }, async () => {
    const { code, stdout } = await explore("chat", runs);
    expect(stdout).toContain(`✓ ${runs} runs, no finding`);
    expect(code).toBe(0);
  });
});
