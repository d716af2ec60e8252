// Writes a service as a folder of ordinary files.
//
// A part is valid JavaScript, in which the lines from `// #if WORD` to `// #end` stay only if the service has that value or trait.
// `!WORD` is the opposite. A mistake then replaces some text, so neither form of the service has a switch in its code.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { listIdEdits } from "./invoice-ids.mjs";
import { createAuditedScenario, createConfig, createScenario, findCoordinator } from "./scenario.mjs";

/** For each file of the service, the part that it is made of. */
function chooseParts(service) {
  const { has, coordination } = service;
  const [shape] = service.values;
  const isLease = has("set-nx", "lease-row");
  const hasDb = has("sql") || findCoordinator(service) === "db";
  const parts = {
    "main.mjs": "main",
    "service.mjs": has("queue") ? `shapes/queue-${has("leader") ? "schedule" : "worker"}` : `shapes/${shape}`,
    "billing.mjs": !has("job-for-each-order") && "billing",
    "limit.mjs": !has("job-for-each-order") && "limit",
    "leadership.mjs": has("leader") && has("lock") && (has("components") ? "leaders/election" : "leaders/lock"),
    "lock.mjs": has("lock") && `locks/${has("components") ? "ours" : isLease ? "lease" : coordination}`,
    "lease.mjs": isLease && `locks/${coordination}`,
    "queue.mjs": has("queue") && `queues/${coordination}`,
    "store.mjs": `stores/${has("ledger") ? "http" : has("sql") ? "sql" : "redis"}`,
    "ledger.mjs": has("ledger") && "stores/ledger",
    "db.mjs": has("sql", "lease-row") && "db",
    "schema.sql": hasDb && "schema",
    "log.mjs": "log",
    "shop.mjs": !has("requests") && "shop",
    "routes.mjs": has("routed") && "around/routes",
    "orders.mjs": has("opossum") && "around/orders",
    "cache.mjs": has("cache") && "around/cache",
    "metrics.mjs": has("metrics") && "around/metrics",
    "migrate.mjs": has("migration") && "around/migrate",
    "standby.mjs": has("standby") && "around/standby",
    "watchdog.mjs": has("supervisor") && "around/watchdog",
    "check.mjs": has("final-check") && has("redis") && "around/check",
    "audit.mjs": "audit",
  };
  return Object.entries(parts).filter(([, part]) => part !== false);
}

function readPart(file, service) {
  const text = readFileSync(join(import.meta.dirname, "parts", file), "utf8").replaceAll("\r\n", "\n");
  return text.replace(/^ *\/\/ #if (!?)(\S+)\n([^]*?)^ *\/\/ #end\n/gm, (_, not, word, lines) =>
    service.has(word) === (not === "") ? lines : "",
  );
}

/**
 * The files of a service by their names, with a mistake if one is given.
 *
 * @throws if an edit of the mistake finds nothing to replace.
 */
export function createFiles(service, mistake) {
  const files = {};
  for (const [name, part] of chooseParts(service)) files[name] = readPart(`${part}.${name.split(".")[1]}`, service);
  if (service.has("opossum")) {
    const front = service.has("requests") ? "service.mjs" : "shop.mjs";
    files[front] = files[front].replace('{ order } from "./store.mjs"', '{ order } from "./orders.mjs"');
  }
  files["config.mjs"] = Object.entries(createConfig(service))
    .map(([name, value]) => `export const ${name} = ${JSON.stringify(value).replaceAll("},{", "},\n  {")};\n`)
    .join("");
  const edits = [...(mistake?.edits(service) ?? []), ...(service.hasInvoiceIds ? listIdEdits(service) : [])];
  for (const [name, from, to] of edits) {
    const edited = files[name]?.replace(from, to);
    if (edited === files[name]) throw new Error(`${mistake?.name} finds no ${from} in ${name} of ${service.name}.`);
    files[name] = edited.replace(/^ +\n/gm, "");
  }
  files["scenario.yaml"] = stringify(createScenario(service), { aliasDuplicateObjects: false });
  return files;
}

/** Writes the service with `scenario.yaml`, which has no faults, and `aimed.yaml`, which has these and the audit. */
export function writeFolder(folder, { service, mistake, faults = [] }) {
  const files = createFiles(service, mistake);
  files["aimed.yaml"] = stringify(createAuditedScenario(service, faults), { aliasDuplicateObjects: false });
  files["package.json"] = `${JSON.stringify({ private: true, type: "module" })}\n`;
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}
