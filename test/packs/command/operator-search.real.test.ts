// The store of examples/operator, whose bugs only a change of membership or an upgrade shows.
import { spawnSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import { loadFile } from "../../../src/cli/scenario-files.ts";
import { searchPlans } from "../../../src/search/search-plans.ts";
import { faultline, testFolder } from "../../e2e/run-cli.ts";
import { IS_SUPPORTED } from "../../hosts/threaded/installed.ts";
import { openRecipes } from "../../plans/recipes/open-recipes.ts";

const folder = testFolder();
const HAS_PYTHON = spawnSync("python3", ["-c", "import sys; sys.exit(sys.version_info < (3, 9))"]).status === 0;
const QUORUM = readFileSync("examples/operator/quorum.yaml", "utf8").replace("until: 10s", "until: 6s");
const FIXED = QUORUM.replace("BUG: quorum", "BUG: none");
const GROW_AND_SPLIT = `faults:
  - { kind: join, at: 1s }
  - { kind: partition, shape: split, groups: [[n1, n2], [n3, n4]], at: 2s, for: 3s }
`;
const REPLACE = "faults: [{ kind: join, at: 1s }, { kind: leave, node: n1, at: 2s }]\n";

function run(name: string, text: string, args: readonly string[] = ["run", "--no-report"]) {
  return faultline(folder.path, [args[0]!, folder.write(name, text), ...args.slice(1)]);
}

describe.runIf(IS_SUPPORTED && HAS_PYTHON)("a store with an operator", () => {
  beforeAll(() => cpSync("examples/operator", folder.path, { recursive: true }));

  it("has two majorities after it has grown, unless it is fixed", () => {
    expect(run("broken.yaml", QUORUM + GROW_AND_SPLIT).stdout).toContain("linearizable failed");
    expect(run("fixed.yaml", FIXED + GROW_AND_SPLIT).code).toBe(0);
  });

  it("gets the operations of clients at a new member, and no final read at one that has left", () => {
    const { code, stdout } = run("replace.yaml", FIXED + REPLACE, ["run", "--no-report", "--reporter", "verbose"]);
    expect(stdout).toMatch(/at each node .*n4 [1-9]/);
    expect(stdout).not.toMatch(/did not check the data of .*n5/);
    expect(stdout).not.toMatch(/^ *[!?] .*\bn1\b/m);
    expect(code).toBe(0);
  });

  it("has the boot times of its members in the finding of a search", async () => {
    const [loaded] = await loadFile("examples/operator/quorum.yaml");
    const judge = (): void => expect.fail("Every run is a finding.");
    const { found } = await searchPlans(loaded!, { seed: 1, runs: 1, shrinkRuns: 0, judge });
    expect(new Set(found?.input.nodes[0]?.stagger).size).toBe(3);
  });

  it("gets a change of membership in the first run of a search", () => {
    const { code, stdout } = run("searched.yaml", FIXED, ["explore", "--runs", "1", "--workers", "1"]);
    expect(stdout).toContain("add a member, and cut links");
    expect(code).toBe(0);
  });
});

describe.runIf(IS_SUPPORTED && HAS_PYTHON)("a leader that is cut off, and asked to remove the others", () => {
  const REMOVE = `
async def remove(node):
    global MAJORITY
    if sys.argv[1] == "careful":
        await replicate()
    PEERS.remove(node)
    MAJORITY = (len(PEERS) + 1) // 2 + 1


async def main():`;
  const server = readFileSync("test/clusters/lagging-successor.py", "utf8")
    .replace("import time", "import sys\nimport time")
    .replace("    for call in", "    if not PEERS:\n        return answers\n    for call in")
    .replace("\nasync def main():", REMOVE)
    .replace('"write": write', '"write": write, "remove": remove');
  const request = `exec 3<>/dev/tcp/localhost/8000
printf 'POST /remove HTTP/1.1\\r\\ncontent-length: 6\\r\\n\\r\\n["%s"]' "$1" >&3
read -r answer <&3; [[ $answer == *200* ]]`;

  it.each([
    ["careless", "violated"],
    ["careful", "holds"],
  ])("if it is %s, the run is: %s", async (mode, outcome) => {
    cpSync("test/clusters", folder.path, { recursive: true });
    folder.write("removing.py", server);
    folder.write("remove.sh", request);
    folder.write(
      "removing.yaml",
      `name: removing
nodes:
  - name: n
    count: 3
    command: [python3, ./removing.py, ${mode}]
    env: { PEERS: "{peers}", FIXED: "1" }
    operator: { leave: { exec: [bash, ./remove.sh, "{node}"] } }
workload: [{ kind: register, client: ./clients/register.js, until: 1s }]`,
    );
    const [loaded] = await loadFile(`${folder.path}/removing.yaml`);
    const measured = { evidence: "acknowledgements", takeover: 1_300_000, survivesCut: true } as const;
    // The leader records no role, so each member has its turn.
    const { result } = await (await openRecipes(loaded!, measured)).play("remove the others", { runs: 3 });
    expect(result.faults.filter(({ kind, touched }) => kind === "exec" && touched > 0)).toHaveLength(2);
    expect(result.outcome).toBe(outcome);
  });
});
