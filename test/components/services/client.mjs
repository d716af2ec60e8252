// The store as the three services call it: through a breaker, and with the stamps of a hybrid clock.
import { CircuitBreaker } from "faultline/components/circuit-breaker";
import { decodeStamp, encodeStamp, HlcClock } from "faultline/components/hlc";

const { MISUSE, DURABLE_CLOCK } = process.env;
const settings = { name: "store", failureThreshold: 3, callTimeoutMs: 300, recoveryTimeoutMs: 700 };
const shared = new CircuitBreaker(settings);
const clockOptions = MISUSE === "same-clock-name" ? { nodeId: "service" } : {};
const hlc = DURABLE_CLOCK ? await HlcClock.open(clockOptions) : new HlcClock(clockOptions);

export async function post(path, body, signal = AbortSignal.timeout(400)) {
  const response = await fetch(`http://store${path}`, { method: "POST", body: JSON.stringify(body), signal });
  return { status: response.status, ...(await response.json()) };
}

/** Never rejects. */
export async function write(key, token) {
  const breaker = MISUSE === "breaker-per-call" ? new CircuitBreaker(settings) : shared;
  try {
    const body = { key, token: String(token), stamp: encodeStamp(await hlc.nowWhenDurable()) };
    const call =
      MISUSE === "breaker-sees-no-errors"
        ? () => void post("/write", body).catch(() => {})
        : (signal) => post("/write", body, signal);
    const { stamp } = await breaker.call(call);
    if (stamp !== undefined && MISUSE !== "ignores-stamps") await hlc.receiveWhenDurable(decodeStamp(stamp));
  } catch {
    // The next write tries again.
  }
}
