// A start that cannot succeed ends the run, and one that may still succeed does not.
import { describe, expect, it } from "vitest";
import { faultline, testFolder } from "../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../hosts/threaded/installed.ts";
import { runGuests } from "../packs/command/guests.ts";

const folder = testFolder();
const COUNT = "echo x >> boots; n=$(wc -l < boots); echo BOOT";
const FAILS = `${COUNT}; echo "$(date +%T.%N) [$$] no settings"; exit 1`;

async function boot(line: string, { others = [], ...more }: { others?: object[]; [key: string]: unknown } = {}) {
  const app = { name: "app", command: ["bash", "-c", line], restart: "always" };
  const { result, lines } = await runGuests(folder.path, [app, ...others], more);
  return { outcome: result.outcome, boots: lines.filter((printed) => printed === "BOOT").length };
}

describe.runIf(IS_SUPPORTED)("a program that exits at its start", () => {
  it("is given up after two boots with the same last line", async () => {
    expect(await boot(FAILS)).toEqual({ outcome: "violated", boots: 2 });
  });

  it("is started again while its last line changes", async () => {
    expect(await boot(`${COUNT}; echo "step $n failed"; exit 1`)).toEqual({ outcome: "violated", boots: 7 });
  });

  it("is started again if its error is allowed", async () => {
    const line = `${COUNT}; [ $n = 3 ] && exec sleep 99; echo "not yet"; exit 1`;
    expect(await boot(line, { allowErrors: ["not yet"], duration: "20s" })).toEqual({ outcome: "holds", boots: 3 });
  });

  it("is started again until its server is up", async () => {
    const others = [{ name: "cache", program: "redis", delay: "1s", config: {} }];
    const line = `${COUNT}; timeout 0.05 bash -c ": < /dev/tcp/cache/6379" || exit 1; echo "no settings"; exit 1`;
    // Its first four boots find no server.
    expect(await boot(line, { others })).toEqual({ outcome: "violated", boots: 6 });
  });

  it("is started again after a fault", async () => {
    const faults = [{ kind: "skew", node: "app", offset: "+1s", at: "50ms" }];
    expect(await boot(FAILS, { faults })).toEqual({ outcome: "violated", boots: 7 });
  });

  it("gets no further run that looks for a cause", async () => {
    const nodes = [{ name: "app", command: ["sh", "-c", FAILS], restart: "always" }];
    folder.write("app.json", JSON.stringify({ name: "app", nodes, duration: "10m" }));
    const { code, stdout, stderr } = await faultline(folder.path, ["run", "app.json"], { FAULTLINE_SERVER_LOG: "1" });
    expect(stderr.match(/^app BOOT$/gm)).toHaveLength(2);
    expect(stdout).toContain("The run ended early, because app failed to start twice in the same way");
    expect(code).toBe(1);
  });
});
