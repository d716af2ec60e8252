import { describe, expect, it } from "vitest";
import { faultlineInProcess } from "../../e2e/in-process.ts";
import { testFolder } from "../../e2e/run-cli.ts";
import { requireLiveSupport } from "../../hosts/live/support.ts";

const folder = testFolder();
const NODES = "nodes: [{ program: ha-node, count: 3 }]\nduration: 2s\n";

describe("confirm starts no live run", () => {
  it("for a fault that only the simulator can inject", async () => {
    folder.write("rot.yaml", `${NODES}faults: [{ kind: bit-rot, node: n1, at: 1s }]\n`);
    const { code, stdout } = await faultlineInProcess(folder.path, ["confirm", "rot.yaml"]);
    expect(stdout).toContain("cannot run live\n  The fault bit-rot cannot run live");
    expect(code).toBe(6);
  });

  it("for a scenario that passes", async (context) => {
    await requireLiveSupport(context);
    folder.write("good.yaml", NODES);
    const { code, stderr } = await faultlineInProcess(folder.path, ["confirm", "good.yaml"]);
    expect(stderr).toContain("No rule or expectation fails at seed 1 in the simulator.");
    expect(code).toBe(2);
  });

  it("for a finding whose rule is not checked live", async (context) => {
    await requireLiveSupport(context);
    folder.write("exact.yaml", `${NODES}found: { seed: "1", fingerprint: "I41:overdue", version: 0.7.0 }\n`);
    const { code, stdout } = await faultlineInProcess(folder.path, ["confirm", "exact.yaml"]);
    expect(stdout).toContain("A live run does not check leader-exists.");
    expect(code).toBe(6);
  });
});
