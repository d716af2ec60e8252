// A run whose verdicts need further runs, which a user may have to wait for.
import { expect, it, onTestFinished } from "vitest";
import type { RunExtension } from "../../../src/lab/run/extension.ts";
import { watchSimulations, type Simulation } from "../../../src/lab/run/simulations.ts";
import { runScenario } from "../../../src/examine/examine.ts";
import { project } from "../../lab/stack/project.ts";

const { load } = project({
  // After an error it pauses for so long that the rules first assume it to be back soon, and then find that they were wrong.
  "worker.mjs": `
    if (process.env.TICKS) setInterval(() => {}, 1);
    for (;;) {
      const { ok } = await fetch("http://api/jobs", { method: "POST" });
      await new Promise((resolve) => setTimeout(resolve, ok ? 200 : 200_000));
    }`,
});

const SCENARIO = `
nodes: [{ name: api, program: http-stub, config: { routes: { POST /jobs: {} } } }, { name: w, run: ./worker.mjs }]
faults: [{ kind: stub-errors, status: 503, at: 3s, for: 500ms }]
duration: 5s`;

it.each([
  { during: "its continuation", attempt: 1, time: 5_100_000 },
  { during: "its repetition", attempt: 2, time: 1_000_000 },
])("keeps what a run has shown if it is interrupted during $during", async ({ attempt, time }) => {
  const interruption = new AbortController();
  let attempts = 0;
  const interrupt: RunExtension = () => ({
    connect({ cluster }) {
      if (++attempts === attempt) cluster.at(time, () => interruption.abort(130));
    },
  });
  const options = { seed: `${attempt}`, signal: interruption.signal, extensions: [interrupt] };
  const { result } = await runScenario(await load(SCENARIO), options);
  expect(result.outcome).toBe("interrupted");
  expect(result.exitCode).toBe(130);
  expect(result.faults[0]?.startedAt).toBe(3_000_000);
});

it("reports the progress of further runs", async () => {
  const interruption = new AbortController();
  const options = { seed: "3", signal: interruption.signal };
  const onProgress = ({ purpose, now }: Simulation): void => {
    if (purpose !== "run" && now > 0) interruption.abort(130);
  };
  onTestFinished(watchSimulations({ onProgress }));
  // Progress is reported between batches. The ticks fill a batch, however fast the machine is.
  await runScenario(await load(SCENARIO.replace("./worker.mjs", "./worker.mjs, env: { TICKS: on }")), options);
  expect(interruption.signal.aborted).toBe(true);
});
