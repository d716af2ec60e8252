import http2 from "node:http2";
import { expect, it } from "vitest";
import { NetWorld } from "../net/net-world.ts";

it("refuses HTTP/2 by name, which would stay silent on a node", async () => {
  const world = new NetWorld({
    n1: () => {
      http2.createServer().listen(80);
    },
  });
  await expect(world.run(10)).rejects.toMatchObject({ code: "ESCAPE", facts: { api: "node:http2.createServer" } });
});
