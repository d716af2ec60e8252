// Finds the assertion, panic or exception with which a process ended, and its stack, among the last lines that it printed.
import { findRootError, isFatalError, stripLogPrefix } from "./log-lines.ts";
import type { Micros } from "./record.ts";
import { shorten } from "../text/words.ts";

export interface Crash {
  /** One line, without the logger's prefix. */
  readonly message: string;
  /** Innermost frame first; empty if the process printed none. */
  readonly stack: readonly string[];
  /** Equal for the crashes of one assertion. Absent if the message is only the last complaint of the process. */
  readonly signature?: string;
}

export interface TimedLine {
  readonly time: Micros;
  readonly text: string;
}

/** A process may go on so long after a failed assertion, as when it writes a report or waits for its threads. */
export const CRASH_WINDOW_US: Micros = 10_000_000;
/** The lines of one error lie this close to the last line. */
const BURST_US: Micros = 1_000_000;
/** The last lines that are searched for an error of no known format. */
const LAST_LINES = 80;
const MESSAGE_MAX = 300;
const FRAMES_MAX = 12;
/** Lines between a message and its stack, such as the values of a failed comparison or a dump of the registers. */
const STACK_DISTANCE_MAX = 40;

interface Format {
  readonly pattern: RegExp;
  /** True if the text is a constant of the source, so that its numbers tell assertions apart. */
  readonly isConstant?: true;
  /** Default: the line itself. */
  readonly read?: (match: RegExpExecArray, next: string) => string;
}

