// The assertions that a program already has. Frameworks catch whatever a handler throws, so a failed `node:assert` or `console.assert`
// in the project's own files is reported at once, whatever becomes of its error.
import type { AssertionError } from "node:assert";
import type { Console } from "node:console";
import { format } from "node:util";
import type { Assertion } from "../../process/assertion-log.ts";
import { outsideNodes, sandbox } from "../patches/sandbox.ts";
import { captureFrames } from "./caller-file.ts";

type Callee = NonNullable<Assertion["callee"]>;

/** Enough to find `assert.throws` around the code that it expects to fail. */
const FRAMES_MAX = 50;
const PACKAGE_FILE = /[\\/]node_modules[\\/]/;
/** Faultline's own code, which asserts for itself. */
const OWN_URL = new URL("../../../", import.meta.url).href;

/** Makes the failed assertions of the running process count. */
export function watchOwnAssertions(console: Console): void {
  sandbox.onAssertionError = onAssertionError;
  const original = console.assert.bind(console);
  console.assert = function assert(condition?: unknown, ...message: unknown[]): void {
    if (!condition && isOfProject(assert))
      report({ name: format(...message) || "Assertion failed", isGenerated: message.length === 0, callee: assert });
    original(condition, ...(message as string[]));
  };
}

function onAssertionError(
  { message, generatedMessage, operator, actual, expected }: AssertionError,
  callee: Callee,
): void {
  if (!isOfProject(callee)) return;
  // A generated message has the values already.
  const hasValues = !generatedMessage && operator !== "==" && operator !== "fail";
  // Of `assert(x)`, Node.js says only later that it has generated the message.
  const isGenerated = generatedMessage || message.startsWith("The expression evaluated");
  const [own = ""] = isGenerated ? [message] : message.split("\n\n");
  report({ name: own.replace(/\s+/g, " ").trim(), isGenerated, callee }, hasValues ? { actual, expected } : undefined);
}

function report(failed: Pick<Assertion, "name" | "isGenerated" | "callee">, value?: unknown): void {
  const call: Assertion = { ...failed, kind: "assert", isTrue: false, value };
  sandbox.author?.onAssertion(call);
}

/** False for the assertion of a package, and for one that `assert.throws` or `assert.rejects` waits for. */
function isOfProject(callee: Callee): boolean {
  const files = outsideNodes(() => captureFrames(callee, FRAMES_MAX).map((frame) => frame.getFileName() ?? ""));
  const first = files.findIndex((file) => file !== "" && !file.startsWith("node:"));
  const file = files[first];
  if (file === undefined || PACKAGE_FILE.test(file) || file.startsWith(OWN_URL)) return false;
  return !files.slice(first).includes("node:assert");
}
