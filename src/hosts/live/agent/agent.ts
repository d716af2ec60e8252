// Runs inside each real Node.js process of a live run. It takes the run's requests, and appends its events to the journal.
import { writeSync } from "node:fs";
import { Socket } from "node:net";
import type { Message } from "../../../ports/transport.ts";
import {
  Decoder,
  encode,
  JOURNAL_FD,
  readMachineMicros,
  REQUESTS_FD,
  STALL_MIN_US,
  toErrorFacts,
} from "../protocol.ts";
import type { AgentEvent, AgentRequest, ProgramStart, Task } from "../protocol.ts";
import { installClocks } from "./clocks.ts";

/** Interval at which the process checks that it gets the processor. */
const PULSE_US = 50_000;
/** Captured before a clock fault or the program replaces it. */
const setRealTimeout = setTimeout;

export interface Agent {
  /** Unique in the run. */
  readonly number: number;
  readonly report: (event: AgentEvent) => void;
  /** Lets the process end when its task has nothing more to do. */
  readonly allowExit: () => void;
}

/** A task whose code is loaded. */
export interface PreparedTask {
  start?(node: ProgramStart): void | Promise<void>;
  control?(order: Message): void;
  /** The functions that the run may call. Their results must fit `structuredClone`. */
  readonly functions?: Readonly<Record<string, (...parameters: never[]) => unknown>>;
}

export function runAgent(prepare: (task: Task, agent: Agent) => Promise<PreparedTask>): void {
  const requests = new Socket({ fd: REQUESTS_FD, writable: false });
  const decoder = new Decoder<AgentRequest>();
  let number = -1;
  let task: PreparedTask = {};
  // One write appends one whole entry, whatever other processes write.
  const report = (event: AgentEvent): void => void writeSync(JOURNAL_FD, encode([number, readMachineMicros(), event]));
  const setClocks = installClocks(() => report({ type: "clock-read" }));
  const answer = async ({ call, name, parameters }: Extract<AgentRequest, { type: "call" }>): Promise<void> => {
    try {
      report({ type: "returned", call, value: await task.functions?.[name]?.(...(parameters as never[])) });
    } catch (error) {
      report({ type: "threw", call, error: toErrorFacts(error) });
    }
  };
  const handle = async (request: AgentRequest): Promise<void> => {
    switch (request.type) {
      case "prepare":
        number = request.number;
        task = await prepare(request.task, { number, report, allowExit: () => void requests.unref() });
        report({ type: "prepared" });
        break;
      case "start":
        watchPulse(report);
        await task.start?.(request.node);
        break;
      case "clock":
        setClocks(request.setting);
        break;
      case "control":
        task.control?.(request.order);
        break;
      case "call":
        void answer(request);
    }
  };
  let queue = Promise.resolve();
  requests.on("data", (bytes: Buffer) => {
    for (const request of decoder.add(bytes)) queue = queue.then(() => handle(request)).catch(throwUncaught);
  });
}

/** Reports each time that a timer is late by more than the process has computed. The first report covers the start of Node.js. */
function watchPulse(report: Agent["report"]): void {
  let dueUs = 0;
  let usedUs = 0;
  const check = (): void => {
    const nowUs = readMachineMicros();
    const { user, system } = process.cpuUsage();
    const delayUs = nowUs - dueUs - (user + system - usedUs);
    if (delayUs >= STALL_MIN_US) report({ type: "stalled", delayUs });
    dueUs = nowUs + PULSE_US;
    usedUs = user + system;
    setRealTimeout(check, PULSE_US / 1_000).unref();
  };
  check();
}

/** Makes an error an uncaught exception, as it would be without the agent's promises. */
export function throwUncaught(error: unknown): void {
  process.nextTick(() => {
    throw error;
  });
}
