// Measures how the processor time of `serializable` grows with its list: node test/search/long-list.mjs [resources|rounds] [30 300]
//
// `resources`: each three requests have routes and a table of their own. `rounds`: thirty requests are repeated with new objects.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const [shape = "resources", ...given] = process.argv.slice(2);
const root = join(import.meta.dirname, "../..");
const nameOf = (i) => `thing${String.fromCharCode(97 + Math.floor(i / 26), 97 + (i % 26))}`;

function createScenario(length) {
  const kinds = shape === "rounds" ? 10 : length / 3;
  const table = (i) =>
    `CREATE TABLE ${nameOf(i)} (id serial PRIMARY KEY, amount int NOT NULL, at timestamptz DEFAULT now());`;
  const totals = "CREATE TABLE totals (changes int); INSERT INTO totals VALUES (0);";
  const init = totals + Array.from({ length: kinds }, (_, i) => table(i)).join("");
  const steps = Array.from({ length: length / 3 }, (_, i) => [
    { request: `POST /${nameOf(i % kinds)}`, keep: { id: "json.id" } },
    { request: `POST /${nameOf(i % kinds)}/{id}` },
    { request: `GET /${nameOf(i % kinds)}/{id}` },
  ]).flat();
  const api = { name: "api", run: join(import.meta.dirname, "long-list-service.mjs"), count: 2, after: "db" };
  const nodes = [{ name: "db", program: "postgres", config: { init } }, api];
  return {
    name: "long",
    nodes,
    workload: [{ kind: "http", target: "http://api", rounds: 1, steps }],
    checks: ["serializable"],
  };
}

/** Seconds that the ended children of this process have used. Linux only. */
function readChildSeconds() {
  const [user, system] = readFileSync("/proc/self/stat", "utf8").split(" ").slice(15, 17);
  return (Number(user) + Number(system)) / 100;
}

const folder = mkdtempSync(join(tmpdir(), "faultline-long-"));
for (const length of given.length > 0 ? given.map(Number) : [30, 300]) {
  writeFileSync(join(folder, "long.json"), JSON.stringify(createScenario(length)));
  const before = readChildSeconds();
  const command = [join(root, "dist/cli/start.js"), "explore", "long.json", "--runs", "0", "--workers", "1"];
  const output = execFileSync(process.execPath, command, { cwd: folder, encoding: "utf8", stdio: "pipe" });
  console.log(`${length} requests: ${(readChildSeconds() - before).toFixed(1)} s. ${/Tried[^:]*/.exec(output)?.[0]}`);
}
rmSync(folder, { recursive: true });
