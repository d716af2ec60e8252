// The content of a value as one short text, by which `agree` compares reports. Its class is no part of it: an instance equals its copy
// through JSON, and a Buffer equals a Uint8Array. Nothing that could differ is left out, so a value with hidden state is refused.

/** A longer text is cut, and its hash stands for the rest. */
const SHOWN_MAX = 200;
const PLAIN_KEY = /^[A-Za-z_$][\w$]*$/;
/** The declaration of a private field in the source of a class. A private method or a static field holds nothing of an instance. */
const PRIVATE_FIELD = /(?:[{};]|^)\s*#[\p{ID_Start}$_][\p{ID_Continue}$]*\s*(?:[=;}]|$)/mu;

const hidingClasses = new WeakMap<object, boolean>();

export type Content = { readonly text: string } | { readonly problem: string };

/** Getters and proxies run, as for `JSON.stringify`. @returns a text of bounded length, or a clause about why there is none. */
export function readContent(value: unknown): Content {
  try {
    return { text: shortenContent(write(value, [])) };
  } catch (error) {
    return { problem: error instanceof Unreadable ? error.message : "reading its value throws an error" };
  }
}

/** Equal only for equal texts. */
export function shortenContent(text: string): string {
  if (text.length <= SHOWN_MAX) return text;
  const hash = process.getBuiltinModule("node:crypto").hash("sha1", text).slice(0, 16);
  // A slice would keep the whole text in memory.
  const start = Buffer.from(text.slice(0, SHOWN_MAX)).toString();
  return `${start}… (${text.length} characters, hash ${hash})`;
}

class Unreadable extends Error {}

/** @param parents  The objects around it, for cycles. */
function write(value: unknown, parents: readonly object[]): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") throw new Unreadable("its value has a function");
  if (typeof value !== "object" || value === null) return String(value);
  if (parents.includes(value)) return `[cycle ${parents.length - parents.indexOf(value)}]`;
  const inner = [...parents, value];
  return writeObject(value, (part) => write(part, inner));
}

function writeObject(value: object, writePart: (part: unknown) => string): string {
  const { types } = process.getBuiltinModule("node:util");
  if (Array.isArray(value)) return enclose("[", Array.from(value, writePart), "]");
  if (types.isAnyArrayBuffer(value)) return writeBytes(Buffer.from(value));
  if (types.isUint8Array(value) || types.isDataView(value))
    return writeBytes(Buffer.from(value.buffer, value.byteOffset, value.byteLength));
  if (types.isTypedArray(value)) return writePart([...value]);
  if (types.isSet(value)) return enclose("Set {", [...value].map(writePart).sort(), "}");
  if (types.isMap(value))
    return enclose("Map {", [...value].map((entry) => entry.map(writePart).join(" => ")).sort(), "}");
  if (types.isDate(value)) return writePart(value.toJSON());
  if (types.isRegExp(value)) return String(value);
  if (types.isBoxedPrimitive(value)) return writePart(value.valueOf());
  if (Error.isError(value)) {
    const { name, message, cause } = value;
    return writeFields({ ...(value as object), name, message, cause }, writePart);
  }
  if (!hidesState(value)) return writeFields(value, writePart);
  const { toJSON, constructor } = value as { readonly toJSON?: unknown; readonly constructor?: { name?: string } };
  if (typeof toJSON === "function") return writePart(toJSON.call(value));
  throw new Unreadable(`its value has an instance of ${constructor?.name ?? "a class"}, whose state is private`);
}

function writeFields(value: object, writePart: (part: unknown) => string): string {
  const fields: Record<PropertyKey, unknown> = { ...value };
  const texts = Reflect.ownKeys(fields).flatMap((key) => {
    const name = typeof key === "string" && !PLAIN_KEY.test(key) ? JSON.stringify(key) : String(key);
    return fields[key] === undefined ? [] : `${name}: ${writePart(fields[key])}`;
  });
  return enclose("{", texts.sort(), "}");
}

/** Bytes that are all printable show as their text. */
function writeBytes(bytes: Buffer): string {
  const text = bytes.toString("latin1");
  return /^[ -~]*$/.test(text) ? `bytes ${JSON.stringify(text)}` : `bytes ${bytes.toString("hex")}`;
}

function enclose(open: string, parts: readonly string[], close: string): string {
  return parts.length === 0 ? open + close : `${open} ${parts.join(", ")} ${close}`;
}

/** True for an instance of a built-in class or of one with private fields, and for one that has methods but shows no field. */
function hidesState(value: object): boolean {
  if (Symbol.toStringTag in value) return true;
  let prototype = Reflect.getPrototypeOf(value);
  for (
    ;
    prototype !== null && Reflect.getPrototypeOf(prototype) !== null;
    prototype = Reflect.getPrototypeOf(prototype)
  ) {
    if (hidingClasses.getOrInsertComputed(prototype, hasPrivateFields)) return true;
    if (Reflect.ownKeys(prototype).length > 1 && Object.keys(value).length === 0) return true;
  }
  return false;
}

function hasPrivateFields({ constructor }: { readonly constructor: unknown }): boolean {
  return typeof constructor === "function" && PRIVATE_FIELD.test(Function.prototype.toString.call(constructor));
}
