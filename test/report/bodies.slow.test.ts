import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { at, defineProgram, defineScenario, every, partition, rpc } from "../../src/index.ts";
import { buildModel } from "../../src/report/model/build-model.ts";
import { BODIES_BYTES_MAX } from "../../src/report/model/event-details.ts";
import { buildPageContent } from "../../src/report/model/page-content.ts";
import { encodeData } from "../../src/report/packed/data-block.ts";
import { renderHtml } from "../../src/report/page/html.ts";
import { EventList } from "../../src/report/viewer/event-list.ts";
import { MessageIndex } from "../../src/report/viewer/message-index.ts";
import { formatFieldQuery, RunDetails } from "../../src/report/viewer/run-details.ts";
import { RunEvents } from "../../src/report/viewer/run-events.ts";
import { explainRun } from "../../src/examine/explain-run.ts";
import { runScenario } from "../../src/examine/examine.ts";
import { TraceWriter } from "../../src/trace/trace-writer.ts";
import { searchModel } from "./search-model.ts";
import { syntheticRun } from "./synthetic.ts";

const SHOWN = { isBare: false };

interface Shelf {
  put(parcel: { label: string; node: string; login: { password: string } }): Promise<void>;
}

const shelf = defineProgram("parcel-shelf", (env) => {
  const labels = new Set<string>();
  rpc<Shelf>(env).serve({
    put: ({ label }) => {
      env.observer.state("twice", labels.has(label) ? "yes" : "no");
      labels.add(label);
      return Promise.resolve();
    },
  });
});
const courier = defineProgram("parcel-courier", (env) => {
  const client = rpc<Shelf>(env);
  const parcel = { label: "PX 4711", node: "depot", login: { password: "hush-hush-42" } };
  every(env.timers, { name: "round", periodMs: 400 }, () => void client.call("shelf", "put", parcel));
});

describe("the bodies of messages on ports", async () => {
  const nodes = [
    { program: courier, name: "courier" },
    { program: shelf, name: "shelf" },
  ];
  const scenario = defineScenario({ name: "parcels", nodes, checks: [{ never: { twice: "yes" } }], duration: "1s" });
  const { result, trace } = await runScenario(scenario, { seed: "1", keepTrace: true });
  const content = buildPageContent(result, trace!, SHOWN);
  const details = new RunDetails(content.details!);

  it("are in the list Why, with their nested values and without their secrets", () => {
    const page = renderHtml(content, undefined);
    expect(page).toMatch(/sends rpc\.put argument=\S*PX 4711/);
    expect(page + JSON.stringify(content.details)).not.toContain("hush");
  });

  it("are found by a field at any depth, also by one with a space or with a name of the grammar", () => {
    const count = (query: string): number =>
      searchModel(content.model, query, { bodies: details }).messages.rows.length;
    expect(count(formatFieldQuery({ name: "label", value: "PX 4711" }))).toBe(3);
    expect(count(formatFieldQuery({ name: "node", value: "depot" }))).toBe(3);
    expect(count("4711")).toBe(3);
    expect(count("label:px")).toBe(0);
  });

  it("name the timer that started them", () => {
    expect(details.timerOf(content.model.messages.record[0]!)).toBe("round");
  });

  it("are not on a bare page", () => {
    const bare = buildPageContent(result, trace!, { isBare: true });
    expect(bare.details).toBeUndefined();
    expect(JSON.stringify(bare)).not.toContain("4711");
  });
});

it("keeps the bodies under their limit, those nearest to the failure first, and says how many it omits", () => {
  const { result } = syntheticRun({ isFailing: true, seconds: 12 });
  const writer = new TraceWriter({ keep: true });
  for (let index = 0; index < 12_000; index++) {
    writer.time = index * 1_000;
    writer.sent("n1", "n2", { type: "own.blob", blob: createHash("sha512").update(String(index)).digest("base64") });
  }
  const verdicts = result.verdicts.map(({ violation, ...verdict }) => ({
    ...verdict,
    ...(violation && {
      violation: { time: 10_642_000, record: 10_642, nodes: ["n1"], message: "", expected: "", observed: "" },
    }),
  }));
  const content = buildPageContent({ ...result, story: [], faults: [], verdicts }, writer.trace!, SHOWN);
  const details = new RunDetails(content.details!);
  expect(encodeData(content.details!).length).toBeLessThanOrEqual(BODIES_BYTES_MAX);
  expect(details.bodyOf(10_641)).toBeDefined();
  expect(details.bodyOf(5)).toBeUndefined();
  expect(details.omitted).toBe(12_000 - content.details!.bodies.record.length);
  expect(renderHtml(content, undefined)).toMatch(/omits the bodies of [\d,]+ messages \(it holds at most 1 MB/);
});

it("lists messages and other events as one sequence, in order of time", () => {
  const { result, trace } = syntheticRun({ isFailing: true, seconds: 12 });
  const model = buildModel(result, trace);
  const events = new RunEvents(model);
  const list = new EventList({ model, events }, new MessageIndex(model).list("all"), [...events.entries.keys()]);
  const listed = Array.from({ length: list.length }, (_, index) => events.ofKey(list.keyAt(index)));
  expect(new Set(listed.map(({ key }) => key)).size).toBe(model.messages.sent.length + events.entries.length);
  expect(listed.map(({ time }) => time)).toEqual(listed.map(({ time }) => time).sort((a, b) => a - b));
  expect(listed.every((event, index) => list.indexOf(event) === index)).toBe(true);
});

it("gives the return of an earlier leader a step of its own", async () => {
  const rotating = defineProgram("rotating-leader", ({ id, peers, timers, transport, observer }) => {
    let tick = 0;
    every(timers, { name: "tick", periodMs: 100 }, () => {
      tick++;
      for (const to of peers) transport.send(to, { type: "app.beat" });
      const leader = tick < 9 || tick >= 30 ? "n1" : tick >= 10 && tick < 29 ? "n2" : "";
      observer.state("role", id === leader ? "leader" : "follower");
      observer.state("data", id === "n1" && tick >= 33 ? "stale" : "fine");
    });
  });
  const faults = [
    at("500ms", partition({ shape: "isolate", node: "n1", for: "1s" })),
    at("2.5s", partition({ shape: "isolate", node: "n2", for: "1s" })),
  ];
  const scenario = defineScenario({
    name: "rotation",
    nodes: [{ program: rotating, count: 3 }],
    faults,
    checks: [{ never: { data: "stale" } }],
    duration: "4s",
  });
  const { result } = await explainRun(await runScenario(scenario, { seed: "1", keepTrace: true }));
  const texts = result.clusterExplanation!.steps.map(({ text }) => text);
  expect(texts[0]).toBe("n2 takes over from n1 as leader.");
  expect(texts.at(-2)).toBe("n1 takes over from n2 as leader again.");
});
