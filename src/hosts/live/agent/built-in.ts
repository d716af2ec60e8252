// Runs a built-in program in a real process, on the adapters that it has in production: TCP, files, and the system's clocks and timers.
import { FsDisk } from "../../../ports/defaults/fs-disk.ts";
import { SystemClock } from "../../../ports/defaults/system-clock.ts";
import { SystemRandom } from "../../../ports/defaults/system-random.ts";
import { SystemTimers } from "../../../ports/defaults/system-timers.ts";
import { TcpTransport } from "../../../live/tcp-transport.ts";
import type { NodeEnv, Program, RunningProgram } from "../../../ports/node.ts";
import type { Timers } from "../../../ports/timers.ts";
import type { Message, MessageHandler, Transport } from "../../../ports/transport.ts";
import { toErrorFacts, type ProgramStart } from "../protocol.ts";
import type { Agent, PreparedTask } from "./agent.ts";
import { createObserver } from "./observer.ts";
import { createSocketMachine } from "./sockets.ts";

/** The port for the messages of programs. */
const PORT = 7000;

export function prepareProgram(program: Program<never>, agent: Agent): PreparedTask {
  let running: RunningProgram | undefined;
  process.on("uncaughtException", (error, origin) => {
    const isRejection = origin === "unhandledRejection";
    if (running?.caught?.(error, isRejection) === true) return;
    agent.report({ type: "uncaught", error: toErrorFacts(error), isRejection });
    process.exit(1);
  });
  process.on("SIGTERM", () => {
    running?.stop?.();
    setImmediate(() => process.exit(0));
  });
  return {
    async start(node) {
      const env = await createEnv(node, agent);
      running = program.start(env, node.config as never);
    },
    control: (order) => running?.control?.(order),
  };
}

async function createEnv(node: ProgramStart, agent: Agent): Promise<NodeEnv> {
  const { id } = node;
  const others = Object.entries(node.addresses).filter(([name]) => name !== id);
  const peers = Object.fromEntries(others.map(([name, address]) => [name, `${address}:${PORT}`]));
  const disk = await FsDisk.open(node.folder);
  // Only the nodes of this run can reach its network namespace.
  const transport = await TcpTransport.listen({ id, listen: `0.0.0.0:${PORT}`, peers, allowUnauthenticated: true });
  return {
    id,
    incarnation: node.incarnation,
    peers: node.peers,
    clock: new SystemClock(),
    timers: reportTimers(new SystemTimers(), agent),
    random: new SystemRandom(),
    transport: reportMessages(transport, agent),
    disk,
    observer: createObserver(agent),
    machine: createSocketMachine(node.addresses),
  };
}

function reportTimers(timers: Timers, { report }: Agent): Timers {
  return {
    create: (name, callback) =>
      timers.create(name, () => {
        report({ type: "timer", name });
        callback();
      }),
  };
}

/** Each message travels with a key, by which the run joins its two records. */
function reportMessages(transport: Transport, { number, report }: Agent): Transport {
  let subscriptions: readonly { readonly handler: MessageHandler }[] = [];
  let count = 0;
  transport.subscribe((from, { key, message }) => {
    report({ type: "delivered", key: key as string, from });
    for (const { handler } of subscriptions) handler(from, message as Message);
  });
  return {
    send(to, message) {
      const key = `${number}.${++count}`;
      report({ type: "sent", key, to, message });
      transport.send(to, { type: message.type, key, message });
    },
    subscribe(handler) {
      const own = { handler };
      subscriptions = [...subscriptions, own];
      return () => void (subscriptions = subscriptions.filter((other) => other !== own));
    },
  };
}
