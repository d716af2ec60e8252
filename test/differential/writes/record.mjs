// Renews node.json with the system calls of this Node.js. It needs Linux and strace.
//
//   node test/differential/writes/record.mjs > test/differential/writes/node.json
//
// A further argument chooses another seed for the ways.
import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { describeWays, drawWays, writeProgram } from "./ways.ts";

const TRACED = "trace=/^(openat|p?write.*|copy_file_range|sendfile|f(data)?sync|rename.*)$";
const ways = drawWays(200, Number(process.argv[2] ?? 1));

using temporary = mkdtempDisposableSync(join(tmpdir(), "faultline-writes-"));
const cwd = realpathSync(temporary.path);
writeFileSync(join(cwd, "main.cjs"), writeProgram(ways));
// -y shows the path of each descriptor, and -z only the calls that succeed, each on one line.
const strace = ["-f", "-y", "-z", "-s0", "-o", "calls", "-e", TRACED, process.execPath, "main.cjs"];
const lines = execFileSync("strace", strace, { cwd, encoding: "utf8" }).trimEnd().split("\n");

const calls = [];
const synchronous = new Map();
for (const line of readFileSync(join(cwd, "calls"), "utf8").split("\n")) {
  const [, name = "", args, result] = /^\d+ +(\w+)\((.*)\) += (\d+)/.exec(line) ?? [];
  const descriptors = [...(args ?? "").matchAll(/(\d+)<(.*?)>/g)];
  const [, fd, file = ""] = descriptors[name === "copy_file_range" ? 1 : 0] ?? [];
  const path = relative(cwd, file);
  if (name === "openat") synchronous.set(result, /O_D?SYNC/.test(args));
  else if (name.endsWith("sync")) calls.push({ name: "sync", path });
  else if (name.startsWith("rename")) {
    const [from, to] = args.matchAll(/"(.*?)"/g).map(([, given]) => relative(cwd, resolve(cwd, given)));
    calls.push({ name: "rename", path: from, detail: to });
  } else if (Number(result) > 0) {
    calls.push({ name: "write", path, detail: Number(result) });
    if (synchronous.get(fd)) calls.push({ name: "sync", path });
  }
}
const described = describeWays(calls, lines);
const entries = ways.map((code, index) => ({ code, calls: described[index] }));
console.log(JSON.stringify({ node: process.version, ways: entries }, undefined, 2));
