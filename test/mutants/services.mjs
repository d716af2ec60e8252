// Mutants of the components that services use, each under examples/billing. Where another component of that service makes up for a
// mutant, its field `service` names a program of test/components/services. The service `postgres` is that of test/components/postgres.
// `npm run bench:planted -- mutants` searches for them. A default search that may lose data, and names no fault, must find each one
// that has no field `missed`.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { build } from "rolldown";
import { parse } from "yaml";
import { mutateSources, root } from "./catalogue.mjs";

/** The services that have a scenario of their own. */
const SCENARIO_FILES = new Map([
  [undefined, "examples/billing/billing.yaml"],
  ["postgres", "test/components/postgres/service.yaml"],
]);

export const mutants = JSON.parse(readFileSync(new URL("services.json", import.meta.url), "utf8"));

export function listSources({ id, file, find, replace }) {
  return mutateSources({ id, changes: [{ file, find, replace }] });
}

/** @returns {Promise<string | undefined>} the line that announces the first finding. */
export async function explore(mutant, { without = [], runs = 100 } = {}) {
  const folder = mkdtempSync(join(tmpdir(), `faultline-mutant-${mutant.id}-`));
  try {
    await installComponents(join(folder, "node_modules/faultline"), listSources(mutant));
    for (const client of ["ioredis", "redis", "pg"])
      symlinkSync(join(root, "node_modules", client), join(folder, "node_modules", client));
    const scenario = copyService(mutant.service, folder);
    writeFileSync(
      join(folder, "search.json"),
      JSON.stringify({ ...scenario, explore: { allow: ["data-loss"], without } }),
    );
    const search = ["explore", "search.json", "--bail", "--shrink-for", "1ms", "--workers", "1", "--runs", `${runs}`];
    const { stdout, stderr } = spawnSync(process.execPath, [join(root, "dist/cli/start.js"), ...search], {
      cwd: folder,
      encoding: "utf8",
      env: { ...process.env, NO_COLOR: "1" },
    });
    if (!/runs?, (no|\d+) finding/.test(stdout))
      throw new Error(`The search of ${mutant.id} broke:\n${stdout}${stderr}`);
    return /Found at seed.*/.exec(stdout + stderr)?.[0];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @returns its scenario, without faults. */
function copyService(service, folder) {
  const file = SCENARIO_FILES.get(service);
  cpSync(join(root, file === undefined ? "test/components/services" : dirname(file)), folder, { recursive: true });
  if (file !== undefined) return { ...parse(readFileSync(join(root, file), "utf8")), faults: [] };
  const nodes = [
    { name: "w", run: `./${service}.mjs`, count: 2, env: { ID: "{id}" } },
    { name: "store", run: "./store.mjs" },
    { name: "redis", program: "redis" },
  ];
  return { name: service, nodes, duration: "15s" };
}

async function installComponents(folder, sources) {
  mkdirSync(folder, { recursive: true });
  const manifest = { name: "faultline", type: "module", exports: { "./*": "./components.js" } };
  writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
  await build({
    input: join(root, "src/components/index.ts"),
    platform: "node",
    plugins: [{ name: "mutant", load: (path) => sources.get(path) }],
    output: { file: join(folder, "components.js"), codeSplitting: false },
  });
}
