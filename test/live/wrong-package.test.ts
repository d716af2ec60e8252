import { readFileSync } from "node:fs";
import { describe, expect, it, vi } from "vitest";
import { loadPackages } from "../../src/integrations/bullmq/connect.ts";
import { honoGuard } from "../../src/live/hono-guard.ts";
import { IoRedisClient, type IoRedisLike } from "../../src/live/ioredis-client.ts";
import { installedVersion } from "../../src/live/wrong-package.ts";
import { nodeProblem, NODE_MAJOR_MIN } from "../../src/ports/node-version.ts";
import { GuardWorld } from "../components/guard/guard-world.ts";

describe("a package that the project brings in another version", () => {
  it("is named with what is installed, what is needed and the next step", () => {
    const needs = `IoRedisClient needs ioredis 5.0.0 or later: what it got has no call(), and ioredis ${installedVersion("ioredis") ?? ""} is installed. Run: npm install ioredis@latest`;
    // A client of another package.
    const client = { status: "ready" } as IoRedisLike;
    expect(() => new IoRedisClient(client)).toThrow(`PACKAGE_VERSION: ${needs}`);
  });

  it("is refused by the guard before anything passes it", async () => {
    // In Hono 2 `c.req` was the request itself.
    const context = { req: new Request("http://127.0.0.1/users") } as unknown as { req: { raw: Request } };
    const passed: string[] = [];
    const guarded = honoGuard(new GuardWorld().guard())(context, async () => void passed.push("next"));
    await expect(guarded).rejects.toThrow(/PACKAGE_VERSION: honoGuard needs hono 3\.0\.0 or later/);
    expect(passed).toEqual([]);
  });

  it("is refused by a fleet", async () => {
    const old = loadPackages(async (name) => (name === "bullmq" ? { Queue: Array } : { Redis: Array }));
    await expect(old).rejects.toThrow(
      /FLEET_PACKAGE: A fleet needs bullmq 5\.55\.0 .*\n {2}Expected npm install bullmq@latest/,
    );
  });
});

describe("the versions of Node", () => {
  it("are those of package.json, and this one is among them", () => {
    const { engines } = JSON.parse(readFileSync("package.json", "utf8")) as { engines: { node: string } };
    expect(engines.node).toBe(`>=${NODE_MAJOR_MIN}.0.0`);
    expect(nodeProblem()).toBeUndefined();
  });

  it("exclude an older one, which is named", () => {
    const versions = vi.spyOn(process, "versions", "get").mockReturnValue({ ...process.versions, node: "24.9.0" });
    const problem = nodeProblem();
    versions.mockRestore();
    expect(problem).toContain("needs Node.js 26 or later; this is 24.9.0");
  });
});
