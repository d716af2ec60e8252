import { expect, it } from "vitest";
import { createFolder, SHOP } from "./folder.ts";

it("--quick samples the unchanged rows, and gives a worse row the result of the full table", async () => {
  const { runWarm, edit } = createFolder(SHOP);
  const readRows = async (flags: string) =>
    JSON.parse((await runWarm(`run shop.yaml --no-report ${flags}`)).stdout).suite.rows as object[];
  expect(await runWarm("run shop.yaml -u --quick")).toMatchObject({
    code: 2,
    text: expect.stringContaining("all timings"),
  });
  expect((await runWarm("run shop.yaml -u --no-report")).code).toBe(0);
  const { code, text } = await runWarm("run shop.yaml --quick");
  expect(text).toMatch(/shop: 2 survived in a partial check[^]*This check was partial.*\n$/);
  expect(code).toBe(0);
  expect((await runWarm("diff shop.accepted reports/suite-shop")).text).toContain("without --quick");

  edit("api.mjs", "28000", "1000");
  const [unreachable, killed] = await readRows("--json --quick");
  expect(unreachable).toMatchObject({ name: "tax is unreachable", change: "worse" });
  expect([unreachable]).toEqual(await readRows("--json -t unreachable"));
  expect(killed).toMatchObject({ isSample: true, ran: 2, exitCode: 0 });
});
