import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

const PACKAGES = "test/e2e/runtime-packages.real.test.ts";
/** The packages that the tests of the same names in test/e2e install and run. */
const WEB_FIXTURE = "test/fixtures/web-packages/package.json";
const PACKAGES_FIXTURE = "test/fixtures/runtime-packages/package.json";
const CASES = "test/sim/node/loader/runtime-cases.ts";
const RUNTIME = "test/sim/node/loader/runtime.slow.test.ts";
const API = "test/sim/node/api";

/** For each name in a row that says yes: a test file, and a text in it if that is not the name. */
const TESTS: Readonly<Record<string, readonly [file: string, text?: string]>> = {
  ...Object.fromEntries(
    ["Express", "Fastify", "Koa", "Hono", "axios", "got", "undici", "ws", "Socket.IO"].map((name) => [
      name,
      [WEB_FIXTURE, `"${name}":`],
    ]),
  ),
  ...Object.fromEntries(
    ["@grpc/grpc-js", "prom-client", "piscina", "bcrypt", "bcryptjs", "argon2", "@node-rs/argon2"].map((name) => [
      name,
      [PACKAGES_FIXTURE, `"${name}":`],
    ]),
  ),
  ...Object.fromEntries(
    ["ioredis", "node-redis", "BullMQ", "Redlock"].map((name) => [name, ["test/e2e/redis-clients.real.test.ts"]]),
  ),
  ...Object.fromEntries(
    ["worker_threads", "MessageChannel", "BroadcastChannel", "cluster", "child_process", "vm", "http2"].map((name) => [
      name,
      [CASES],
    ]),
  ),
  NestJS: [PACKAGES_FIXTURE],
  "pino with transports": [PACKAGES, "pino.mjs"],
  pg: ["test/packs/stores/postgres/server.real.test.ts"],
  postgres: ["test/packs/stores/postgres/server.real.test.ts"],
  mongodb: ["test/packs/stores/mongodb/fixtures/steps.mjs"],
  mongoose: ["test/packs/stores/mongodb/fixtures/bank.mjs"],
  mysql2: ["test/packs/stores/mysql/fixtures/sessions.mjs"],
  CommonJS: ["test/sim/node/loader/module-cases.ts", "require("],
  "ES modules": ["test/sim/node/loader/module-cases.ts", "import "],
  TypeScript: ["test/sim/node/loader/typescript.test.ts"],
  "tsconfig paths": [RUNTIME, "tsconfig.json"],
  "--require and --import in NODE_OPTIONS": [CASES, "NODE_OPTIONS"],
  timers: [`${API}/clock/timers.test.ts`],
  TZ: ["test/differential/process-scripts.ts"],
  "Unix sockets": ["test/differential/process-scripts.ts", '.sock"'],
  crypto: [`${API}/codecs/codecs.slow.test.ts`],
  zlib: [`${API}/codecs/codecs.slow.test.ts`],
  AsyncLocalStorage: [`${API}/async-contexts.test.ts`],
  fs: [`${API}/files/files.test.ts`],
  "fs.watch": ["test/differential/file-scripts.ts", "watch("],
  "symbolic links": ["test/differential/file-scripts.ts", "symlink"],
  net: [`${API}/net/socket.test.ts`],
  dns: [`${API}/net/names.test.ts`],
  dgram: [`${API}/net/dgram.test.ts`],
  http: [`${API}/http/http.test.ts`],
  fetch: [`${API}/fetch/fetch.test.ts`],
  tls: [`${API}/tls/tls.test.ts`],
  https: [`${API}/tls/tls.test.ts`],
  "process.binding": [RUNTIME],
  "heap statistics": [`${API}/runtime-facts.test.ts`, "getHeapStatistics"],
  "active handles": [RUNTIME, "_getActiveHandles"],
};

it("has a test for everything of which docs/reference/limits.md says yes", () => {
  const rows = readFileSync("docs/reference/limits.md", "utf8").matchAll(/^\| (.+?) \| yes \|/gm);
  const names = [...rows].flatMap(([, subject = ""]) => subject.replaceAll("`", "").split(", "));
  expect(names.toSorted()).toEqual(Object.keys(TESTS).toSorted());
  const untested = Object.entries(TESTS).filter(
    ([name, [file, text = name]]) => !readFileSync(file, "utf8").toLowerCase().includes(text.toLowerCase()),
  );
  expect(untested).toEqual([]);
});
