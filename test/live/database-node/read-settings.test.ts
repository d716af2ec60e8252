import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { readSettings } from "../../../src/live/database-node/read-settings.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-read-settings-"));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

describe("readSettings", () => {
  it("reads YAML and JSON", async () => {
    const settings = { LEADER_ELECTION: "raft", PROXY: { TARGET: "localhost:3000" } };
    const yaml = "LEADER_ELECTION: raft # elected\nPROXY:\n  TARGET: localhost:3000\n";
    expect(await readSettings(file("a.yaml", yaml))).toEqual(settings);
    expect(await readSettings(file("a.json", `\uFEFF${JSON.stringify(settings)}`))).toEqual(settings);
  });

  it("lets the last source count, key by key", async () => {
    const sources = [
      file("all.yaml", "RETENTION: 1h\nPROXY: { TARGET: localhost:1, ADDR: ':1' }\n"),
      { LITEFS_RETENTION: "2h", LITEFS_PROXY_TARGET: "localhost:2", PATH: "/bin" },
    ];
    expect(await readSettings(sources)).toEqual({ RETENTION: "2h", PROXY: { TARGET: "localhost:2", ADDR: ":1" } });
  });

  it("takes this process's environment for one, whatever is in it", async () => {
    expect(await readSettings(process.env)).toEqual({});
  });

  it.each([
    ["a missing file", join(folder, "none.yaml"), /none.yaml" cannot be read: ENOENT/],
    ["a file that is no YAML", file("bad.yaml", "a: [1\n"), /bad.yaml" is not YAML or JSON: .* line 2/s],
    ["a file without settings", file("list.yaml", "- a\n"), /list.yaml" has no settings/],
    ["what is no dictionary", [[] as never], /Expected settings by key/],
  ])("refuses %s", async (_, source, message) => {
    await expect(readSettings(source)).rejects.toThrow(message);
  });
});
