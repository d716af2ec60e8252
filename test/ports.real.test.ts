import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import { reservePort } from "./ports.mjs";

it("gives another process no port that is reserved, although nothing listens on it yet", async () => {
  // Both processes begin their search at the same port.
  const random = vi.spyOn(Math, "random").mockReturnValue(0.5);
  onTestFinished(() => random.mockRestore());
  const ours = await reservePort();
  const script = `Math.random = () => 0.5; console.log(await (await import("./test/ports.mjs")).reservePort());`;
  const theirs = Number(execFileSync(process.execPath, ["--input-type=module", "-e", script]));
  expect(theirs).toBeGreaterThan(ours);

  const server = createServer().listen(ours, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  expect(server.address()).toMatchObject({ port: ours });
});
