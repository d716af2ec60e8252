import * as crypto from "node:crypto";
import { describe, expect, it } from "vitest";
import { notesOf, type Note } from "../everyday-node.ts";

const text = (key: crypto.KeyObject): string => JSON.stringify(key.export({ format: "jwk" }));

/** Every kind of key that a seed decides, proven by its use. */
function drawKeys(note: Note): void {
  const data = Buffer.from("signed");
  const pairs = [
    crypto.generateKeyPairSync("ed25519"),
    crypto.generateKeyPairSync("ec", { namedCurve: "P-256" }),
    crypto.generateKeyPairSync("ec", { namedCurve: "secp521r1" }),
    crypto.generateKeyPairSync("rsa", { modulusLength: 1_024 }),
  ];
  for (const { publicKey, privateKey } of pairs) {
    const algorithm = privateKey.asymmetricKeyType === "ed25519" ? null : "sha256";
    // Deterministic signatures only: others are random themselves.
    const isUsed = ["ed25519", "rsa"].includes(String(privateKey.asymmetricKeyType));
    note(isUsed && !crypto.verify(algorithm, data, publicKey, crypto.sign(algorithm, data, privateKey)));
    note(text(privateKey));
  }
  note(text(crypto.generateKeyPairSync("x25519").privateKey));
  note(text(crypto.generateKeySync("aes", { length: 256 })));
  note(crypto.generateKeySync("hmac", { length: 64 }).export().toString("hex"));
  note(crypto.generatePrimeSync(64, { bigint: true }));
  note(crypto.generatePrimeSync(32, { safe: true, bigint: true }));
  note(crypto.generatePrimeSync(40, { add: 12n, rem: 5n, bigint: true }) % 12n);
  const ecdh = crypto.createECDH("secp256k1");
  note(ecdh.generateKeys("hex", "compressed"));
  const other = crypto.createECDH("secp256k1");
  other.generateKeys();
  note(ecdh.computeSecret(other.getPublicKey()).equals(other.computeSecret(ecdh.getPublicKey())));
  crypto.generateKeyPair(
    "ed25519",
    { publicKeyEncoding: { type: "spki", format: "pem" }, privateKeyEncoding: { type: "pkcs8", format: "pem" } },
    (_error, publicKey) => note(`later ${publicKey.slice(0, 26)}`),
  );
}

describe("keys of a node", () => {
  it("are the seed's, and work", async () => {
    const first = await notesOf(drawKeys);
    const again = await notesOf(drawKeys);
    const other = await notesOf(drawKeys, { seed: "2" });
    expect(again).toEqual(first);
    const same = first.filter((note) => other.includes(note));
    expect(same).toEqual([
      ...Array.from({ length: 4 }, () => "0 false"),
      "0 5",
      "0 true",
      "0 later -----BEGIN PUBLIC KEY-----",
    ]);
    expect(first).toHaveLength(17);
  });

  it("leave the simulation where only the runtime can make them", async () => {
    const run = notesOf(() => crypto.generateKeyPairSync("rsa-pss", { modulusLength: 512 }));
    await expect(run).rejects.toMatchObject({ code: "ESCAPE", facts: { api: "node:crypto.generateKeyPairSync" } });
  });
});