/** Reports that end a process. The first one counts, because later ones follow from it. */
const ABORTS: readonly Format[] = [
  // glibc: "prog: log.c:7: append: Assertion `i > 0' failed." In C++, the function has its whole signature.
  {
    pattern: /^(?=.*: Assertion )(?:.*? )??(\S+:\d+): (.+?): (Assertion .* failed\.?)$/,
    isConstant: true,
    read: ([, place = "", name = "", text = ""]) => [place, ...(name.includes("(") ? [] : [name]), text].join(": "),
  },
  // musl: "Assertion failed: i > 0 (log.c: append: 7)".
  { pattern: /^Assertion failed: .* \(\S+: .+: \d+\)$/, isConstant: true },
  // Redis and Valkey: "==> t_set.c:12 'i > 0' is not true".
  { pattern: /==> (\S+:\d+ '.*' is not true)/, isConstant: true, read: ([, text = ""]) => text },
  // Rust before 1.73, and since then, where the message has its own line.
  { pattern: /^thread '.*?' panicked at '(.*)', (\S+)$/, read: ([, text, place]) => `panicked at ${place}: ${text}` },
  { pattern: /^thread '.*?' panicked at '(.*)/, read: ([, text]) => `panicked: ${text}` },
  {
    pattern: /^thread '.*?' (?:\(\d+\) )?panicked at (\S+):$/,
    read: ([, place], next) => `panicked at ${place}: ${next}`,
  },
  { pattern: /^thread '.*?' (?:\(\d+\) )?has overflowed its stack/, read: () => "a thread has overflowed its stack" },
  // Go, and the lack of memory in Node.js.
  { pattern: /^(?:panic|fatal error): \S|^FATAL ERROR: .*(?:memory|Allocation)/, read: ({ input }) => input },
  // C++ with libstdc++, and with libc++.
  {
    pattern: /^terminate called after throwing an instance of '(.*)'/,
    read: ([, type = ""], next) =>
      next.startsWith("what():") ? `${type}: ${next.slice("what():".length).trim()}` : type,
  },
  { pattern: /terminating (?:due to|with) uncaught exception of type (.*)/, read: ([, text = ""]) => text },
  { pattern: /^(?:terminate called without an active exception|pure virtual method called)/ },
  // The sanitizers, and glibc's checks of the heap and the stack.
  {
    pattern: /(?:ERROR|WARNING): (\w+Sanitizer: .*?)(?: on (?:unknown )?(?:address )?0x| \(pid=|$)/,
    read: ([, text = ""]) => text,
  },
  { pattern: /^\S+:\d+:\d+: runtime error: / },
  {
    pattern:
      /^(?:(?:free|malloc|realloc|munmap_chunk|malloc_consolidate)\(\): |double free or corruption|corrupted (?:size|double-linked))/,
  },
  { pattern: /^\*\*\* .* detected \*\*\*/ },
  // The assertions of other servers and libraries, such as glog, InnoDB and PostgreSQL. A heading between `===` has no text.
  { pattern: /^(?!.*===).*(?:\bassert(?:ion)?\b(?![(.]).*\bfail(?:ed|ure)\b|\bfail(?:ed|ing) ?assert)/i },
  { pattern: /(?:^|\] )Check failed: |\bGuru Meditation: |\bInvariant failure\b|\bFatal assertion\b|\bPANIC: / },
];
/** A fault of the processor, which the handler of a server also reports after an assertion. */
const SIGNALS: readonly Format[] = [{ pattern: /\bcrashed by signal: |^SIG[A-Z]+: \w|^# +SIG[A-Z]+ \(0x/ }];
/** The head of an exception in Java, Python and Node.js. */
const EXCEPTION =
  /^(?:Caused by: |Exception in thread "[^"]*" |Uncaught )?((?:[\w$]+\.)*(?:[A-Z][\w$]*)?(?:Error|Exception))(?: \[\w+\])?(?:: |:?$)/;
const TRACEBACK = "Traceback (most recent call last):";
/** `/app/server(expire_session+0xe)[0x20000000121a]`, also after a logger's prefix. Redis puts its address where the file is. */
const SYMBOL_FRAME = /(?:^|\s)([^\s(]+)(?:\(([^\s()+-]*)([+-]0x[\da-f]+|\+0)?\))? ?\[0x[\da-f]+\]$/;
const LIBC = /^lib(?:c|pthread|stdc\+\+)[.-]/;
const PYTHON_FRAME = /^\s+File "(.*)", line (\d+)(?:, in (.*))?/;

/** Frames of the runtime and of loggers, which all assertions of a program share. */
const SHARED_FRAME =
  /^(?:runtime[./]|panic\b|log[./]|\S*(?:zap|logrus|klog|glog|capnslog|zerolog)\S*\.|(?:__rustc|std|core|alloc)::|rust_begin_unwind|__|_?(?:abort|raise|gsignal)\b|(?:java|jdk|sun)\.)|\bnode:|\blib(?:c|pthread|stdc\+\+)[.-]|\.(?:Panic|Fatal)f? /;
const PLACE = /([\w.-]+\.[a-z]{1,5}:\d+)/;

/** @param lines  Of one process, up to its end. @returns `undefined` if it printed no words. */
export function findCrash(lines: readonly TimedLine[]): Crash | undefined {
  const lastTime = lines.at(-1)?.time ?? 0;
  const [burst, window] = [BURST_US, CRASH_WINDOW_US].map((length) =>
    lines.filter(({ time }) => time >= lastTime - length).map(({ text }) => text.slice(0, 2_000)),
  ) as [string[], string[]];
  return (
    findAbort(burst, ABORTS) ??
    findException(burst) ??
    findAbort(window, ABORTS) ??
    findAbort(burst, SIGNALS) ??
    findComplaint(burst.slice(-LAST_LINES))
  );
}

function findAbort(lines: readonly string[], formats: readonly Format[]): Crash | undefined {
  for (const [i, line] of lines.entries()) {
    const text = line.trim();
    // The message of an exception may speak of an assertion too, and so may the indented source lines of its stack.
    if (EXCEPTION.test(text) || /^(?: {2}|\t)/.test(line)) continue;
    for (const { pattern, isConstant, read } of formats) {
      const match = pattern.exec(text);
      if (match === null) continue;
      const message = read?.(match, lines[i + 1]?.trim() ?? "") ?? stripLogPrefix(text);
      return createCrash(message, readStack(lines.slice(i + 1)), { isConstant });
    }
  }
  return undefined;
}

/** The last exception. In Java that is the root cause, and in Python the one that nothing caught. */
function findException(lines: readonly string[]): Crash | undefined {
  const traceback = lines.findLastIndex((line) => line.endsWith(TRACEBACK));
  const ofPython = traceback < 0 ? -1 : lines.findIndex((line, i) => i > traceback && /^\S/.test(line));
  // An error of Node.js may have any name, such as `error` in pg. Its stack gives it away.
  const isBeforeStack = (line: string, i: number): boolean =>
    /^\w+: /.test(line) && /^ {4}at .*:\d+:\d+/.test(lines[i + 1] ?? "");
  const named = lines.findLastIndex((line) => /^Caused by: \w+\./.test(line) || EXCEPTION.test(stripLogPrefix(line)));
  const last = named < 0 ? lines.findLastIndex(isBeforeStack) : named;
  if (ofPython >= Math.max(last, 0)) return readTraceback(lines.slice(traceback + 1, ofPython + 1));
  if (last < 0) return undefined;
  const head = findRootError(lines.slice(last, last + 1)) ?? "";
  // The values of a comparison in Node.js follow after an empty line.
  const detail = head.endsWith(":") ? lines.slice(last + 1).find((line) => line.trim() !== "") : undefined;
  const message = detail === undefined || /^\s+at /.test(detail) ? head : `${head} ${detail.trim()}`;
  return createCrash(message, readStack(lines.slice(last + 1)));
}

/** @param lines  The frames of Python, and then the exception. */
function readTraceback(lines: readonly string[]): Crash {
  const stack = lines.flatMap((line) => {
    const [, file, number, name = ""] = PYTHON_FRAME.exec(line) ?? [];
    return file === undefined ? [] : `${name} ${file}:${number}`.trim();
  });
  const exception = lines.at(-1) ?? "";
  // A bare `assert` has no message, so its source stands in for one.
  const source = lines.slice(0, -1)[lines.findLastIndex((line) => PYTHON_FRAME.test(line)) + 1]?.trim();
  const isBare = exception === "AssertionError" && source !== undefined;
  return createCrash(isBare ? `${exception}: ${source}` : exception, stack.toReversed());
}

function findComplaint(lines: readonly string[]): Crash | undefined {
  const own = lines.filter((line) => !/^\s+at /.test(line));
  const message = findRootError(own);
  if (message === undefined) return undefined;
  const isFatal = own.some((line) => isFatalError(line) && stripLogPrefix(line).endsWith(message));
  return isFatal ? createCrash(message, []) : { message: shorten(message, MESSAGE_MAX), stack: [] };
}

/** The first block of frames after a message. */
function readStack(lines: readonly string[]): string[] {
  const frames: string[] = [];
  for (let i = 0; i < lines.length && (frames.length > 0 || i < STACK_DISTANCE_MAX); i++) {
    const line = lines[i] as string;
    // Go and Rust print the file of a frame in a second line.
    const file = /^\t(\S+:\d+)|^ {8,}at (\S+:\d+)/.exec(lines[i + 1] ?? "");
    const ofGo = file?.[1] && /^(?:created by )?(\S+?)(?:\([^()]*\)| in goroutine \d+)?$/.exec(line)?.[1];
    const name =
      ofGo ||
      readSymbolFrame(line) ||
      /^\s+(?:at |\d+: (?:0x\w+ - )?|#\d+ (?:0x\w+ (?:in )?)?)(\S.*?)(?: \{)?$/.exec(line)?.[1];
    if (name === undefined) {
      if (frames.length === 0) continue;
      // The handler of a signal may print the interrupted frame alone, and then the whole stack.
      const rest = frames.length === 1 ? lines.slice(i) : [];
      const again = rest.findIndex(
        (later, k) => readSymbolFrame(later) === frames[0] && readSymbolFrame(rest[k + 1] ?? ""),
      );
      return again < 0 ? frames : readStack(rest.slice(again));
    }
    frames.push(file === null ? name : `${name} ${file[1] ?? file[2]}`);
    if (file !== null) i++;
  }
  return frames;
}

/** A frame of glibc's `backtrace_symbols`. One without a symbol is named by its file and its offset, which `addr2line` takes. */
function readSymbolFrame(line: string): string | undefined {
  const [, file, symbol = "", offset = ""] = SYMBOL_FRAME.exec(line) ?? [];
  if (file === undefined) return undefined;
  const name = file.slice(file.lastIndexOf("/") + 1);
  if (symbol === "") return `${name}${offset}`;
  return LIBC.test(name) ? `${symbol} ${name}` : symbol;
}

function createCrash(text: string, frames: readonly string[], { isConstant = false } = {}): Crash {
  const message = shorten(text.replace(/[\w.@/-]*\/(?=[\w.-]+\.[a-z]{1,5}:\s?\w)/g, ""), MESSAGE_MAX);
  const own = frames.findIndex((frame) => !SHARED_FRAME.test(frame));
  const stack = frames.slice(Math.max(0, own)).slice(0, FRAMES_MAX);
  const place = PLACE.exec(message)?.[1] ?? PLACE.exec(stack[0]?.replace(/^\S+ /, "") ?? "")?.[1];
  const words = isConstant ? message : maskValues(message, place !== undefined);
  const signature = place === undefined || words.includes(place) ? words : `${words} at ${place}`;
  return { message, stack: stack.map((frame) => shorten(frame, MESSAGE_MAX)), signature };
}

/**
 * Replaces numbers, addresses and ids, and lists of them. A name with a digit, such as `crc32`, is kept.
 *
 * @param hasPlace  True if a line of the source identifies the crash, so that quoted texts can go too.
 */
function maskValues(message: string, hasPlace: boolean): string {
  const unquoted = hasPlace ? message.replace(/"[^"]*"|(?<!\w)'[^']*'/g, "#") : message;
  return unquoted
    .replace(/\b(?:0x[\da-f]+|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|(?=[a-f]*\d)[\da-f]{6,})\b/gi, "#")
    .replace(/(?<![A-Za-z\d])-?\d[\w.]*|(?<=[A-Za-z])\d{4,}/g, "#")
    .replace(/#(?:[^\w]+#)+/g, "#");
}

/** Linux's numbers of the signals that end a process. A shell adds 128 to them. */
const SIGNAL_NAMES = "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM".split(" ");

/** `exited with code 134 (SIGABRT)`, for a text that ends with an exit code. */
export function withSignalName(text: string): string {
  const name = SIGNAL_NAMES[Number(/code (\d+)$/.exec(text)?.[1]) - 129];
  return name === undefined ? text : `${text} (SIG${name})`;
}
