import { once } from "node:events";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, it } from "vitest";
import { withTimeLimit } from "../../src/runner/time-limit.ts";

it("aborts at its limit, even after a garbage collection", async () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const signal = withTimeLimit(100, new AbortController().signal);
  const aborted = once(signal, "abort");
  await setImmediate();
  collect();
  await aborted;
  expect(signal.reason.name).toBe("TimeoutError");
});

it("aborts with the other signal", () => {
  const other = new AbortController();
  const signal = withTimeLimit(60_000, other.signal);
  other.abort("interrupted");
  expect(signal.reason).toBe("interrupted");
});
