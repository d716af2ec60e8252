import { Redis } from "ioredis";
import Redlock from "redlock";
import { LEASE_MS } from "./config.mjs";
import { report } from "./log.mjs";

// Redlock repeats a failed extension without a pause, so a command must not fail at once while Redis is down.
const redis = new Redis("redis://locks", { commandTimeout: LEASE_MS / 4 }).on("error", report);
await new Promise((resolve) => redis.once("ready", resolve));
const redlock = new Redlock([redis], { retryCount: 0, automaticExtensionThreshold: LEASE_MS / 2 });
redlock.on("error", () => {});

export async function withLock(key, work) {
  let isGranted = false;
  try {
    await redlock.using([key], LEASE_MS, (signal) => {
      isGranted = true;
      return work({ signal, isHeld: () => !signal.aborted });
    });
    return "done";
  } catch (error) {
    if (isGranted) throw error;
    return redis.status === "ready" ? "busy" : "unavailable";
  }
}
