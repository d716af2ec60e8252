// The reports are those of gcc 12 with glibc 2.36, Go 1.19, Rust 1.95, Java 17, Python 3.11 and Node.js 20, with shorter stacks.
// Those of musl, libc++, Redis and Rust before 1.73 follow the format strings in their sources.
import { describe, expect, it } from "vitest";
import { findCrash, withSignalName, type Crash } from "../../src/trace/crash.ts";

const BEFORE = ["assertions are enabled", "error: cannot reach n2, retrying"];
const AFTER = [
  ...Array.from({ length: 150 }, (_, i) => `counter ${i} is 0`),
  "Suspect RAM error? Check your hardware.",
];

function read(report: string): Crash | undefined {
  return findCrash([...BEFORE, ...report.split("\n"), ...AFTER].map((text) => ({ time: 0, text })));
}

const GO_PANIC = `panic: tocommit(7) is out of range

goroutine 1 [running]:
log.Panicf({0x4a68fd?, 0x60?}, {0xc000086f60?, 0x0?, 0x0?})
\t/usr/lib/go-1.19/src/log/log.go:395 +0x67
main.main()
\t/src/g.go:5 +0x5a`;
const GO_NIL = `panic: runtime error: invalid memory address or nil pointer dereference
[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x48ac3c]

goroutine 1 [running]:
main.(*L).add(...)
\t/src/g.go:4
main.main()
\t/src/g.go:5 +0x5c`;
const RUST = `thread 'main' (15492) panicked at src/r.rs:1:23:
assertion \`left == right\` failed: gap in the log
  left: 1
 right: 7
stack backtrace:
   0: __rustc::rust_begin_unwind
             at /rustc/5980/library/std/src/panicking.rs:689:5
   1: core::panicking::panic_fmt
             at /rustc/5980/library/core/src/panicking.rs:80:14
   2: r::append
   3: r::main`;
const ASAN = `==15355==ERROR: AddressSanitizer: heap-use-after-free on address 0x602000000011 at pc 0x561614d42269 bp 0x7fff30972300
READ of size 1 at 0x602000000011 thread T0
    #0 0x561614d42268 in main /src/a.c:3

freed by thread T0 here:
    #0 0x7fecfe2b76a8 in __interceptor_free asan_malloc_linux.cpp:52`;
const JAVA = `Exception in thread "main" java.lang.RuntimeException: cannot start
\tat J.main(J.java:2)
Caused by: java.io.IOException: state is empty
\tat J.load(J.java:1)
\t... 1 more`;
const PYTHON = `Traceback (most recent call last):
  File "/src/p.py", line 3, in <module>
KeyError: 'a'

During handling of the above exception, another exception occurred:

Traceback (most recent call last):
  File "/src/p.py", line 4, in <module>
    except KeyError: append(0)
                     ^^^^^^^^^
  File "/src/p.py", line 2, in append
    assert i > 0
           ^^^^^
AssertionError`;
const NODE = `node:assert:90
  throw new AssertionError(obj);
  ^

AssertionError [ERR_ASSERTION]: Expected values to be strictly equal:

1 !== 7

    at append (/src/n.cjs:1:38)
    at node:internal/main/run_main_module:28:49 {
  generatedMessage: true,
}`;
const REDIS = `7:M 05 Jan 2026 10:00:01.123 # === ASSERTION FAILED ===
7:M 05 Jan 2026 10:00:01.123 # ==> t_set.c:12 'i > 0' is not true
7:M 05 Jan 2026 10:00:01.123 # Redis 7.0.15 crashed by signal: 11, si_code: 1`;

