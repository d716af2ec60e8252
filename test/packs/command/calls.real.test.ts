// The simulated kernel against the real one: a static C program makes the calls of one family on both.
import { execFileSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { COMMAND, listCompilerArguments } from "../../../src/hosts/native-build.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";
import { buildGuest, runGuests } from "./guests.ts";

const folder = testFolder();
const FAMILIES = [
  "files",
  "pipes",
  "polling",
  "tcp",
  "udp",
  "unix",
  "names",
  "packets",
  "signals",
  "processes",
  "threads",
  "fifos",
  "notices",
  "aio",
  "proc",
  "hints",
];

describe.runIf(IS_SUPPORTED)("the kernel of a command", () => {
  beforeAll(() => void buildGuest("families", folder.path, ["-static"]));

  it("compiles without a warning", () => {
    const flags = [...listCompilerArguments(COMMAND, "/dev/null"), "-Werror", "-fsyntax-only"];
    expect(execFileSync("cc", flags, { encoding: "utf8" })).toBe("");
  });

  it.each(FAMILIES)("answers the calls for %s as Linux does, with one digest for a seed", async (family) => {
    const cwd = mkdtempSync(join(folder.path, "real-"));
    const real = execFileSync(join(folder.path, "families"), [family], { cwd, encoding: "utf8" }).trimEnd().split("\n");
    const nodes = [{ name: "guest", command: ["./families", family] }];
    const first = await runGuests(folder.path, nodes);
    const again = await runGuests(folder.path, nodes);
    expect(real.length).toBeGreaterThan(4);
    expect(first.result.error).toBeUndefined();
    expect(first.lines).toEqual(real);
    expect(again.result.digest).toBe(first.result.digest);
  });
});
