import crypto from "node:crypto";
import type { Transform } from "node:stream";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import zlib from "node:zlib";
import { describe, expect, it } from "vitest";
import type { NodeEnv } from "../../../../../src/ports/node.ts";
import { hostedWorld } from "../hosts.ts";

/** Runs this as a node's program. @returns what it gave; what it throws ends the test. */
async function onNode<T>(work: (env: NodeEnv) => Promise<T>): Promise<T> {
  const results: Promise<T>[] = [];
  const world = hostedWorld({
    n1: (env) => {
      results.push(work(env));
    },
  });
  await world.run(1_000);
  return Promise.race([...results, Promise.reject(new Error("The node's work did not end."))]);
}

/** A stream by its class, which the types of Node do not know. */
function made(name: string): Transform & zlib.Zlib {
  const type = Reflect.get(zlib, name) as new () => Transform & zlib.Zlib;
  return new type();
}

describe("zlib on a node", () => {
  it("calls back in a later event", async () => {
    const order = await onNode(async () => {
      const seen: string[] = [];
      await new Promise<void>((resolve) => {
        zlib.gzip("text", (error, packed) => {
          seen.push(`packed ${String(error)} ${zlib.gunzipSync(packed).toString()}`);
          resolve();
        });
        queueMicrotask(() => seen.push("microtask"));
      });
      return seen;
    });
    expect(order).toEqual(["microtask", "packed null text"]);
  });

  it("reports broken data to the callback, and throws for a wrong argument", async () => {
    const seen = await onNode(async () => {
      const broken = await promisify(zlib.gunzip)(Buffer.from("no gzip")).catch((error: unknown) => error);
      let misuse: unknown;
      try {
        zlib.gzip(7 as unknown as string, () => undefined);
      } catch (error) {
        misuse = error;
      }
      return [broken, misuse];
    });
    expect(seen).toMatchObject([{ code: "Z_DATA_ERROR" }, { code: "ERR_INVALID_ARG_TYPE" }]);
  });

  it.each<[string, () => Transform & zlib.Zlib, () => Transform]>([
    ["gzip", () => zlib.createGzip(), () => zlib.createGunzip()],
    ["brotli", () => zlib.createBrotliCompress(), () => zlib.createBrotliDecompress()],
    ["deflate, by class", () => made("Deflate"), () => made("Inflate")],
  ])("streams through %s", async (_name, pack, unpack) => {
    // Many times the size of an engine's buffer.
    const long = Array.from({ length: 40_000 }, (_, i) => String(i * i)).join(" ");
    const given = await onNode(async () => {
      const packed = pack();
      const whole = text(packed.pipe(unpack()));
      packed.write(long.slice(0, 100_000));
      packed.end(long.slice(100_000));
      return whole;
    });
    expect(given).toBe(long);
  });

  it("flushes a stream that goes on", async () => {
    const given = await onNode(
      () =>
        new Promise((resolve) => {
          const packed = zlib.createGzip();
          packed.pipe(zlib.createGunzip()).once("data", (piece: Buffer) => {
            resolve(piece.toString());
          });
          packed.write("event: 1");
          packed.flush();
        }),
    );
    expect(given).toBe("event: 1");
  });
});

describe("crypto on a node", () => {
  it("derives keys and signs as the runtime does", async () => {
    const { privateKey, publicKey } = crypto.generateKeyPairSync("ed25519");
    const given = await onNode(async () => {
      const key = await promisify(crypto.pbkdf2)("secret", "salt", 10, 16, "sha256");
      const stretched = await promisify<Buffer>((done) => {
        crypto.scrypt("secret", "salt", 16, { N: 16 }, done);
      })();
      const signature = await promisify<Buffer>((done) => {
        crypto.sign(null, key, privateKey, done);
      })();
      const isRight = await promisify<boolean>((done) => {
        crypto.verify(null, key, publicKey, signature, done);
      })();
      return [key, stretched, isRight];
    });
    expect(given).toEqual([
      crypto.pbkdf2Sync("secret", "salt", 10, 16, "sha256"),
      crypto.scryptSync("secret", "salt", 16, { N: 16 }),
      true,
    ]);
  });
});

describe("WebAssembly on a node", () => {
  // An empty module.
  const bytes = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
  interface Wasm {
    compile(bytes: Uint8Array): Promise<object>;
    instantiate(source: unknown): Promise<{ exports?: object; instance?: object }>;
  }
  const { WebAssembly: wasm } = globalThis as unknown as { readonly WebAssembly: Wasm };

  it("compiles and instantiates, and rejects what is no module", async () => {
    const given = await onNode(async () => [
      Object.keys(await wasm.instantiate(bytes)),
      (await wasm.instantiate(await wasm.compile(bytes))).exports,
      await wasm.compile(new Uint8Array(3)).catch((error: unknown) => (error as Error).name),
    ]);
    expect(given).toEqual([["module", "instance"], {}, "CompileError"]);
  });
});

describe("crypto.subtle on a node", () => {
  const { subtle } = crypto.webcrypto;
  const text = new TextEncoder().encode("text");

  it("gives what the runtime gives", async () => {
    const work = async (): Promise<unknown[]> => {
      const secret = new Uint8Array(32).fill(7);
      const mac = { name: "HMAC", hash: "SHA-256" };
      const hmac = await subtle.importKey("raw", secret, mac, true, ["sign", "verify"]);
      const signature = await subtle.sign("HMAC", hmac, text);
      const aes = await subtle.importKey("raw", secret, "AES-GCM", false, ["encrypt", "decrypt"]);
      const sealing = { name: "AES-GCM", iv: new Uint8Array(12), additionalData: text };
      const sealed = await subtle.encrypt(sealing, aes, text);
      const password = await subtle.importKey("raw", text, "PBKDF2", false, ["deriveBits"]);
      const stretching = { name: "PBKDF2", hash: "SHA-512", salt: secret, iterations: 3 };
      const given = [
        await subtle.digest("SHA-384", text),
        signature,
        sealed,
        await subtle.decrypt(sealing, aes, sealed),
        await subtle.deriveBits(stretching, password, 128),
        await subtle.exportKey("raw", hmac),
      ];
      const isRight = await subtle.verify("HMAC", hmac, signature, text);
      return [...given.map((bytes) => Buffer.from(bytes).toString("hex")), isRight];
    };
    expect(await onNode(work)).toEqual(await work());
  });

  it("makes keys by the node's randomness, the same for one seed", async () => {
    const work = async (): Promise<unknown[]> => {
      const pair = (await subtle.generateKey("Ed25519", true, ["sign", "verify"])) as crypto.webcrypto.CryptoKeyPair;
      const signature = await subtle.sign("Ed25519", pair.privateKey, text);
      const isRight = await subtle.verify("Ed25519", pair.publicKey, signature, text);
      const key = await subtle.generateKey({ name: "AES-CBC", length: 256 }, true, ["encrypt"]);
      return [Buffer.from(signature).toString("hex"), isRight, (await subtle.exportKey("jwk", key)).k];
    };
    const first = await onNode(work);
    expect(first[1]).toBe(true);
    expect(await onNode(work)).toEqual(first);
  });
});
