import { describe, expect, it } from "vitest";
import type { Machine, MachineEnv, MachineService, ServiceDefinition } from "../../../src/ports/machine.ts";
import type { NodeEnv, NodeId } from "../../../src/ports/node.ts";
import type { Message } from "../../../src/ports/transport.ts";
import { idle, TestWorld } from "../world.ts";

const n2 = "n2" as NodeId;

/** A protocol whose service answers each `ping`, and notifies its process. */
interface Echo extends MachineService {
  onText: (text: string) => void;
  say(to: NodeId, text: string): void;
}

function echoOf(log: string[]): ServiceDefinition<Echo> {
  return {
    protocol: "echo",
    start: (env: MachineEnv) => {
      const note = (what: string): void => {
        log.push(`${String(env.clock.monotonic())} ${env.id} ${what}`);
      };
      const say = (to: NodeId, text: string): void => {
        env.send(to, { type: "echo.text", text });
      };
      const echo: Echo = {
        onText: () => undefined,
        say,
        receive: (from, message: Message) => {
          const text = message["text"] as string;
          note(`machine ${text}`);
          env.wake(() => {
            note(`process ${text}`);
            echo.onText(text);
          });
          if (text === "ping") say(from, "pong");
        },
        onProcessEnd: () => {
          note("ended");
        },
      };
      return echo;
    },
  };
}

describe("a machine's service", () => {
  const setUp = (): { world: TestWorld; log: string[] } => {
    const log: string[] = [];
    const definition = echoOf(log);
    const machineOf = (env: NodeEnv): Machine => env.machine as Machine;
    const world = new TestWorld({
      n1: (env) => {
        const echo = machineOf(env).service(definition);
        const timer = env.timers.create("ping", () => {
          timer.arm(100);
          echo.say(n2, "ping");
        });
        timer.arm(100);
      },
      n2: idle,
    });
    return { world, log };
  };

  it("answers on every machine once one has it, and tells its process", async () => {
    const { world, log } = setUp();
    await world.run(150);
    expect(log).toEqual(["101 n2 machine ping", "101 n2 process ping", "102 n1 machine pong", "102 n1 process pong"]);
  });

  it("answers for a process that is paused, which hears of it late", async () => {
    const { world, log } = setUp();
    world.at(50, () => world.cluster.pause(n2));
    world.at(150, () => world.cluster.resume(n2));
    await world.run(160);
    expect(log).toEqual(["101 n2 machine ping", "102 n1 machine pong", "102 n1 process pong", "150 n2 process ping"]);
  });

  it("stands still with a machine that is paused as a whole", async () => {
    const { world, log } = setUp();
    // The first message makes the service.
    world.at(150, () => world.cluster.pause(n2, true));
    world.at(250, () => world.cluster.resume(n2));
    await world.run(260);
    expect(log.slice(4)).toEqual([
      "250 n2 machine ping",
      "250 n2 process ping",
      "251 n1 machine pong",
      "251 n1 process pong",
    ]);
  });

  it("outlives the process, hears of its end, and is gone without power", async () => {
    const { world, log } = setUp();
    world.at(150, () => world.cluster.kill(n2));
    world.at(250, () => world.cluster.crash(n2));
    await world.run(350);
    expect(log.slice(4)).toEqual(["150 n2 ended", "201 n2 machine ping", "202 n1 machine pong", "202 n1 process pong"]);
    expect(world.records("dropped")).toMatchObject([{ node: "n2", reason: "crashed" }]);
  });
});
