import { expect, it } from "vitest";
import { createFolder } from "../suite/folder.ts";

const FILES = {
  // It loads late.mjs only after an error, and so never in a run without faults.
  "poller.mjs": `import { readdirSync } from "node:fs";
const paths = readdirSync(new URL("jobs", import.meta.url));
setInterval(async () => {
  for (const path of paths)
    await fetch("http://prices/" + path, { method: "POST", signal: AbortSignal.timeout(500) }).then((answer) => answer.text(), () => import("./late.mjs"));
}, 1000);`,
  "late.mjs": "export const tries = 1;",
  "jobs/first": "",
  "app.yaml": `nodes:
  - { name: prices, program: http-stub, config: { routes: { POST /*: { status: 200 } } } }
  - { name: poller, run: ./poller.mjs, after: prices }
duration: 20s
`,
};

function createApp(faults: string) {
  const folder = createFolder({ ...FILES, "app.yaml": `${FILES["app.yaml"]}${faults}\n` });
  Object.assign(folder.env, { XDG_CACHE_HOME: `${folder.path}/cache` });
  const run = (seed = 1) => {
    const { code, text } = folder.run(`run app.yaml --seed ${seed} --no-report --reporter verbose`);
    expect(code, text).toBe(0);
    const purposes = text.matchAll(/^ {2}([a-z ]+), seed /gm).map(([, purpose]) => purpose);
    return { purposes: purposes.toArray(), summary: text.slice(0, text.indexOf(" took ")) };
  };
  return { folder, run };
}

it("makes the probes and baselines of a plan once, until a file or the first run changes", () => {
  const { folder, run } = createApp("plan: { kinds: [partition] }");
  const first = run();
  expect(first.purposes).toEqual(expect.arrayContaining(["reaction probe", "baseline"]));
  expect(run()).toEqual({ summary: first.summary, purposes: ["first baseline", "run"] });

  folder.write("late.mjs", "export const tries = 2;");
  expect(run().purposes).toEqual(first.purposes);
  folder.write("jobs/second", "");
  expect(run().purposes).toEqual(first.purposes);
});

it("repeats only the run of written faults, unless the cache is off", () => {
  const { folder, run } = createApp("faults: [{ kind: partition, shape: isolate, node: prices, at: 5s, for: 3s }]");
  const first = run();
  expect(first.purposes).toContain("baseline");
  expect(run()).toEqual({ summary: first.summary, purposes: ["run"] });

  Object.assign(folder.env, { FAULTLINE_MODEL_CACHE: "off" });
  expect(run().purposes).toEqual(first.purposes);
});
