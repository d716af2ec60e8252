import * as crypto from "node:crypto";
import { describe, expect, it } from "vitest";
import { notesOf, type Note } from "../everyday-node.ts";

const data = Buffer.from("what is signed");

/** Signs with every kind of key whose signatures are random, and notes whether Node.js takes them for right. */
function signAll(note: Note): void {
  const told = (name: string, signature: Buffer, isRight: boolean): void => {
    note(`${name} ${String(isRight)} ${signature.toString("hex")}`);
  };
  for (const [namedCurve, hash] of [
    ["P-256", "sha256"],
    ["P-384", "sha384"],
    ["P-521", "sha512"],
    ["secp256k1", "sha512"],
    ["P-521", "sha1"],
  ] as [string, string][]) {
    const { publicKey, privateKey } = crypto.generateKeyPairSync("ec", { namedCurve });
    for (const dsaEncoding of ["der", "ieee-p1363"] as const) {
      const signature = crypto.sign(hash, data, { key: privateKey, dsaEncoding });
      told(namedCurve, signature, crypto.verify(hash, data, { key: publicKey, dsaEncoding }, signature));
    }
    const pem = privateKey.export({ type: "pkcs8", format: "pem" });
    const streamed = crypto.createSign(hash).update("what is ").update("signed").sign(pem, "base64");
    told(
      `${namedCurve} streamed`,
      Buffer.from(streamed, "base64"),
      crypto.createVerify(hash).update(data).verify(publicKey, streamed, "base64"),
    );
  }
  const { publicKey, privateKey } = crypto.generateKeyPairSync("rsa", { modulusLength: 1_025 });
  const padding = crypto.constants.RSA_PKCS1_PSS_PADDING;
  for (const saltLength of [crypto.constants.RSA_PSS_SALTLEN_DIGEST, crypto.constants.RSA_PSS_SALTLEN_MAX_SIGN, 20]) {
    const signature = crypto.sign("sha256", data, { key: privateKey, padding, saltLength });
    told("pss", signature, crypto.verify("sha256", data, { key: publicKey, padding }, signature));
  }
  const encrypted = crypto.publicEncrypt({ key: publicKey, oaepHash: "sha256" }, data);
  told("oaep", encrypted, crypto.privateDecrypt({ key: privateKey, oaepHash: "sha256" }, encrypted).equals(data));
  crypto.sign("sha256", data, privateKey, (_error, signature) => {
    told("later", signature, crypto.verify("sha256", data, publicKey, signature));
  });
}

describe("signatures of a node", () => {
  it("are right, and the seed's where the runtime puts in random numbers", async () => {
    const first = await notesOf(signAll);
    expect(first.filter((note) => !note.includes(" true "))).toEqual([]);
    expect(first).toHaveLength(20);
    expect(new Set(first).size).toBe(20);
    expect(await notesOf(signAll)).toEqual(first);
  });

  it("are those of the runtime where these are always the same", async () => {
    const { privateKey } = crypto.generateKeyPairSync("rsa", { modulusLength: 1_024 });
    const sign = (): string => crypto.createSign("RSA-SHA256").update(data).sign(privateKey, "hex");
    const real = sign();
    expect(await notesOf((note) => note(sign()))).toEqual([`0 ${real}`]);
  });
});
