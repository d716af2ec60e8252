import { expect, it } from "vitest";
import { TraceWriter } from "../../src/trace/trace-writer.ts";

it("keeps no records of a run that has more than fit, and tells the same digest", () => {
  const short = new TraceWriter({ keep: true, keptMax: 3 });
  const whole = new TraceWriter({ keep: true });
  const write = (value: string): void => {
    for (const trace of [short, whole]) trace.state(0, "n1", "mood", value);
  };
  for (const value of ["a", "b", "c"]) write(value);
  expect(short.trace?.count).toBe(3);
  write("d");
  expect([short.trace, short.count, short.digest()]).toEqual([undefined, 4, whole.digest()]);
});
