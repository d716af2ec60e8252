import { pbkdf2Sync, randomUUID, scryptSync } from "node:crypto";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import {
  createBcryptRounds,
  HASHES_MAX,
  passwordHashes,
} from "../../../../../src/sim/node/api/codecs/password-hashes.ts";
import { HostedWorld, programFiles } from "../../loader/hosted-world.ts";

/** The shim of a function, around the real one, whose calls are counted. */
function shimmed(name: "scryptSync" | "pbkdf2Sync") {
  const real = vi.fn((name === "scryptSync" ? scryptSync : pbkdf2Sync) as (...args: readonly unknown[]) => Buffer);
  const shim = passwordHashes()[`node:crypto.${name}`];
  return { real, call: (...args: unknown[]) => shim?.(args, real, undefined) as Buffer };
}

describe("password hashes", () => {
  it("are true in every form, and a run that finds them remembered has the same digest", async () => {
    const salt = randomUUID();
    const main = `
      import crypto from "node:crypto";
      import { promisify } from "node:util";
      const show = (bytes) => console.log(Buffer.from(bytes).toString("hex"));
      show(await promisify(crypto.scrypt)("a", "${salt}", 8, { N: 1024 }));
      show(crypto.scryptSync("a", "${salt}", 8, { N: 1024 }));
      show(await promisify(crypto.pbkdf2)("a", "${salt}", 9000, 8, "sha256"));
      show(crypto.pbkdf2Sync("a", "${salt}", 9000, 8, "sha256"));
      const key = await crypto.subtle.importKey("raw", Buffer.from("a"), "PBKDF2", false, ["deriveBits"]);
      const how = { name: "PBKDF2", salt: Buffer.from("${salt}"), iterations: 9000, hash: "SHA-256" };
      show(await crypto.subtle.deriveBits(how, key, 64));`;
    const file = join(programFiles({ "main.mjs": main }), "main.mjs");
    const cold = await new HostedWorld(file).run(100);
    const warm = await new HostedWorld(file).run(100);
    const scrypt = scryptSync("a", salt, 8, { N: 1024 }).toString("hex");
    const pbkdf2 = pbkdf2Sync("a", salt, 9000, 8, "sha256").toString("hex");
    expect(cold.printed.map((line) => line.split(" ")[2])).toEqual([scrypt, scrypt, pbkdf2, pbkdf2, pbkdf2]);
    expect([warm.digest, warm.printed]).toEqual([cold.digest, cold.printed]);
    const first = shimmed("scryptSync");
    const second = shimmed("pbkdf2Sync");
    first.call("a", salt, 8, { N: 1024 });
    second.call("a", salt, 9000, 8, "sha256");
    expect([...first.real.mock.calls, ...second.real.mock.calls]).toEqual([]);
  });

  it("differ with each input", () => {
    const { call } = shimmed("scryptSync");
    const inputs: Parameters<typeof scryptSync>[] = [
      ["ab", "c", 8, { N: 2 }],
      ["a", "bc", 8, { N: 2 }],
      ["a", "bc", 9, { N: 2 }],
      ["a", "bc", 8, { N: 4 }],
      ["a", "bc", 8, { cost: 8 }],
      ["a", "bc", 8, { N: 2, r: 2 }],
      ["a", "bc", 8, { N: 2, p: 2 }],
      [new Uint16Array([1]), "bc", 8, { N: 2 }],
      [new Uint16Array([2]), "bc", 8, { N: 2 }],
      [Buffer.from("xy").subarray(0, 1), "bc", 8, { N: 2 }],
      [Buffer.from("xy").subarray(1), "bc", 8, { N: 2 }],
    ];
    for (const args of [...inputs, ...inputs]) expect(call(...args)).toEqual(scryptSync(...args));
    expect(() => call("a", "bc", 8, { N: 2, maxmem: 1 })).toThrow(/Invalid scrypt params/);
    expect(() => call("a", "bc", "8", { N: 2 })).toThrow(/keylen/);
  });

  it("stay true when a program wipes its key", () => {
    const { call } = shimmed("pbkdf2Sync");
    const args = ["a", randomUUID(), 1, 8, "sha1"] as const;
    for (let i = 0; i < 2; i++) call(...args).fill(0);
    expect([call(...args), call(...args).buffer.byteLength]).toEqual([pbkdf2Sync(...args), 8]);
  });

  it("are forgotten beyond a bound, the least recently used first", () => {
    const { call, real } = shimmed("pbkdf2Sync");
    const salt = randomUUID();
    const hash = (i: number) => call(`${i}`, salt, 1, 8, "sha1");
    for (let i = 0; i <= HASHES_MAX; i++) hash(i);
    real.mockClear();
    for (const i of [1, 0, 1]) hash(i);
    expect(real.mock.calls.map(([password]) => password)).toEqual(["0"]);
  });

  it("of bcryptjs are remembered only after their last round", () => {
    const salt = [...Buffer.from(randomUUID())];
    const run = (steps: number) => {
      const P = new Int32Array(1);
      const S = new Int32Array(1);
      const expand = vi.fn(() => P.set([(P[0] as number) + 1]));
      const step = createBcryptRounds({ password: [1], salt, rounds: 4, P, S, expand });
      for (let i = 0; i < steps; i++) step();
      return { state: P[0], work: expand.mock.calls.length };
    };
    expect([run(3), run(4), run(4)]).toEqual([
      { state: 6, work: 6 },
      { state: 8, work: 8 },
      { state: 8, work: 0 },
    ]);
  });
});
