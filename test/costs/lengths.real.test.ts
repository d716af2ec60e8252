// A row whose fault has several lengths compares the waits of a retry by their size, and not by where they happen to end.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { faultline, testFolder } from "../e2e/run-cli.ts";

const folder = testFolder();
folder.write(
  "readings.yaml",
  `nodes:
  - { name: store, program: http-stub, config: { routes: { POST /readings: { status: 201 } } } }
  - { name: worker, run: ./worker.mjs, after: store }
duration: 20s
incidents: { only: [store refuses connections] }`,
);
const readAccepted = (): string => readFileSync(join(folder.path, "readings.accepted"), "utf8");

/** @returns the exit code of the table, with a worker that waits so long after a failure. */
function runWithWait(seconds: number, ...flags: string[]): number | null {
  folder.write(
    "worker.mjs",
    `for (;;) {
       const isSent = await fetch("http://store/readings", { method: "POST" }).then((answer) => answer.text(), () => false);
       await new Promise((resolve) => setTimeout(resolve, isSent === false ? ${seconds * 1_000} : 2000));
     }`,
  );
  return faultline(folder.path, ["run", "readings.yaml", "--workers", "1", "--no-report", ...flags]).code;
}

it("passes a shorter wait, fails a doubled one, and keeps a single length that was stored", () => {
  expect(runWithWait(16, "--update")).toBe(0);
  expect(readAccepted()).toContain("length: [30300ms, 45300ms]");
  expect(runWithWait(14)).toBe(0);

  expect(runWithWait(8, "--update")).toBe(0);
  expect(runWithWait(16)).toBe(1);

  // Four waits of 8 s outlast 30.3 s at every timing.
  folder.write("readings.accepted", readAccepted().replace("[30300ms, 45300ms]", "30300ms"));
  expect(runWithWait(8, "--update")).toBe(0);
  expect(readAccepted()).toContain("length: 30300ms");
  expect(readAccepted()).toMatch(/downtime: \[32(\.\d+)?s, 32(\.\d+)?s, 32(\.\d+)?s\]/);
});
