// The lines that servers log: their text without the logger's prefix, and the root of an error among them.
import type { Micros } from "./record.ts";

/** The parts that loggers put before a message, in any order. Each has a form that no sentence begins with. */
const PREFIX_PARTS = [
  // Redis: `7:M 05 Jan 2026 10:00:01.123 *`.
  /^\d+:[A-Z] \d\d \w{3} \d{4} [\d:.]+ [-.*#]/,
  // NestJS: `[Nest] 7  - 01/05/2026, 10:00:01 AM`.
  /^\[Nest\] \d+ +- [\d/.]+, [\d:]+(?:\s[AP]M)?/,
  // glog: `E0105 10:00:01.123456 7 server.go:31]`.
  /^[IWEF]\d{4} [\d:.]+ +\d+ \S+\]/,
  // The name of a logger before the date, as in etcd's `raft2026/01/05 10:00:01 INFO:`.
  /^[a-z]+(?=\d{4}\/\d\d\/\d\d )/,
  /^\[?\d{2,4}[-/]\d\d[-/]\d\d(?:[T ] ?\d\d?:[\d:.,]+(?:Z| UTC|[+-]\d\d:?\d\d)?)?\]?(?=\s)/,
  /^\d\d:\d\d:\d\d[\d.,]*(?=\s)/,
  // A thread, a process, or a level in brackets. ZooKeeper nests them.
  /^\[(?:[^[\]"{]|\[[^[\]]*\]){1,200}\]:?(?=\s+\S)/,
  /^(?:TRACE|DEBUG|INFO|NOTICE|LOG|WARN(?:ING)?|ERROR|SEVERE|CRITICAL|FATAL|PANIC)(?::[\w.]+:|:?(?=\s))/,
  /^[DINWEC] \|/,
  // The class of a logger in Java.
  /^(?:[a-z]\w*\.){2,}[A-Z][\w$]* +-(?=\s)/,
  /^-(?=\s)/,
];
// eslint-disable-next-line no-control-regex -- Colour codes begin with ESC.
const COLOURS = /\u001b\[[\d;]*m/g;
const LINE_MAX = 2_000;

/** The message of a line. Of JSON and of `key=value`, that is its message with its error. */
export function stripLogPrefix(line: string): string {
  let text = line.slice(0, LINE_MAX).replace(COLOURS, "").trim();
  const [message, error] = ["msg|message", "err|error"].map(
    (names) => new RegExp(`(?:^|[\\s{,])"?(?:${names})"?(?:=|: ?)"((?:[^"\\\\]|\\\\.)*)"`).exec(text)?.[1],
  );
  if (message !== undefined && /^(\{|\w+=)/.test(text)) return error === undefined ? message : `${message}: ${error}`;
  for (let before = ""; before !== text;) {
    before = text;
    for (const part of PREFIX_PARTS) text = text.replace(part, "").trimStart() || text;
  }
  return text;
}

/** What loggers add to every line of JSON, and the fields that {@link stripLogPrefix} has read. */
const ENVELOPE = /^(msg|message|err|error|level|severity|time|timestamp|ts|pid|hostname|name|logger|caller|v)$/;

/** The message of a line. That of JSON is followed by its own fields: `role shard=2 role=primary`. */
export function summarizeLine(line: string): string {
  const message = stripLogPrefix(line);
  if (!line.startsWith("{") || message.startsWith("{")) return message;
  try {
    const fields = Object.entries(JSON.parse(line) as object).filter(([name]) => !ENVELOPE.test(name));
    const format = (value: unknown): string => (typeof value === "string" ? value : JSON.stringify(value));
    return [message, ...fields.map(([name, value]) => `${name}=${format(value)}`)].join(" ");
  } catch {
    // The line was cut, or only starts with a brace.
    return message;
  }
}

/** A line for a quotation of that length. One that is too long loses its prefix first, since the end of a line says more than a date. */
export function fitLine(line: string, length: number): string {
  return line.length <= length ? line : summarizeLine(line);
}

/** What Node.js says about old and new features. */
const RUNTIME_NOTICE = /^\(node:\d+\) (?:\[\w+\] )?(?:Deprecation|Experimental)Warning: |^\(Use `node --trace-/;
/** A line may bear on a fault that follows this soon, and on a failure that follows this soon. */
const BEFORE_FAULT_US: Micros = 1_000_000;
const BEFORE_FAILURE_US: Micros = 10_000_000;

export function isRuntimeNotice(line: string): boolean {
  return RUNTIME_NOTICE.test(line);
}

/** True for a line that says nothing about a failure, although it is among the last ones of its node. */
export function isUnrelatedLine(
  { time, text }: { readonly time: Micros; readonly text: string },
  { failedAt, firstFaultAt = Infinity }: { readonly failedAt: Micros; readonly firstFaultAt: Micros | undefined },
): boolean {
  const isOld =
    firstFaultAt <= failedAt && time < Math.min(firstFaultAt - BEFORE_FAULT_US, failedAt - BEFORE_FAILURE_US);
  return isOld || isRuntimeNotice(text);
}

const FATAL = /\b(?:fatal|panic|critical|assertion)\b/i;
/** Forms of an error's line, from the deepest cause to the vaguest sign. */
const ERROR_FORMS = [
  /^Caused by: /,
  /^(?:Exception in thread "[^"]*" |Uncaught )?[\w.$]*(?:Error|Exception)\b(?: \[\w+\])?: \S|^panic: |^fatal error: /,
  FATAL,
  /\b(?:error|failed|cannot|can't|unable|corrupt\w*|invalid)\b/i,
];
/** The groups are the innermost exception without its package, and the message. */
const JAVA_ERROR = /^(?:Caused by: |Exception in thread "[^"]*" )?(?:(?:[a-z]\w*\.)+([A-Z][\w$]*: ))*(.*)/s;
/** A line that only says that the process ends. */
const FAREWELL = /^(?:exiting|aborting|shutting down|exit (?:status|code)|terminated)\b[\w ]{0,24}[.!]?$/i;

/** The line that best says why a process ended, among its last ones, without the logger's prefix and the packages of Java. */
export function findRootError(lines: readonly string[]): string | undefined {
  const worded = lines
    .map((line) => ({ line, text: stripLogPrefix(line) }))
    .filter(({ text }) => /\p{L}{2}/u.test(text));
  const telling = worded.filter(({ text }) => !FAREWELL.test(text));
  const [root = telling.at(-1) ?? worded.at(-1)] = ERROR_FORMS.flatMap(
    (form) => telling.findLast(({ line, text }) => form.test(text) || form.test(line)) ?? [],
  );
  return root === undefined ? undefined : stripExceptions(root.text);
}

/** True if a line calls its error fatal, in its level or in its words. */
export function isFatalError(line: string): boolean {
  return FATAL.test(line);
}

/** A message of one word, such as the name of a missing class, says nothing without its exception. */
function stripExceptions(text: string): string {
  const [, exception = "", message = ""] = JAVA_ERROR.exec(text) ?? [];
  return /\s/.test(message) ? message : exception + message;
}

/** pino and bunyan give their levels as numbers. */
const LEVEL =
  /\b(?:level|severity)"?[=:] ?"?(\w+)|\b(TRACE|DEBUG|INFO|LOG|NOTICE|WARN(?:ING)?|ERROR|FATAL)\b|\[(debug|info|warn|error)\]/;
/** The name of a handler, such as `onerror`, reports nothing. */
const ERROR_WORDS =
  /(?<!\b(?:0|no|without) )\b(?!on_?(?:error|exception)\b)(?:\w*error|\w*exception|fatal|failed|cannot|unable to|timed out)\b(?!"?[=:] ?(?:0|null|false)\b)/i;
const ERROR_CODE = /\bE(?:CONN[A-Z]+|TIMEDOUT|PIPE|NOTFOUND|HOSTUNREACH)\b/;

/** True for a line whose level is that of an error, or that has no level and the words of one. Indented lines continue another. */
export function isErrorLine(line: string): boolean {
  const text = line.slice(0, LINE_MAX).replace(COLOURS, "");
  if (/^\s/.test(text)) return false;
  const level = LEVEL.exec(text)?.slice(1).find(Boolean);
  if (level !== undefined) return /^(?:err|fatal|crit|[56]0$)/i.test(level);
  return ERROR_WORDS.test(text) || ERROR_CODE.test(text);
}
