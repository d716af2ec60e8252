import { defineProgram, defineScenario, hosted, runScenario } from "faultline";

/** A scenario that every test runner and every project of these tests runs. */
export const small = {
  name: "small",
  nodes: [{ program: "ha-node", count: 3 }],
  workload: [{ kind: "kv", clients: 1, rate: "10/s" }],
  checks: "all",
  duration: "5s",
};

const hasty = defineProgram("hasty", ({ timers }) => {
  const timer = timers.create("order", () => {
    throw new RangeError("no such order");
  });
  timer.arm(100);
});

/** Its program dies of an error, whose line is shown. */
export const broken = defineScenario({ name: "broken", nodes: [{ program: hasty, count: 1 }], duration: "1s" });

const service = hosted({ run: "./service.mjs" });
const serving = defineScenario({ name: "serving", nodes: [{ program: service, count: 2 }], duration: "1s" });

/** What nodes of plain Node.js print, after a moment of this process's own time. */
export async function printed() {
  const { trace } = await runScenario(serving, { seed: "1", keepTrace: true });
  await new Promise((resolve) => setTimeout(resolve, 1));
  return [...trace].flatMap((record) => (record.kind === "point" ? [`${record.node} ${record.fields.text}`] : []));
}
