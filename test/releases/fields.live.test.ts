import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { faultline, testFolder } from "../e2e/run-cli.ts";
import { requireLiveSupport } from "../hosts/live/support.ts";
import { listLostFields } from "./lost-fields.ts";

const folder = testFolder();
const release = join(import.meta.dirname, "0.7.0");
const readResult = (run: string): unknown => JSON.parse(readFileSync(join(run, "result.json"), "utf8"));

it("the result of a live run still has every field that 0.7.0 wrote", async (context) => {
  await requireLiveSupport(context);
  faultline(folder.path, ["run", join(release, "programs/careful.yaml"), "--seed", "2", "--live"]);
  const today = readResult(join(folder.path, "reports/careful-2-live"));
  expect(listLostFields(readResult(join(release, "runs/careful-2-live")), today)).toEqual([]);
});
