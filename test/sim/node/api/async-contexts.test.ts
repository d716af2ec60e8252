import { AsyncLocalStorage } from "node:async_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import type { NodeEnv } from "../../../../src/ports/node.ts";
import { notesOf } from "./everyday-node.ts";
import { hostedWorld } from "./hosts.ts";

describe("AsyncLocalStorage of a node", () => {
  it("keeps its store over timers, immediates, signals and promises", async () => {
    const notes = await notesOf((note) => {
      const storage = new AsyncLocalStorage<string>();
      const tell = (what: string) => (): void => {
        note(`${what} ${String(storage.getStore())}`);
      };
      setTimeout(tell("set before"), 1);
      storage.run("a", () => {
        setImmediate(tell("immediate"));
        setTimeout(tell("timeout"), 2);
        const interval = setInterval(() => {
          tell("interval")();
          clearInterval(interval);
          setTimeout(tell("set by it"), 1);
        }, 3);
        AbortSignal.timeout(5).addEventListener("abort", tell("signal"));
        void sleep(6).then(tell("promise"));
        process.nextTick(tell("tick"));
      });
      storage.run("b", () => setTimeout(tell("other"), 2));
      setTimeout(tell("set after"), 7);
    });
    expect(notes).toEqual([
      "0 tick a",
      "0 immediate a",
      "1 set before undefined",
      "2 timeout a",
      "2 other b",
      "3 interval a",
      "4 set by it a",
      "5 signal a",
      "6 promise a",
      "7 set after undefined",
    ]);
  });

  it.each(["tick", "turn"] as const)(
    "leaves nothing of `enterWith` to later events or other nodes (%s)",
    async (drain) => {
      const notes: string[] = [];
      const storage = new AsyncLocalStorage<string>();
      const body = ({ id }: NodeEnv): void => {
        const note = (what: string): void => void notes.push(`${id} ${what} ${String(storage.getStore())}`);
        setTimeout(() => note("first"), 1);
        setTimeout(() => {
          note("before");
          storage.enterWith(id);
          setTimeout(() => note("later"), 1);
        }, 2);
        setTimeout(() => note("last"), 4);
      };
      await hostedWorld({ n1: body, n2: body }, { kernel: { drain } }).run(10);
      const of = (id: string): string[] => notes.filter((line) => line.startsWith(id));
      for (const id of ["n1", "n2"])
        expect(of(id)).toEqual([
          `${id} first undefined`,
          `${id} before undefined`,
          `${id} later ${id}`,
          `${id} last undefined`,
        ]);
    },
  );
});
