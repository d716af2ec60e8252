import { describe, expect, it } from "vitest";
import { CACHE, describeStep, explain, fixture } from "./explain.ts";

/** Each task with the steps that the program's own code made. */
async function listTasks(program: string): Promise<string[]> {
  const { log } = await explain({ nodes: [CACHE, { name: "app", run: fixture("background.cjs"), args: [program] }] });
  return log.requests.map(({ kind, name, steps }) => {
    const own = steps.filter(
      (step) => step.stack.length > 0 && !(step.type === "call" && step.call.request.isHandshake),
    );
    return `${kind} ${name.replace(/ at background.cjs:\d+/, "")}: ${own.map(describeStep).join(", ")}`;
  });
}

const handled = (job: string) => `INCR text, INCR text, SET done ${job}`;

describe("work without a request", () => {
  it("has a task for each round of each worker loop, with its retries", async () => {
    expect((await listTasks("workers")).sort()).toEqual([
      "start start: SET text a, LPUSH jobs a b c d",
      ...["", ""].map(() => "tick loop: BRPOP jobs 0"),
      ...["a", "b", "c", "d"].map((job) => `tick loop: BRPOP jobs 0, ${handled(job)}`),
    ]);
  });

  it.each([
    ["sleeper", "loop"],
    ["interval", "timer"],
    ["timeouts", "timer"],
  ])("has a task for each round of %s", async (program, name) => {
    expect(await listTasks(program)).toEqual([1, 2, 3].map((n) => `tick ${name}: GET count, SET count ${n}`));
  });

  it("names the line that sends a frame at which a fault starts", async () => {
    const { origins, readLine } = await explain({
      nodes: [CACHE, { name: "app", run: fixture("background.cjs"), args: ["frames"] }],
      faults: [{ kind: "kill", node: "app", at: { before: "app -> app write" } }],
    });
    expect(readLine(origins.faults[0]!)).toContain("client.send");
  });

  it("leaves out the polling of a library", async () => {
    expect((await listTasks("bullmq"))[0]).not.toContain("BZPOPMIN");
  });

  it("has a task for each published message, job and frame", async () => {
    expect((await listTasks("messages")).slice(1)).toEqual(Array(2).fill("message message on news: INCR text"));
    expect((await listTasks("bullmq")).slice(1)).toEqual([1, 2].map((id) => `job job welcome ${id}: INCR text`));
    expect((await listTasks("frames")).slice(-2)).toEqual(
      ["a", "b"].map((key) => `message WebSocket message: GET ${key}`),
    );
  });
});
