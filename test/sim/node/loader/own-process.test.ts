import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { HostedWorld, output, programFiles } from "./hosted-world.ts";

async function run(text: string, work?: (world: HostedWorld) => void): Promise<HostedWorld> {
  const world = new HostedWorld(join(programFiles({ "main.js": text }), "main.js"));
  work?.(world);
  await world.run(100);
  return world;
}

/** How its process ended: the reason, and what was recorded with it. */
function endOf(world: HostedWorld): unknown {
  const { incarnation: _, ...fields } = world.records("state").findLast(({ value }) => value === "down")?.fields ?? {};
  return fields;
}

describe("process.exit", () => {
  it.each([
    ["process.exit()", 0],
    ["process.exit(3)", 3],
    ["process.exitCode = 4; process.exit()", 4],
    ["process.abort()", 134],
    ["Promise.resolve().then(() => process.exit(5))", 5],
  ])("%s ends the process with its code, and no error", async (text, code) => {
    const world = await run(text);
    expect(endOf(world)).toEqual({ reason: "exit", code });
    expect(world.cluster.errors).toEqual([]);
  });

  it("tells the program, prints what is left, and runs nothing after it", async () => {
    const world = await run(`
      process.on("exit", (code) => process.stdout.write("bye " + code));
      try { process.exit(1); } catch { console.log("went on"); }
      console.log("went on");
    `);
    expect(world.printed).toEqual(["0 n1 bye 1"]);
  });
});

describe("errors that leave the program", () => {
  it("end the process as a bug, after its exit handlers", async () => {
    const world = await run(`
      process.on("exit", (code) => console.log("exit", code));
      Promise.reject(new TypeError("lost"));
    `);
    expect(endOf(world)).toEqual({ reason: "uncaught", error: "TypeError: lost" });
    expect(world.printed).toEqual(["0 n1 exit 1"]);
    expect(world.cluster.errors.map(({ isRejection }) => isRejection)).toEqual([true]);
  });

  it("go to its handlers, and it runs on", async () => {
    const world = await run(`
      process.on("uncaughtException", (error, origin) => console.log(origin, error.message));
      process.nextTick(() => { throw new Error("in a tick"); });
      Promise.reject(new Error("in a promise"));
      setInterval(() => {}, 1000);
      throw new Error("at the top");
    `);
    expect(world.printed).toEqual([
      "0 n1 uncaughtException at the top",
      "0 n1 uncaughtException in a tick",
      "0 n1 unhandledRejection in a promise",
    ]);
    expect(endOf(world)).toEqual({});
  });

  it("go to the handler of rejections first", async () => {
    const world = await run(`
      process.on("uncaughtException", () => console.log("never"));
      process.on("unhandledRejection", (reason, promise) => console.log(reason, promise instanceof Promise));
      Promise.reject("why");
    `);
    expect(world.printed).toEqual(["0 n1 why true"]);
  });
});

describe("signals", () => {
  it("tell the program of an orderly stop", async () => {
    const text = `process.on("SIGTERM", (signal) => console.log("got", signal)); setInterval(() => {}, 1000);`;
    const world = await run(text, (one) => one.at(50, () => one.cluster.stop(one.cluster.nodes[0]!.id)));
    expect(world.printed).toEqual(["50 n1 got SIGTERM"]);
    expect(endOf(world)).toEqual({ reason: "stop" });
  });

  it("that it sends itself come in a later event, or end it", async () => {
    const world = await run(`
      process.on("SIGHUP", () => { console.log("hangs up"); process.kill(process.pid, "SIGINT"); });
      process.kill(process.pid, "SIGHUP");
      console.log("first");
    `);
    expect(world.printed).toEqual(["0 n1 first", "0 n1 hangs up"]);
    expect(endOf(world)).toEqual({ reason: "exit", code: 130 });
  });
});

describe("process", () => {
  it("has members of its own, and the runtime's otherwise", async () => {
    const lines = await output({
      "main.js": `
        process.title = "mine";
        console.log(process.title, process === globalThis.process, require("process") === process, require("node:process") === process);
        console.log(process.version, process.send, process.stdout.isTTY, Object.prototype.toString.call(process));
        console.log(process instanceof require("events"), process.listenerCount("uncaughtException"));
      `,
    });
    expect(lines).toEqual(["mine true true true", `${process.version} undefined undefined [object process]`, "true 0"]);
  });

  it("reads the end of its input", async () => {
    const lines = await output({
      "main.js": `process.stdin.on("data", console.log).on("end", () => console.log("end"));`,
    });
    expect(lines).toEqual(["end"]);
  });

  it("prints a warning", async () => {
    const lines = await output({
      "main.js": `
        process.on("warning", (warning) => console.log(warning.name, warning.message));
        process.emitWarning("old", "DeprecationWarning", "DEP1");
      `,
    });
    expect(lines).toEqual(["!(node:1001) [DEP1] DeprecationWarning: old", "DeprecationWarning old"]);
  });
});

it("exports as a module also what the runtime's process gives it", async () => {
  const world = await run(`
    import { platform, versions, env } from "node:process";
    console.log(platform === process.platform, versions.node === process.versions.node, env === process.env);
  `);
  expect(world.printed).toEqual(["0 n1 true true true"]);
});
