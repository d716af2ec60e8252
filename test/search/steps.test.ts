import { describe, expect, it } from "vitest";
import { runScenario } from "../../src/examine/examine.ts";
import { project } from "../lab/stack/project.ts";

const { load, run } = project({
  "store.mjs": `
    import { createServer } from "node:http";
    createServer((request, response) => { console.log(request.method, request.url); response.end(); }).listen(80);`,
  "writer.mjs": `
    import { request } from "node:http";
    const send = (method, path) => request("http://store" + path, { method, agent: false }, (answer) => {
      answer.resume();
      console.log("done", method, path);
    }).on("error", ({ code }) => console.log(code)).end();
    send("PUT", "/rows/k1");
    for (const [i, [method, path]] of [["GET", "/rows/k1"], ["DELETE", "/rows/k2"], ["DELETE", "/rows/k1"]].entries())
      setTimeout(send, 200 * (i + 1), method, path);`,
  "stubborn.mjs": `
    import fs from "node:fs";
    import { createServer } from "node:http";
    const save = () => { try { fs.writeFileSync("data", "1"); } catch {} };
    save();
    createServer((_, response) => (save(), response.end())).listen(80);`,
  "echo.mjs": `
    import { connect, createServer } from "node:net";
    if (process.argv[2]) {
      const socket = connect(7, "echo").on("error", ({ code }) => console.log(code));
      for (const i of [1, 2, 3]) setTimeout(() => socket.write("line " + i), 100 * i);
    } else createServer((socket) => socket.on("error", () => {}).on("data", (data) => console.log(String(data)))).listen(7);`,
});

const rows = (fault: string) =>
  `nodes: [{ name: store, run: ./store.mjs }, { name: app, run: ./writer.mjs }]\nfaults: [${fault}]\nduration: 10s`;

describe("a fault at a step", () => {
  it("holds a call until a write to the same id has overtaken it", async () => {
    const { lines, result } = await run(
      rows("{ kind: hold, at: { before: store PUT /rows/* }, until: overtaken, for: 5s }"),
    );
    expect(lines.filter((line) => line.startsWith("store:")).map((line) => line.slice(7))).toEqual([
      "GET /rows/k1",
      "DELETE /rows/k2",
      "DELETE /rows/k1",
      "PUT /rows/k1",
    ]);
    expect(result.faults[0]?.stoppedAt).toBeLessThan(800_000);
    expect(result.faults[0]?.spec).toMatchObject({ until: "overtaken" });
  });

  it.each([
    ["answered", "app: done PUT /rows/k1"],
    ["after", "app: ECONNRESET"],
  ])("ends the callee %s a call", async (phase, line) => {
    const { lines } = await run(rows(`{ kind: kill, node: callee, at: { ${phase}: store PUT /rows/* } }`));
    expect(lines.slice(0, 2)).toEqual(["store: PUT /rows/k1", line]);
  });

  it.each([
    ["before", ["echo: line 1"]],
    ["after", ["echo: line 1", "echo: line 2"]],
  ])("begins %s a write on a connection without a decoder", async (phase, expected) => {
    const nodes = "nodes: [{ name: echo, run: ./echo.mjs }, { name: app, run: ./echo.mjs, args: [send] }]";
    const { lines } = await run(
      `${nodes}\nfaults: [{ kind: kill, at: { ${phase}: app -> echo write, nth: 2 } }]\nduration: 2s`,
    );
    expect(lines).toEqual(expected);
  });

  it.each([
    [1, "app: done DELETE /rows/k1"],
    [2, "app: ECONNRESET"],
  ])("leaves no listener and no answer of a process that goes on after file call %i", async (nth, line) => {
    const fault = `{ kind: kill, at: { before: store disk append data, nth: ${nth} }, for: 300ms }`;
    const { lines, result } = await run(rows(fault).replace("store.mjs", "stubborn.mjs"));
    expect(result.errors).toBeUndefined();
    expect(nth === 1 ? lines.at(-1) : lines[0]).toBe(line);
  });

  it.each(["state role=leader", "disk sync raft/log", "message raft.*"])(
    "begins at the step %s of a program on ports",
    async (step) => {
      const faults = [{ kind: "crash", at: { after: `n ${step}` }, for: "1s" }] as const;
      const { result } = await runScenario(
        { name: "steps", nodes: [{ program: "ha-node", count: 3 }], faults: [...faults], duration: "5s" },
        { seed: "1" },
      );
      expect([result.exitCode, result.faults[0]?.touched]).toEqual([0, 1]);
      expect(result.story.map(({ text }) => text).join("\n")).toContain(step.replace("*", ""));
    },
  );

  it.each([
    ["{ kind: kill, node: callee, at: 1s }", /"callee" needs a call/],
    ["{ kind: hold, at: 1s, until: overtaken, for: 1s }", /overtaken only at a call/],
    ["{ kind: kill, at: { answered: app disk sync a } }", /only a call has an answer/],
  ])("refuses %s", async (fault, message) => {
    await expect(load(rows(fault))).rejects.toThrow(message);
  });
});
