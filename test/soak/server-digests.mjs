// The determinism of real servers: runs seeds with every system call in the digest, and runs them again under other conditions.
// `node test/soak/server-digests.mjs [--seeds 200] [--second VARIABLE=VALUE]... [--as-user UID] [--cold] SCENARIO...`
//
// The second process runs the seeds backwards and at the same time, with its files in /dev/shm. `--second` gives it another installation,
// `--as-user` another user, and `--cold` an empty cache. Each process also prints its memory, descriptors and files, early and at the end.
import { execFile } from "node:child_process";
import { chmodSync, lstatSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: "string", default: "200" },
    second: { type: "string", multiple: true, default: [] },
    "as-user": { type: "string" },
    cold: { type: "boolean" },
    pass: { type: "string" },
  },
});
const count = Number(values.seeds);

if (values.pass !== undefined) await runPass(positionals[0], values.pass === "backwards");
else for (const scenario of positionals) if (!(await compare(scenario))) process.exitCode = 1;

async function compare(scenario) {
  const folders = [tmpdir(), "/dev/shm"].map((parent) => mkdtempSync(join(parent, "server-digests-")));
  for (const folder of folders) chmodSync(folder, 0o777);
  const uid = values["as-user"] && Number(values["as-user"]);
  const start = async (pass, env, user) => {
    const args = ["--expose-gc", process.argv[1], `--pass=${pass}`, `--seeds=${count}`, scenario];
    const options = { ...user, env: { ...process.env, ...env }, maxBuffer: Infinity };
    return JSON.parse((await promisify(execFile)(process.execPath, args, options)).stdout);
  };
  const second = {
    TMPDIR: folders[1],
    ...((values.cold || uid) && { XDG_CACHE_HOME: join(folders[1], "cache") }),
    ...Object.fromEntries(values.second.map((pair) => pair.split("="))),
  };
  try {
    const passes = await Promise.all([
      start("forwards", { TMPDIR: folders[0] }),
      start("backwards", second, uid && { uid, gid: uid }),
    ]);
    const [first, other] = passes.map(({ runs }) => runs);
    const seeds = Object.keys(first);
    const different = seeds.filter((seed) => first[seed].digest !== other[seed].digest);
    const undecided = seeds.filter((seed) => first[seed].error ?? other[seed].error);
    const distinct = new Set(seeds.map((seed) => first[seed].digest)).size;
    console.log(
      `${scenario}, ${passes[0].software}: ${count - different.length} of ${count} equal, ${distinct} distinct`,
    );
    if (different.length > 0) console.log(`  different: ${different.join(", ")}`);
    for (const seed of undecided) console.log(`  seed ${seed}: ${first[seed].error ?? other[seed].error}`);
    for (const { resources } of passes) console.log(`  ${resources.join(" -> ")}`);
    return different.length + undecided.length === 0;
  } finally {
    for (const folder of folders) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

async function runPass(file, isBackwards) {
  const { loadScenarios } = await import("../../dist/cli/scenario-files.js");
  const { runScenario } = await import("../../dist/index.js");
  const [scenario] = await loadScenarios([file]);
  const runs = {};
  const resources = [];
  let software;
  for (let i = 1; i <= count; i++) {
    const seed = String(isBackwards ? count + 1 - i : i);
    const { result } = await runScenario(scenario, { seed });
    const server = result.nodes.find((node) => node.config?.hashCalls === true);
    if (server === undefined) throw new Error(`${file} has no server with hashCalls: true.`);
    software = server.software;
    runs[seed] = { digest: result.digest, error: result.error?.message };
    if (i === Math.ceil(count / 5) || i === count) resources.push(describeResources());
  }
  console.log(JSON.stringify({ runs, resources, software }));
}

function describeResources() {
  globalThis.gc();
  const attempt = (read) => {
    try {
      return read();
    } catch {
      return undefined;
    }
  };
  const servers = readdirSync("/proc").filter((pid) =>
    attempt(() => readlinkSync(`/proc/${pid}/cwd`))?.startsWith(tmpdir()),
  );
  const serverKb = servers.map((pid) =>
    Number(/VmRSS:\s*(\d+)/.exec(attempt(() => readFileSync(`/proc/${pid}/status`, "utf8")))?.[1] ?? 0),
  );
  const files = readdirSync(tmpdir()).flatMap((name) =>
    name.startsWith("faultline-") ? listTree(join(tmpdir(), name)) : [],
  );
  const fileKb = files.map((path) => lstatSync(path).blocks / 2);
  const toMb = (list) => Math.round(list.reduce((sum, kb) => sum + kb, 0) / 1_024);
  const { heapUsed, external } = process.memoryUsage();
  return [
    `${toMb([heapUsed / 1_024, external / 1_024])} MB`,
    `${readdirSync("/proc/self/fd").length} descriptors`,
    `${servers.length} processes with ${toMb(serverKb)} MB`,
    `${files.length} files with ${toMb(fileKb)} MB`,
  ].join(", ");
}

/** Follows no link, since those in the root of a command lead to the whole real machine. */
function listTree(path) {
  const names = lstatSync(path).isDirectory() ? readdirSync(path) : [];
  return [path, ...names.flatMap((name) => listTree(join(path, name)))];
}