it.each<[string, string, string, string?]>([
  ["glibc", "a: /src/raft/a.c:3: main: Assertion `c > 1' failed.", "a.c:3: main: Assertion `c > 1' failed."],
  ["glibc in C++", "b: b.cc:9: void Log::add(int): Assertion `i' failed.", "b.cc:9: Assertion `i' failed."],
  ["musl", "Assertion failed: c > 1 (a.c: main: 3)", "Assertion failed: c > 1 (a.c: main: 3)"],
  ["glibc's heap", "free(): double free detected in tcache 2", "free(): double free detected in tcache 2"],
  ["AddressSanitizer", ASAN, "AddressSanitizer: heap-use-after-free", "main /src/a.c:3"],
  ["Redis", REDIS, "t_set.c:12 'i > 0' is not true"],
  [
    "libstdc++",
    "terminate called after throwing an instance of 'std::runtime_error'\n  what():  index 7 is gone",
    "std::runtime_error: index 7 is gone",
  ],
  ["libc++", "libc++abi: terminating due to uncaught exception of type Gone: no index", "Gone: no index"],
  ["Go", GO_PANIC, "panic: tocommit(7) is out of range", "main.main /src/g.go:5"],
  ["Go's runtime", GO_NIL, GO_NIL.split("\n")[0]!, "main.(*L).add /src/g.go:4"],
  ["Rust", RUST, "panicked at r.rs:1:23: assertion `left == right` failed: gap in the log", "r::append"],
  ["Rust before 1.73", "thread 'main' panicked at 'no leader', src/r.rs:2:5", "panicked at r.rs:2:5: no leader"],
  ["Java", JAVA, "state is empty", "J.load(J.java:1)"],
  [
    "Java's assert",
    'Exception in thread "main" java.lang.AssertionError\n\tat J.main(J.java:2)',
    "java.lang.AssertionError",
    "J.main(J.java:2)",
  ],
  [
    "glibc's backtrace_symbols",
    [
      "Assertion failed: references > 0 (pool.c:41)",
      "/lib/x86_64-linux-gnu/libc.so.6(abort+0xd3)[0x7f3c1a2264f2]",
      "/app/server(pool_release+0xe)[0x20000000121a]",
      "/app/server(+0x1230)[0x200000001230]",
    ].join("\n"),
    "Assertion failed: references > 0 (pool.c:41)",
    "pool_release",
  ],
  ["Python", PYTHON, "AssertionError: assert i > 0", "append /src/p.py:2"],
  [
    "Node.js",
    NODE,
    "AssertionError [ERR_ASSERTION]: Expected values to be strictly equal: 1 !== 7",
    "append (/src/n.cjs:1:38)",
  ],
])("finds the crash of %s above a long report", (_, report, message, frame) => {
  const crash = read(report);
  expect(crash?.message).toBe(message);
  expect(crash?.stack[0]).toBe(frame);
  expect(crash?.signature).toBeDefined();
});

it("prefers the error at the end to an assertion that the process survived", () => {
  const lines = [
    { time: 0, text: "warning: assertion x failed" },
    ...JAVA.split("\n").map((text) => ({ time: 5e6, text })),
  ];
  expect(findCrash(lines)?.message).toBe("state is empty");
});

it("gives a last complaint no signature", () => {
  expect(read("")).toEqual({ message: "Suspect RAM error? Check your hardware.", stack: [] });
});

describe("a signature", () => {
  it.each([
    [GO_PANIC, GO_PANIC.replace("(7)", "(1024)").replaceAll("0xc0", "0xd1")],
    [ASAN, ASAN.replaceAll("0x60", "0x7a").replace("15355", "8")],
    [RUST, RUST.replace("'main' (15492)", "'worker-3' (9)").replace("left: 1", "left: 2")],
    ["panic: member 8e9e05c52164694d lacks [1 2 3]", "panic: member a7ab3f19c0de4411 lacks [44]"],
    [PYTHON.replace(/AssertionError$/, "KeyError: 'red'"), PYTHON.replace(/AssertionError$/, "KeyError: 'blue'")],
  ])("ignores addresses and values (%#)", (one, other) => {
    expect(read(one)?.signature).toBe(read(other)?.signature);
  });

  it.each([
    ["a.c:3: f: Assertion `rv == 0' failed.", "a.c:30: f: Assertion `rv == 0' failed."],
    ["log.c: Assertion is_next failed.", "vote.c: Assertion is_voter failed."],
    [GO_NIL, GO_NIL.replace("g.go:4", "g.go:40")],
    [RUST, RUST.replace("r.rs:1:23", "r.rs:9:23")],
    [JAVA, JAVA.replace("J.java:1", "J.java:7")],
    [PYTHON, PYTHON.replace("line 2,", "line 20,")],
  ])("differs between two assertions (%#)", (one, other) => {
    expect(read(one)?.signature).not.toBe(read(other)?.signature);
  });
});

it("names the signal of an exit code", () => {
  expect(["code 134", "code 139", "code 1", "code 255"].map(withSignalName)).toEqual([
    "code 134 (SIGABRT)",
    "code 139 (SIGSEGV)",
    "code 1",
    "code 255",
  ]);
});

it("reads the whole stack after an interrupted frame that stands alone", () => {
  const stopped = "/lib/libc.so.6(+0x8aeec)[0x7f01]";
  const stack = [
    "/app/server(on_signal+0x1)[0x11]",
    stopped,
    "/app/server(book+0xe)[0x12]",
    "/app/server(main+0x27)[0x13]",
  ];
  const report = ["server: a.c:7: book: Assertion `left > 0' failed.", "EIP:", stopped, "", "Backtrace:", ...stack];
  expect(read(report.join("\n"))?.stack).toEqual(["book", "main"]);
});

it("finds an error of Node.js with any name by its stack, and not one of its fields", () => {
  const report = "error: the database is starting\n    at parse (/app/parser.js:285:98) {\n  severity: 'FATAL',\n}";
  expect(read(report)).toMatchObject({
    message: expect.stringContaining("the database is starting"),
    stack: ["parse (/app/parser.js:285:98)"],
  });
});
