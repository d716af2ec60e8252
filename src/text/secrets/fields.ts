// Recognises secrets by the names of their fields, at any depth of a message, a state or the value of an operation.
import { isPlainValue } from "./masks.ts";
import { isPasswordName, isSecretName } from "./names.ts";

/** A text field in JSON. The groups are the text before its value, its name and its value. */
const JSON_FIELD = /("([\w-]{1,80})"\s?:\s?")((?:[^"\\]|\\.){1,4096})(?=")/g;
/** Names can be data, such as the keys of a store, so the cache has a limit. */
const NAMES_MAX = 10_000;
const secretNames = new Map<string, boolean>();

/** True if a field with this name holds a secret, or an object or a list of secrets. */
export function isSecretKey(name: string): boolean {
  let isSecret = secretNames.get(name);
  if (isSecret === undefined) {
    isSecret = isSecretName(name);
    if (secretNames.size < NAMES_MAX) secretNames.set(name, isSecret);
  }
  return isSecret;
}

/** True if this value of a field with the name of a secret is one. Flags, counts and fencing tokens are not. */
export function isSecretValue(name: string, value: unknown): value is string | number {
  if (typeof value === "number") return isPasswordName(name);
  return typeof value === "string" && value !== "" && !isPlainValue(name, value);
}

/** Replaces the secret text fields of any JSON in a text, such as the bytes of a protocol without a decoder. */
export function replaceJsonSecrets(text: string, replacement: (name: string, value: string) => string): string {
  if (!text.includes('":')) return text;
  return text.replace(JSON_FIELD, (whole, before: string, name: string, value: string) =>
    isSecretKey(name) && isSecretValue(name, value) ? before + replacement(name, value) : whole,
  );
}
