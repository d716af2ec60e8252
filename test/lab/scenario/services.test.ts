import { expect, it } from "vitest";
import { scenarioSchema } from "../../../src/lab/scenario/model.ts";
import { inferCommandServices } from "../../../src/lab/scenario/services.ts";
import { workResumes } from "../../../src/packs/component-rules/effects/work-resumes.ts";

const WORKER = { name: "w", count: 2, command: ["python3", "./w.py"] };
const SUITE = { incidents: "all" };
const infer = (nodes: object[], more: object): number[] =>
  inferCommandServices(scenarioSchema.parse({ name: "a", duration: "1s", nodes, ...more }), [workResumes]);

it.each([SUITE, { checks: ["all", "work-resumes"] }, { checks: [{ "work-resumes": { bound: "5s" } }] }])(
  "takes a command for a service with %j",
  (more) => expect(infer([{ program: "redis" }, WORKER], more)).toEqual([1]),
);

it("takes no command for a service unless the scenario asks for that", () => {
  expect(infer([WORKER], { checks: "all", strict: true })).toEqual([]);
});

it.each([
  { service: false },
  { cluster: "east" },
  { env: { OTHERS: "{peers}" } },
  { env: { OTHERS: "w1:7000,w2:7000" } },
  { command: ["etcd", { eachPeer: "{name}" }] },
])("takes no group with %j for a service", (keys) => expect(infer([{ ...WORKER, ...keys }], SUITE)).toEqual([]));

it("takes an API and its caller for services, although they run one program", () => {
  const common = { command: ["python3", "./manage.py"], env: { API: "http://api" } };
  expect(
    infer(
      [
        { name: "api", ...common },
        { name: "jobs", ...common },
      ],
      SUITE,
    ),
  ).toEqual([0, 1]);
});
