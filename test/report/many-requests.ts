import { ORIGINS_VERSION } from "../../src/trace/origins.ts";
import type { RunResult } from "../../src/results/result.ts";
import { TraceWriter } from "../../src/trace/trace-writer.ts";
import type { Trace } from "../../src/trace/trace.ts";
import { syntheticRun } from "./synthetic.ts";

const PORT = 40_000;

/** A service's run, written straight into a trace: each request has its own path, Redis command and printed line. */
export function manyRequests(count: number): { readonly trace: Trace; readonly result: RunResult } {
  const writer = new TraceWriter({ keep: true });
  const sent = new Map<string, number>();
  const send = (from: string, to: string, sport: number, dport: number, data = "", type = "tcp.data"): number => {
    const seq = sent.get(from + to) ?? 0;
    const message = { type, sport, dport, seq, data };
    sent.set(from + to, seq + data.length);
    const id = writer.sent(from, to, message);
    writer.time += 500 + ((id * 7_919) % 1_500);
    return (writer.cause = writer.delivered(to, from, id, message));
  };
  send("c1", "api", PORT, 80, "", "tcp.connect");
  send("api", "cache", PORT, 6379, "", "tcp.connect");
  const [tasks, calls, points] = [[], [], []] as [object[], object[], object[]];
  for (let task = 0; task < count; task++) {
    const name = `POST /orders/${task}/pay`;
    const body = `{"amount":${task % 977}}`;
    const key = `order:${task}`;
    writer.cause = -1;
    const head = `${name} HTTP/1.1\r\nhost: api\r\nauthorization: Bearer session-${task % 500}-of-a-user`;
    const record = send("c1", "api", PORT, 80, `${head}\r\ncontent-length: ${body.length}\r\n\r\n${body}`);
    tasks.push({ node: "api", kind: "request", name, time: writer.time, record, caller: { node: "c1", port: PORT } });
    send("api", "cache", PORT, 6379, `*2\r\n$4\r\nINCR\r\n$${key.length}\r\n${key}\r\n`);
    calls.push({ from: "api", port: PORT, to: "cache", index: task, task, stack: [{ file: "api.js", line: 7 }] });
    send("cache", "api", 6379, PORT, ":1\r\n");
    points.push({ record: writer.point(0, "api", "stdout", { text: `paid ${task}` }), task, stack: [] });
    const status = task % 100 === 50 ? "503 Service Unavailable" : "200 OK";
    send("api", "c1", 80, PORT, `HTTP/1.1 ${status}\r\ncontent-length: 0\r\n\r\n`);
  }
  const trace = writer.trace as Trace;
  const digest = writer.digest();
  Object.assign(trace, { origins: { schema: ORIGINS_VERSION, digest, tasks, calls, points, faults: [], sources: {} } });
  const roles = [
    ["api", "node"],
    ["cache", "node"],
    ["c1", "client"],
  ] as const;
  const nodes = roles.map(([id, role]) => ({ id, role, program: id, config: null }));
  const { result } = syntheticRun({ seconds: 1 });
  return { trace, result: { ...result, nodes, endTime: writer.time, story: [], verdicts: [], faults: [], digest } };
}
