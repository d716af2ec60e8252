import { expect, it } from "vitest";
import { createFolder, SHOP } from "./folder.ts";

it("--quick samples the unchanged rows, and gives a worse row the result of the full table", () => {
  const { run, edit } = createFolder(SHOP);
  const readRows = (flags: string) =>
    JSON.parse(run(`run shop.yaml --no-report ${flags}`).stdout).suite.rows as object[];
  expect(run("run shop.yaml -u --quick")).toMatchObject({ code: 2, text: expect.stringContaining("all timings") });
  expect(run("run shop.yaml -u --no-report").code).toBe(0);
  const { code, text } = run("run shop.yaml --quick");
  expect(text).toMatch(/shop: 2 survived in a partial check[^]*This check was partial.*\n$/);
  expect(code).toBe(0);
  expect(run("diff shop.accepted reports/suite-shop").text).toContain("without --quick");

  edit("api.mjs", "28000", "1000");
  const [unreachable, killed] = readRows("--json --quick");
  expect(unreachable).toMatchObject({ name: "tax is unreachable", change: "worse" });
  expect([unreachable]).toEqual(readRows("--json -t unreachable"));
  expect(killed).toMatchObject({ isSample: true, ran: 2, exitCode: 0 });
});
