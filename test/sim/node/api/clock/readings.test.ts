import { performance as imported, PerformanceMark as ImportedMark } from "node:perf_hooks";
import { describe, expect, it } from "vitest";
import { notesOf } from "../everyday-node.ts";
import { hostedWorld } from "../hosts.ts";

describe("clocks of a process", () => {
  it("run with the machine's own, to the microsecond, and are never at zero", async () => {
    const notes = await notesOf(
      (note, { transport, id }) => {
        const [seconds, nanos] = process.hrtime();
        const performanceAt = performance.now();
        const bigint = process.hrtime.bigint();
        const uptime = process.uptime();
        note([seconds, nanos, performanceAt, bigint, uptime, imported.now() === performanceAt].join());
        transport.subscribe(() => {
          const gone = process.hrtime([seconds, nanos]);
          note([...gone, performance.now() - performanceAt, process.hrtime.bigint() - bigint].join());
        });
        transport.send(id, { type: "self" });
        setTimeout(() => note(process.hrtime([seconds, nanos + 1]).join()), 2_000);
      },
      { untilMs: 2_100, network: { latency: { constant: 1_234 } } },
    );
    expect(notes[0]).toBe("0 0,25000000,25,25000000,0.025,true");
    expect(notes[1]).toMatch(/^\d 0,\d+,/);
    expect(notes[2]).toBe("2000 1,999999999");
  });

  it("begin anew with the process, while the machine's goes on", async () => {
    const notes: string[] = [];
    const world = hostedWorld({
      n1: () => setTimeout(() => notes.push([performance.now(), process.hrtime()[1] / 1e6].join()), 10),
    });
    world.at(50, () => world.cluster.kill("n1")).at(100, () => world.cluster.restart("n1"));
    await world.run(200);
    expect(notes).toEqual(["35,35", "35,135"]);
  });

  it("have an origin that fits the wall clock", async () => {
    const notes = await notesOf((note) => {
      setTimeout(() => note(performance.timeOrigin + performance.now() - Date.now()), 100);
      note(JSON.stringify(performance.toJSON()).includes(`"timeOrigin":${String(performance.timeOrigin)}`));
      note(performance.eventLoopUtilization().utilization);
    });
    expect(notes).toEqual(["0 true", "0 0", "100 0"]);
  });

  it("abort a signal after its time", async () => {
    const notes = await notesOf((note) => {
      const signal = AbortSignal.timeout(20);
      signal.addEventListener("abort", () => note((signal.reason as Error).name));
      try {
        AbortSignal.timeout(-1);
      } catch (error) {
        note((error as NodeJS.ErrnoException).code);
      }
    });
    expect(notes).toEqual(["0 ERR_OUT_OF_RANGE", "20 TimeoutError"]);
  });
});

describe("marks and measures of a process", () => {
  it("are its own, by its own clock", async () => {
    const notes = await notesOf((note) => {
      const mark = performance.mark("begin", { detail: { n: 1 } });
      note([mark.startTime, mark instanceof PerformanceMark, JSON.stringify(mark.detail)].join());
      setTimeout(() => {
        performance.mark("end");
        const measures = [
          performance.measure("all", "begin", "end"),
          performance.measure("from start"),
          performance.measure("given", { start: 5, duration: 10 }),
          performance.measure("back", { end: "end", duration: 10 }),
        ];
        for (const { name, startTime, duration } of measures) note([name, startTime, duration].join());
        note(
          performance
            .getEntries()
            .map(({ name }) => name)
            .join(),
        );
        note(performance.getEntriesByName("all", "measure").length);
        performance.clearMarks("begin");
        performance.clearMeasures();
        note(
          performance
            .getEntriesByType("mark")
            .map(({ name }) => name)
            .join(),
        );
        const Mark = ImportedMark as unknown as new (name: string, options?: object) => { startTime: number };
        note([new Mark("x").startTime, new Mark("x", { startTime: 3 }).startTime].join());
      }, 100);
    });
    expect(notes).toEqual(
      [
        `0 25,true,{"n":1}`,
        "all,25,100",
        "from start,0,125",
        "given,5,10",
        "back,115,10",
        "from start,given,begin,all,back,end",
        "1",
        "end",
        "125,3",
      ].map((note, i) => (i === 0 ? note : `100 ${note}`)),
    );
    expect(performance.getEntriesByName("begin")).toEqual([]);
  });

  it("are refused as the runtime refuses them", async () => {
    const notes = await notesOf((note) => {
      const calls = [
        () => performance.mark("nodeStart"),
        () => performance.mark("early", { startTime: -1 }),
        () => performance.measure("none", "unknown"),
      ];
      for (const call of calls)
        try {
          call();
        } catch (error) {
          note((error as Error).name);
        }
    });
    expect(notes).toEqual(["0 TypeError", "0 TypeError", "0 SyntaxError"]);
  });
});
