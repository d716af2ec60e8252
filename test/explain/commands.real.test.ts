// What a summary says about real programs: their assertions, their signals, and the output of their status commands.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { afterAll, describe, expect, it } from "vitest";
import { consoleReport } from "../../src/output/console/console-report.ts";
import { loadFile } from "../../src/cli/scenario-files.ts";
import { explainCluster } from "../../src/explain/cluster/explain-cluster.ts";
import { buildPageContent } from "../../src/report/model/page-content.ts";
import { renderHtml } from "../../src/report/page/html.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { groupFailures, listHeadlines } from "../../src/search/findings/groups.ts";
import { createJudgedFailure } from "../../src/examine/failure/signatures.ts";
import { fingerprintOf } from "../../src/examine/failure/failure.ts";
import { IS_SUPPORTED } from "../hosts/threaded/installed.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-summaries-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function run(script: string, { keys = "", rest = "" } = {}) {
  writeFileSync(join(folder, "server.sh"), `#!/bin/sh\necho up\n${script}\n`, { mode: 0o755 });
  const scenario = `name: case\nnodes: [{ name: n, command: [./server.sh, "{index}"], ready: ^up, ${keys} }]\nduration: 2s\n${rest}`;
  writeFileSync(join(folder, "case.yaml"), scenario);
  const [loaded] = await loadFile(join(folder, "case.yaml"));
  const { result, trace } = await explainRun(await runScenario(loaded!, { seed: "1", keepTrace: true }));
  return { result, trace: trace!, printed: stripVTControlCharacters(consoleReport({ result, trace })) };
}

describe.runIf(IS_SUPPORTED)("a crash", () => {
  const abort = (line: string): ReturnType<typeof run> =>
    run(`sleep 1; echo "${line}"; seq -f "counter %g is 0" 150; echo "Is it a hardware error?"; kill -ABRT $$`);

  it("is headlined by its assertion and its signal, and not by the end of its report", async () => {
    const { printed } = await abort("log.c:7: append: Assertion index > 0 failed.");
    expect(printed).toContain('✗ n exited with code 134 (SIGABRT): "log.c:7: append: Assertion index > 0 failed."');
  });

  it("has one finding for each assertion, and keeps the fingerprint that earlier versions stored", async () => {
    const runs = [];
    for (const line of ["panic: index 7 is gone", "panic: index 812 is gone", "vote.c: Assertion is_voter failed."])
      runs.push(await abort(line));
    const failures = runs.map(({ result, trace }, place) => ({ ...createJudgedFailure(result, trace).failure, place }));
    expect(groupFailures(failures).map(({ count }) => count)).toEqual([2, 1]);
    expect(listHeadlines(failures.slice(0, 2))).toEqual([]);
    expect(listHeadlines(failures).map(({ count }) => count)).toEqual([2, 1]);
    for (const { result, trace } of runs) expect(fingerprintOf(result, trace)).toBe("no-failed-exit:state:timer");
  });
});

describe.runIf(IS_SUPPORTED)("the crash of a cluster's member", () => {
  const crash = (script: string, rest = ""): ReturnType<typeof run> =>
    run(`[ $1 = 1 ] && echo leads || echo follows; [ $1 = 2 ] || exec sleep 60\n${script}`, {
      keys: "count: 3, restart: and-report, observe: { role=leader: leads, role=follower: follows }",
      rest,
    });
  const PANIC = `echo "(node:1) [DEP0040] DeprecationWarning: old"; sleep 1.5; printf 'LEDGER PANIC\\n***\\nA page is gone.\\n'; exit 1`;

  it("has the reason below its banner, and no warning of the runtime", async () => {
    const { printed } = await crash(PANIC);
    expect(printed).toContain("n2  A page is gone.");
    expect(printed).not.toContain("Deprecation");
  });

  it("has a step for an earlier crash that is allowed", async () => {
    const script = `[ -e half ] && echo "panic: torn" && exit 2; sleep 1; touch half; echo "panic: no buffer"; exit 2`;
    const { printed } = await crash(script, "allowErrors: [no buffer]");
    expect(printed).toMatch(/ 1 .* n2 crashes with "panic: no buffer", \d+ ms before its next crash\.\n +2 .*torn/);
  });

  it("has no step for a fault that shrinking has not shown to be needed", async () => {
    const { result, trace } = await crash(PANIC, "faults: [{ id: a, kind: kill, node: n3, at: 1s }]");
    expect(explainCluster({ result, trace })).toMatchObject({ context: [], omitted: { unneeded: 1 } });
    const scenario = { ...(result.scenario as object), found: { seed: "1", runsWithout: { a: 1 } } };
    const faults = result.faults.map(({ isNeeded: _, ...undecided }) => undecided);
    expect(explainCluster({ result: { ...result, scenario, faults }, trace })).toMatchObject({
      steps: [{ isBad: true }],
      context: [{ time: 1_000_000 }],
    });
  });
});

it.runIf(IS_SUPPORTED)("names the signal that a node really gets", async () => {
  const { result } = await run("trap 'exit 0' QUIT; sleep 9 & wait", {
    keys: "config: { stopSignal: quit }",
    rest: "faults: [{ kind: stop, node: n, at: 1s }]",
  });
  expect(result.story.map(({ text }) => text)).toContain("n gets SIGQUIT.");
});

describe.runIf(IS_SUPPORTED)("the status of a group", () => {
  const SERVER = `printf 'cluster c1\\nterm 1\\n' > state; sleep 0.5
[ $1 = 2 ] && printf 'cluster c1\\nterm <2>\\n' > state && sleep 0.5 && exit 1; sleep 9`;
  const ask = (status?: string): ReturnType<typeof run> =>
    run(SERVER, { keys: `count: 3${status === undefined ? "" : `, status: ${status}`}` });

  it("shows the lines in which the members differ just before the violation", async () => {
    writeFileSync(join(folder, "status.sh"), "#!/bin/sh\ncat state\n", { mode: 0o755 });
    const { result, trace, printed } = await ask("[./status.sh]");
    expect(printed).toMatch(
      /Status of n at 0\.95\d s.*\n +n1, n3 +term 1\n +n2 +term <2>\n +1 further line is the same/,
    );
    const render = (isBare: boolean): string => renderHtml(buildPageContent(result, trace, { isBare }), undefined);
    expect(render(false)).toContain("<b>n2</b><code>term &lt;2&gt;</code>");
    expect(render(true)).not.toContain("term &lt;2&gt;");
  });

  it.each([
    ["fails", '[sh, -c, "echo no socket; exit 3"]', /exited with code 3.*no socket/],
    ["hangs", "[sleep, 999]", /had not ended after 5s|ended with its node/],
    ["does not exist", "[no-such-tool]", /no-such-tool/],
    ["kills the server", '[sh, -c, "rm state; kill -9 -1; exit 1"]', /./],
  ])("leaves the verdict and the digest as they are if its command %s", async (_, status, failure) => {
    const { result } = await ask(status);
    const { result: plain } = await ask();
    expect(result.status?.[0]?.rows[0]?.failure).toMatch(failure);
    expect(result.digest).toBe(plain.digest);
    expect(result.verdicts).toEqual(plain.verdicts);
    expect(result.exitCode).toBe(1);
  });
});
