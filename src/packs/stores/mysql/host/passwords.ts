// A client's proofs of its password, for mysql_native_password and caching_sha2_password. Bytes are Latin-1 strings.
import { createHash } from "node:crypto";
import { encodeInteger } from "../protocol/packets.ts";

export const SHA2_PLUGIN = "caching_sha2_password";
const SHA1_BYTES = 20;

/** Returns the first answer to the server's nonce. */
export function provePassword(plugin: string, { password, nonce }: Challenge): string {
  if (password === "") return "";
  const name = plugin === SHA2_PLUGIN ? "sha256" : "sha1";
  const once = hash(name, password);
  const twice = hash(name, once);
  return xor(once, hash(name, plugin === SHA2_PLUGIN ? twice + nonce : nonce + twice));
}

export interface Challenge {
  readonly password: string;
  readonly nonce: string;
}

/**
 * Encrypts a password for a server that has not cached it: RSA-OAEP with SHA-1 (RFC 8017, 7.1.1). The nonce is the seed of the
 * padding, so that equal runs have equal bytes.
 *
 * @param publicKey  PEM of an RSA key with the exponent 65537, as the server generates it.
 */
export function encryptPassword(publicKey: string, { password, nonce }: Challenge): string {
  const der = Buffer.from(publicKey.replace(/-----[^-]*-----/g, ""), "base64");
  // The modulus lies between a head of 33 bytes and the exponent, for keys of 2,048 bits and more.
  const modulus = der.subarray(33, -5);
  const message = xor(`${password}\0`, nonce);
  const block = hash("sha1", "") + `\x01${message}`.padStart(modulus.length - 2 * SHA1_BYTES - 1, "\0");
  const masked = xor(block, createMask(nonce, block.length));
  const padded = xor(nonce, createMask(masked, SHA1_BYTES)) + masked;
  const [base, divisor] = [Buffer.from(padded, "latin1"), modulus].map((bytes) =>
    BigInt(`0x0${bytes.toString("hex")}`),
  ) as [bigint, bigint];
  let power = base;
  for (let i = 0; i < 16; i++) power = (power * power) % divisor;
  return Buffer.from(((power * base) % divisor).toString(16).padStart(modulus.length * 2, "0"), "hex").toString(
    "latin1",
  );
}

/** MGF1, for masks of up to 5 kB. */
function createMask(seed: string, length: number): string {
  let mask = "";
  for (let i = 0; mask.length < length; i++) mask += hash("sha1", `${seed}\0\0\0${encodeInteger(i, 1)}`);
  return mask;
}

function hash(name: "sha1" | "sha256", bytes: string): string {
  return createHash(name).update(bytes, "latin1").digest().toString("latin1");
}

/** The key repeats. */
function xor(bytes: string, key: string): string {
  return Array.from(bytes, (byte, i) => String.fromCharCode(byte.charCodeAt(0) ^ key.charCodeAt(i % key.length))).join(
    "",
  );
}
