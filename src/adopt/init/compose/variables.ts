import { MASK, maskSecrets } from "../../../text/secrets/masks.ts";
import { findVariableSecrets } from "../../../text/secrets/variables.ts";
import { isSecretVariable } from "../../../text/secrets/names.ts";

/** Replaces each secret. Nothing in a simulation reaches a real service, so any value will do. */
export const PLACEHOLDER = "not-a-secret";

const URL_PASSWORD = /\b([a-z][a-z\d+.-]*):\/\/([^\s:/@]*):(\S*)@/gi;

/** A value that calls itself no secret. Its form may matter to the program. */
const SAMPLE = /insecure|not-a-secret|change[-_]?me|placeholder/i;
/** Programs often demand this length of a key. */
const KEY_LENGTH = 32;

const REDIS_PASSWORD = /(REDIS|VALKEY|CACHE|QUEUE)\w*(PASS|PWD|AUTH$)/i;

/** True if the variable has the password of a Redis server, which becomes the placeholder in the scenario. */
export function hasRedisPassword(name: string, value: string): boolean {
  return /^(rediss?|valkey):\/\/\S*@/.test(value) || (REDIS_PASSWORD.test(name) && redact(name, value) !== value);
}

/** Returns a value without its secret. */
export function redact(name: string, value: string): string {
  if (/^(|0|1|true|false|yes|no)$/i.test(value)) return value;
  const secrets = findVariableSecrets(name, value);
  if (isSecretVariable(name) && secrets.includes(value)) {
    if (REDIS_PASSWORD.test(name)) return PLACEHOLDER;
    return SAMPLE.test(value) ? value : createPlaceholder(value);
  }
  // The password of a URL is often a word that also names its user or its database.
  const safe = value.replace(URL_PASSWORD, `$1://$2:${PLACEHOLDER}@`);
  const others = findVariableSecrets(name, safe).filter((secret) => secret !== "");
  return maskSecrets(others.reduce((text, secret) => text.replaceAll(secret, PLACEHOLDER), safe)).replaceAll(
    MASK,
    PLACEHOLDER,
  );
}

/** A long key keeps its length, and a hexadecimal one its alphabet. */
export function createPlaceholder(like = "x".repeat(KEY_LENGTH)): string {
  if (like.length < KEY_LENGTH) return PLACEHOLDER;
  return "".padEnd(Math.min(like.length, 128), /^[\da-f]+$/i.test(like) ? "0" : `${PLACEHOLDER}-`);
}

/** The arguments of a program without their secrets. */
export function maskArguments(args: readonly string[]): string[] {
  return args.map((arg, i) => {
    const flag = args[i - 1];
    return redact(flag?.startsWith("-") === true && !flag.includes("=") ? flag.replaceAll("-", "_") : "", arg);
  });
}
