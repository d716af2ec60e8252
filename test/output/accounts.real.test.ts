// All outputs name one rule, one moment and one headline for a failure. The runs need module hooks, so they have a process of their own.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";

interface Outputs {
  readonly console: Readonly<Record<"headline" | "rule" | "time", string>>;
  readonly test: string;
  readonly junit: string;
  readonly page?: string;
}

function expectAlike(step: number) {
  const script = join(import.meta.dirname, "accounts.mjs");
  const printed = execFileSync(process.execPath, [script, String(step)], { encoding: "utf8" });
  const runs = printed
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as { name: string; withReport: Outputs; without: Outputs });
  expect(runs.length).toBeGreaterThanOrEqual(30 / step);
  for (const { name, withReport, without } of runs) {
    const { headline, rule, time } = withReport.console;
    expect(withReport.page, name).toBe(headline);
    expect(withReport.junit, name).toBe(`at ${time} s`);
    expect(withReport.test.replace(/ and \d+ more failed/, " failed"), name).toBe(`${rule} failed at ${time} s`);
    expect({ ...without, page: headline }, name).toEqual(withReport);
  }
}

const OPTIONS = { retry: 0, timeout: 900_000 };
it("tells every fifth failure alike in each output", OPTIONS, () => expectAlike(5));
it("tells the failures of clusters, services and components alike in each output", OPTIONS, () => expectAlike(1));
