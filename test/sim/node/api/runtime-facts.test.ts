import Module from "node:module";
import { monitorEventLoopDelay, PerformanceObserver as ImportedObserver } from "node:perf_hooks";
import tty from "node:tty";
import v8 from "node:v8";
import * as threads from "node:worker_threads";
import { describe, expect, it } from "vitest";
import { notesOf } from "./everyday-node.ts";

describe("what a program learns of its runtime", () => {
  it("is the same behind a terminal, in a thread and in a test runner", async () => {
    const before = process.title;
    const notes = await notesOf((note) => {
      const { isMainThread, threadId, parentPort, workerData } = threads;
      note([isMainThread, threadId, parentPort, workerData, tty.isatty(1)].map(String).join());
      note([process.argv.join(" "), process.execArgv.length, process.title].join());
      process.title = "mine";
      note(process.title);
      note(v8.getHeapStatistics().total_heap_size === process.memoryUsage().heapTotal);
      note(
        JSON.stringify(
          (Module as unknown as { enableCompileCache?(): object }).enableCompileCache?.() ?? { status: 3 },
        ),
      );
    });
    expect(notes.map((note) => note.slice(2))).toEqual([
      "true,0,null,null,false",
      "/usr/local/bin/node /program.js,0,node",
      "mine",
      "true",
      `{"status":3}`,
    ]);
    expect(process.title).toBe(before);
  });

  it("is what it marked itself, and a loop that is never late", async () => {
    const notes = await notesOf((note) => {
      const observer = new ImportedObserver((list) => {
        note(
          list
            .getEntries()
            .map(({ name }) => name)
            .join(),
        );
      });
      performance.mark("before");
      observer.observe({ type: "mark", buffered: true });
      performance.mark("after");
      setTimeout(() => {
        performance.mark("later");
        note(observer.takeRecords().length);
        observer.disconnect();
        performance.mark("unseen");
      }, 10);
      const delays = monitorEventLoopDelay();
      note([delays.enable(), Math.round(delays.max / 1e6), delays.disable()].join());
      const event = new Event("x");
      setTimeout(() => note(event.timeStamp === performance.now()), 5);
    });
    expect(notes).toEqual(["0 true,0,true", "0 before,after", "5 true", "10 1"]);
  });

  it("is what a blob holds, in the event that asks for it", async () => {
    const notes = await notesOf(async (note) => {
      const blob = new Blob(["a", new Uint8Array([98, 99])]);
      note(await blob.text());
      const parts: string[] = [];
      for await (const part of blob.stream()) parts.push(Buffer.from(part).toString());
      note(parts.join(""));
      note(await new Response(new Blob([]).stream()).text());
    });
    expect(notes).toEqual(["0 abc", "0 abc", "0 "]);
  });
});
