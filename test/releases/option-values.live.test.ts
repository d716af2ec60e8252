// Each value of an option that 0.7.0 ran with still works. CHECKOUT names another built checkout to test.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Redis } from "ioredis";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { RedisServer } from "../contract/redis-server.ts";
import { loadBuild, useWith, VALUES } from "./option-values.mjs";
import { CHECKOUT } from "./releases.ts";

const ran = JSON.parse(readFileSync(join(import.meta.dirname, "0.7.0/option-values.json"), "utf8")) as Record<
  string,
  string
>;

const OBJECTS = ["[]", "{}", "[1,2]", 'Set("b")'];
const NO_CALLBACKS = Object.keys(VALUES).filter((text) => VALUES[text]);

/** 0.7.0 threw no error in a short use, but the option never had its effect. These are refused by name. */
const NEVER_WORKED: Readonly<Record<string, readonly string[]>> = {
  // The token could be below the bound.
  "acquire above": ['"word"', ...OBJECTS],
  "FencingGuard highest": ['Set("b")'],
  // The error of each call was swallowed.
  "CircuitBreaker isIgnored": NO_CALLBACKS,
  "WriteFence onChange": NO_CALLBACKS,
  "watch onEvent": NO_CALLBACKS,
  // The watch failed when it first read the time, which is at a split-brain.
  "watch clock": Object.keys(VALUES),
  // Each letter was a peer.
  "PingFailureDetector peers": ['"0"', '"200"', '"word"'],
  // No peer was ever reported down.
  "PingFailureDetector heartbeatMs": ["0"],
  "PingFailureDetector heartbeatTimeoutFactor": ["-1", "true"],
  // These are no times and no names.
  "PingFailureDetector electionTimeoutMs": ["true"],
  "PingFailureDetector restMs": ['"word"', "true", ...OBJECTS],
  "watch electionTimeoutMs": ["-1", '"word"', "true", ...OBJECTS],
  "HlcClock maxForwardJumpMs": ["true"],
  "HlcClock.open maxForwardJumpMs": ["true"],
  "HlcClock nodeId": ["true", "false"],
  "HlcClock.open nodeId": ["true", "false"],
};

const build = await loadBuild(CHECKOUT);
let server: RedisServer;
let redis: Redis;

beforeAll(async () => {
  vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  server = await RedisServer.start();
  redis = new Redis({ host: "127.0.0.1", port: server.port });
});
afterAll(async () => {
  redis.disconnect();
  await server.stop();
});

/** The error of each value that gave one. */
async function listErrors(place: string, texts: readonly string[]): Promise<Record<string, string>> {
  const errors: Record<string, string> = {};
  const use = (text: string) =>
    useWith({ ...build, redis }, place, text).catch((error: unknown) => (errors[text] = String(error)));
  await Promise.all(texts.map(use));
  return errors;
}

const working = Object.entries(ran)
  .map(([place, listed]) => {
    const texts = listed === "any" ? Object.keys(VALUES) : listed.split(" ");
    return { place, texts: texts.filter((text) => NEVER_WORKED[place]?.includes(text) !== true) };
  })
  .filter(({ texts }) => texts.length > 0);

it.each(working)("$place works with the values of 0.7.0", async ({ place, texts }) => {
  expect(await listErrors(place, texts)).toEqual({});
});

it.each(Object.entries(NEVER_WORKED))("%s refuses the values that never worked", async (place, texts) => {
  const refusal: unknown = expect.stringContaining(`Invalid option ${place.split(" ")[1]} of`);
  expect(await listErrors(place, texts)).toEqual(Object.fromEntries(texts.map((text) => [text, refusal])));
});
