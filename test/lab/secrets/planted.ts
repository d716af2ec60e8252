import { readFileSync } from "node:fs";
import { gunzipSync, inflateRawSync, inflateSync } from "node:zlib";

/** The made-up secrets of `service/`. */
export const PLANTED = [
  "dbPass/6Vn3Jc",
  "made_up_51HxQ7rLm2Zp9Tc4Wb8Nv3Kd",
  "mail/Key+3Gf=7&Yb ü",
  'smtp"Pass\\8Lw<4>Qe',
  "slackHookWithoutDigits",
  "encSecret2Mx6Bv",
  "Tm90aGluZyBpbiB0aGlzIGZpbGUgb3BlbnMgYW55dGhpbmcgYW55d2hlcmUgMTIz",
  "inlineJwt9Pa4Uc",
  "clientBearer1Ek5Ti",
  "bodyPass8Oy3Fn",
  "literalKey4Tq9Xw2Lp",
  "columnToken7Hs2Kq",
  "cookieValue5Rd8Zm",
];

/** Letters and digits alone, so that no kind of escape hides a secret. */
const squeeze = (text: string): string =>
  text.replace(/%[\dA-F]{2}|&#?\w+;|\\u[\da-f]{4}/g, "").replace(/[^A-Za-z\d]/g, "");

/** The text of some bytes, and of everything that is compressed or encoded in them. */
function unpack(bytes: Buffer, depth = 3): string {
  const text = bytes.toString("latin1");
  if (depth === 0) return text;
  const inflated = [gunzipSync, inflateSync, inflateRawSync].flatMap((inflate) => {
    try {
      return [inflate(bytes)];
    } catch {
      return [];
    }
  });
  const decoded = [...new Set(text.match(/[\w+/-]{16,}/g))].flatMap((word) => [
    ...[0, 1, 2, 3].map((shift) => Buffer.from(word.slice(shift), "base64")),
    ...[0, 1].map((shift) => Buffer.from(word.slice(shift), "hex")),
  ]);
  const inner = [...inflated, ...decoded].filter(({ length }) => length >= 10);
  return [text, ...inner.map((one) => unpack(one, one.length < 40 ? 0 : depth - 1))].join("\n");
}

/** The planted secrets whose first or last twelve letters and digits are in a text, each with its surroundings. */
export function findPlanted(content: string | Buffer): string[] {
  const text = squeeze(unpack(Buffer.from(content)));
  return [...PLANTED, "x7Qz"].flatMap((secret) => {
    const whole = squeeze(secret);
    const parts = whole.length < 6 ? [`PASSWORD${whole}`] : [whole.slice(0, 12), whole.slice(-12)];
    const at = Math.max(...parts.map((part) => text.indexOf(part)));
    return at < 0 ? [] : `${secret} in ${text.slice(Math.max(0, at - 60), at + 30)}`;
  });
}

export function findPlantedInFiles(paths: readonly string[]): string[] {
  return paths.flatMap((path) => findPlanted(readFileSync(path)).map((found) => `${path}: ${found}`));
}
