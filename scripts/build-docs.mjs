// Writes the generated pages. Their prose is in scripts/reference/*.md, and their tables come from the definitions in src.
// Usage: npm run build && node scripts/build-docs.mjs [--check]. It writes the committed pages in docs/reference.
// With --packaged, which each build passes, it writes the long tables in dist/reference instead.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, posix, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { rulesParts } from "./reference/rules.mjs";
import {
  fieldRows,
  fieldTable,
  jsonSchema,
  resolveRef,
  shareRows,
  table,
  variantsOf,
  withUnits,
} from "./reference/schema-tables.mjs";
import { formatConfigKeys, formatScriptErrorCodes } from "./reference/source-comments.mjs";
import { formatSystemCalls } from "./reference/system-calls.mjs";
import { formatClientWorkloads, hasClient, listStepRows, workloadParts } from "./reference/workloads.mjs";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");

/** The pages, by path, of the parts of the product they describe. */
export function referencePages({
  faultKinds,
  scenarioSchema,
  checkers,
  describeConnectivity,
  known,
  packs = [],
  otherRules = [],
  keyDefaults,
}) {
  return {
    ...page("faults", faultsParts(faultKinds, describeConnectivity)),
    ...page("scenario", {
      ...scenarioParts(scenarioSchema),
      ...workloadParts(known.workloads, keyDefaults),
      finals: finalsParts(known.finals ?? [], listStepRows(known.workloads)),
    }),
    ...page("checks", rulesParts({ checkers, packs, unlisted: otherRules, schema: scenarioSchema })),
  };
}

/** The index of the API, by path. */
export function apiPage(entries) {
  return page("api", { entries, scriptErrorCodes: formatScriptErrorCodes() });
}

/** The pages that only the package has, by path. */
export function packagedPages({ known, nameSystemCall }) {
  const pages = {
    ...page("programs", {
      clientWorkloads: formatClientWorkloads(known.workloads),
      sections: [
        ...settingsOf("Program", [...known.programs]),
        ...settingsOf(
          "Workload",
          [...known.workloads].filter((entry) => !hasClient(entry)),
        ),
      ],
    }),
    ...page("records", {}),
    ...page("kernel", { calls: formatSystemCalls(root, nameSystemCall) }),
  };
  // Links are written as from docs/reference, like those of every other template.
  const relink = (_, target) => {
    const path = posix.join("docs/reference", target);
    return `](${path in pages ? target : `../../${path}`}`;
  };
  return Object.fromEntries(
    Object.entries(pages).map(([path, text]) => [
      path.replace("docs/", "dist/"),
      text.replace(/\]\((?!https?:)([^)#]+)/g, relink),
    ]),
  );
}

/** The page about the command line, by path. */
export function cliPage({ VERB_GROUPS, EXIT_CODES, DETAILS, describeFlags, ...config }) {
  const rowsOf = (verb) => describeFlags(verb).map(flagRow);
  const shared = findSharedOptions(VERB_GROUPS.flatMap(({ verbs }) => verbs.flatMap(rowsOf)));
  const verbSection = (verb) => {
    const [usage, about] = verb;
    const [name] = usage.split(" ");
    const { own = [], common } = Object.groupBy(rowsOf(verb), (row) => (isIn(shared)(row) ? "common" : "own"));
    const names = common?.map(([option]) => `\`${/--[\w-]+/.exec(option)[0]}\``);
    return [
      `### ${name}`,
      `\`faultline ${usage}\`: ${about}. ${DETAILS[name] ?? ""}`.trimEnd(),
      table(["argument or option", "meaning", "default"], own),
      ...(names === undefined ? [] : [`[Shared options](#shared-options): ${names.join(", ")}.`]),
    ];
  };
  const sections = ({ title, verbs }) => [`## ${title}`, ...verbs.flatMap(verbSection)];
  return page("cli", {
    exitCodes: table(
      ["code", "meaning"],
      EXIT_CODES.map(([code, , meaning]) => [code, meaning]),
    ),
    shared: table(["option", "meaning", "default"], shared),
    configKeys: formatConfigKeys(config),
    groups: VERB_GROUPS.flatMap(sections),
  });
}

/** The options that at least three commands have with the same meaning and default. */
function findSharedOptions(rows) {
  const options = rows.filter(([usage]) => usage.startsWith("`--"));
  const frequent = [...Map.groupBy(options, (row) => row.join()).values()].filter(({ length }) => length >= 3);
  // Of two meanings of one option, the rarer one stays with its commands.
  const byUsage = new Map(frequent.toSorted((a, b) => a.length - b.length).map(([row]) => [row[0], row]));
  return [...byUsage.keys()].sort().map((usage) => byUsage.get(usage));
}

function flagRow({ usage, alias, meaning, fallback = "–" }) {
  return [alias === undefined ? `\`${usage}\`` : `\`${usage}\`, \`${alias}\``, meaning, fallback];
}

/** Fills each `{{name}}` of a page's template with a block, or a list of them. */
function page(name, parts) {
  const template = `scripts/reference/${name}.md`;
  const made = `<!-- Generated from ${template} and the definitions in src. Change those, and run npm run docs. -->`;
  const text = readFileSync(resolve(root, template), "utf8")
    .replaceAll("\r\n", "\n")
    .replace(/\{\{([\w -]+)\}\}/g, (_, key) => [{ made, ...parts }[key] ?? `{{${key}}}`].flat().join("\n\n"));
  return { [`docs/reference/${name}.md`]: text };
}

const COMMON = ["id", "at", "when", "since", "for", "until", "optional"];
const TARGETS = ["node", "nodes", "links", "both"];

function faultsParts(kinds, describeConnectivity) {
  const top = jsonSchema(kinds[0].schema);
  const short = kinds.filter(({ endsItself }) => endsItself).map(({ kind }) => `\`${kind}\``);
  return {
    common: fieldTable(variantsOf(top)[0], (key) => COMMON.includes(key), top),
    short: short.length === 0 ? "" : ` These kinds end by themselves, and take neither field: ${short.join(", ")}.`,
    families: [...new Set(kinds.map(({ family }) => family))].flatMap((family) =>
      familyOf(
        family,
        kinds.filter((kind) => kind.family === family),
        describeConnectivity,
      ),
    ),
    touches: table(["kind", "counts as one effect"], touchesOf(kinds)),
    live: table(["kinds", "how they act"], liveKindsOf(kinds)),
  };
}

/** How the faults of each family act on real processes. */
const LIVE_EFFECTS = {
  network: "Every IP packet passes through the simulated network, with its latency. The real TCP retransmits.",
  clocks:
    "Only on Node.js nodes. They change `Date`, the monotonic clocks and the delays of new timers in the main thread.",
  processes:
    "Processes get real signals. `restart` and `rolling-restart` cut the power as `crash` does, unless they have `how: kill` or `how: stop`. `exec`, `join` and `leave` work as in a simulated run.",
  disks:
    "`disk-slow` works only with `syncBy`: each real `fsync` and `fdatasync` first waits for the simulated disk. `disk-write-back` needs ext4 on a loop device, as `crash` does.",
  services: "As in a simulated run.",
};

function liveKindsOf(kinds) {
  const live = kinds.filter((kind) => kind.live === true);
  return [...new Set(live.map(({ family }) => family))].map((family) => [
    live.flatMap((kind) => (kind.family === family ? `\`${kind.kind}\`` : [])).join(", "),
    LIVE_EFFECTS[family] ?? "",
  ]);
}

/** What counts as a touch, with all kinds that share it in one row. */
function touchesOf(kinds) {
  return [...new Set(kinds.map(({ touches }) => touches))].map((touches) => {
    const names = kinds.filter((kind) => kind.touches === touches).map(({ kind }) => `\`${kind}\``);
    return [names.join(", "), touches];
  });
}

/** The faults of a family: a row for each kind, followed by its own fields, and an example of each that has several. */
function familyOf(family, kinds, describeConnectivity) {
  const known = kinds.map((kind) => ({
    kind,
    fields: shapesOf(kind) === undefined ? fieldRows(jsonSchema(kind.schema), (key) => !isShared(key)) : [],
  }));
  const owners = new Map();
  const rows = known.flatMap(({ kind, fields }) => [
    [`**${kind.kind}**`, targetsOf(kind), kind.about],
    ...shareRows(fields, { name: kind.kind, owners, refer: (owner) => ["", `As for \`${owner}\`.`] }),
  ]);
  const examples = known
    .filter(({ fields }) => fields.length > 1 || fields.some(([, values]) => values.includes("{")))
    .flatMap(({ kind: { kind, examples: all } }) => all.find((example) => parse(example).kind === kind) ?? []);
  return [
    `## ${family[0].toUpperCase()}${family.slice(1)}`,
    table(["**kind** or field", "acts on, or takes", "meaning"], rows),
    yamlList(examples),
    ...kinds.filter((kind) => shapesOf(kind) !== undefined).flatMap((kind) => shapeSection(kind, describeConnectivity)),
  ];
}

function isShared(key) {
  return key === "kind" || COMMON.includes(key) || TARGETS.includes(key);
}

function targetsOf({ schema, program }) {
  if (program !== undefined) return `nodes of \`${program}\``;
  const properties = variantsOf(jsonSchema(schema))[0].properties;
  if (properties.shape !== undefined) return "see [shapes](#shapes)";
  return properties.links === undefined ? "nodes" : "links";
}

/** The variants of a kind whose fields depend on its `shape`. */
function shapesOf({ schema }) {
  const variants = variantsOf(jsonSchema(schema));
  return variants.length > 1 ? variants : undefined;
}

/** The shapes of a partition with their fields, an example of each, and the links that it leaves. */
function shapeSection(kind, describeConnectivity) {
  const shapes = new Map();
  for (const variant of shapesOf(kind)) {
    const rows = fieldRows(variant, (key) => !["kind", "shape", ...COMMON].includes(key));
    const fields = rows.map(([key, values, meaning]) => `${key} (${values}): ${meaning}`).join(" ") || "no fields";
    shapes.set(fields, [...(shapes.get(fields) ?? []), `\`${variant.properties.shape.const}\``]);
  }
  const nodes = ["n1", "n2", "n3", "n4", "n5"];
  const hearing = kind.examples.map((example) => {
    const matrix = describeConnectivity(parse(example));
    if (matrix === undefined) throw new Error(`scripts/build-docs.mjs: "${example}" is no partition.`);
    const lines = matrix.split("\n").slice(1);
    return [parse(example).shape, ...lines.map((line) => line.slice(2).replaceAll(" ", ""))];
  });
  const line = (cells) =>
    cells
      .map((cell, i) => cell.padEnd(i === 0 ? 17 : 7))
      .join("")
      .trimEnd();
  return [
    "### Shapes",
    "The `shape` of a partition says which links it cuts. `isolate` cuts a node off in both directions. A `deaf` node receives nothing, and a `mute` " +
      "node's messages do not arrive. `random-halves` splits the cluster in two at random.",
    table(
      ["shape", "fields"],
      [...shapes].map(([fields, names]) => [names.join(", "), fields]),
    ),
    yamlList(kind.examples),
    "The next table shows the links that each of these examples leaves, in a cluster of five whose leader is n1. Each column is a receiver, and its " +
      "five marks stand for the senders n1 to n5. An `x` means that messages arrive. `faultline show` prints such a table for your own scenario.",
    ["```text", line(["", ...nodes]), ...hearing.map(line), "```"].join("\n"),
  ];
}

function yamlList(examples) {
  return ["```yaml", ...examples.map((example) => `- ${example}`), "```"].join("\n");
}

const PROCESS_KEYS = ["env", "envFile", "args", "cwd", "localhost", "files"];

function scenarioParts(schema) {
  const top = jsonSchema(schema);
  // The loader supplies the name of the file.
  top.required = top.required.filter((key) => key !== "name");
  const section = (key) => {
    const property = resolveRef(top.properties[key], top);
    const entry = resolveRef(property.items ?? property, top);
    const fields = variantsOf(entry).find(({ properties }) => properties !== undefined);
    return [key, fieldTable(fields, (field) => key === "nodes" || !PROCESS_KEYS.includes(field), top)];
  };
  const keys = [
    "nodes",
    "workload",
    "finally",
    "network",
    "disk",
    "plan",
    "explore",
    "expect",
    "sometimes",
    "limits",
    "found",
  ];
  return { top: fieldTable(top, (key) => key !== "$schema", top), ...Object.fromEntries(keys.map(section)) };
}

/** The further keys of each kind of final check. Those that an HTTP step has too are only named. */
function finalsParts(finals, stepRows) {
  return [...finals].flatMap(([key, { fields }]) => {
    const rows = fieldRows(jsonSchema(fields), () => true);
    const { own = [], ofStep } = Object.groupBy(rows, (row) => (isIn(stepRows)(row) ? "ofStep" : "own"));
    const names = ofStep?.map(([name]) => name).join(", ");
    return [
      `An entry with \`${key}\` has ${names === undefined ? "" : `${names} as [a step](#http-steps) does, and `}these keys:`,
      table(["field", "takes", "meaning"], own),
    ];
  });
}

/** The first paragraph of the section about a program or workload. */
const INTRODUCTIONS = {
  "smtp-stub": "A [mail server](../guides/clients.md) that keeps each mail.",
  "ha-node":
    "A member of a replicated key-value store. It runs the [components](../components/index.md) Raft, failure detector, split-brain detector and write fence. A [`sqlNode`](../database/replicated-database.md) takes the same settings.",
  "http-stub": "A [stub for an outside API](../guides/clients.md).",
  "isolation-device":
    "A switch that a new leader can use to [cut the old one off the network](../database/live.md#isolation). `isolation: true` adds one named `isolation`, which a page shows among the clients. Do not list it under `nodes`: no node uses such an entry, and it gets a warning.",
  "load-balancer": "A [load balancer](../guides/clients.md) for HTTP, with health checks.",
  mariadb: "The [real MariaDB](../guides/databases.md) of your machine.",
  mysql: "The [real MySQL](../guides/databases.md) of your machine.",
  ofd: "A mock of the [service that registers receipts](../database/receipts.md#the-mock-ofd).",
  "pos-adapter":
    "A point of sale that [buffers receipts](../database/receipts.md) and sends them to an `ofd`. It runs the lock, the circuit breaker and the hybrid logical clock. Sending a batch of receipts is called a sync.",
  postgres: "The [real PostgreSQL](../guides/databases.md) of your machine.",
  redis: "A [simulated Redis server](../guides/databases.md).",
  "ryw-proxy": "An `ha-node` behind the [read-your-writes proxy](../database/replicated-database.md#the-proxy).",
  http: "Clients that [send the HTTP requests that you list](../guides/clients.md).",
  kv: "Clients that read and write shared keys, at an `ha-node` or at [a store of your own](../extend/ports.md).",
  receipts: "Clients that create receipts at a `pos-adapter`.",
  sessions: "Clients that write and read keys at a `ryw-proxy`, and keep its cookie as a browser does.",
};

const SHARED_SETTINGS_MIN = 10;

/** A section each. What is built on another one names it, and has only the rest in its tables. */
function settingsOf(what, all) {
  const sections = [];
  for (const [name, { fields: keys, config, states = {} }] of all) {
    // Settings with a description of their own are documented elsewhere.
    const { description } = config;
    const fields = description === undefined ? settingRows(config) : [];
    const values = Object.entries(states).map(([key, those]) => [
      `\`${key.replace(/>$/, ">NAME")}\``,
      those === "any" ? "text" : those.map((value) => `\`${value}\``).join(", "),
    ]);
    const base = sections.find((one) => one.fields.filter(isIn(fields)).length >= SHARED_SETTINGS_MIN);
    const own = (rows, those) => rows.filter((row) => !isIn(those ?? [])(row));
    const missing = own(base?.fields ?? [], fields).map(([key]) => key);
    const without = missing.length === 0 ? "" : `, except ${missing.join(", ")}`;
    const tables = [
      { head: ["setting", "takes", "default", "meaning"], rows: own(fields, base?.fields) },
      { head: ["state", "values"], rows: own(values, base?.values) },
    ].filter(({ rows }) => rows.length > 0);
    const adds = tables.length === 0 ? "" : " It adds these:";
    const text = [
      `## ${what} \`${name}\``,
      ...(INTRODUCTIONS[name] === undefined ? [] : [INTRODUCTIONS[name]]),
      ...(keys === undefined ? [] : ["Its entry in `workload` takes [further keys](scenario.md#http-steps)."]),
      ...(fields.length === 0 && keys === undefined ? [description ?? "It has no settings."] : []),
      ...(base === undefined ? [] : [`It has the settings and states of \`${base.name}\`${without}.${adds}`]),
      ...tables.map(({ head, rows }) => table(head, rows)),
      ...(description === undefined ? entryTables(config) : []),
    ];
    sections.push({ name, fields, values, text });
  }
  return sections.flatMap(({ text }) => text);
}

/** A table for each setting that maps names to objects with described keys, such as the routes of a stub. */
function entryTables(config) {
  const top = jsonSchema(config);
  return Object.entries(top.properties).flatMap(([key, { additionalProperties: entry }]) =>
    Object.values(entry?.properties ?? {}).some(({ description }) => description !== undefined)
      ? [`Each entry of \`${key}\` has these keys:`, fieldTable(entry, () => true, top)]
      : [],
  );
}

function isIn(rows) {
  const known = new Set(rows.map((row) => row.join("|")));
  return (row) => known.has(row.join("|"));
}

/** Settings with their defaults apart, which descriptions end with ("Default 300ms.") or mark ("quorum (default): …"). */
function settingRows(config) {
  return fieldRows(withUnits(jsonSchema(config)), () => true).map(([key, kind, description]) => {
    const [, meaning = description, stated] = /^(.*?) ?\bDefault (.+)\.$/.exec(description) ?? [];
    const marked = /([\w-]+) \(default\)/.exec(meaning)?.[1];
    return [key, kind, stated ?? marked ?? "–", meaning.replace(" (default)", "")];
  });
}

async function loadPackagedPages() {
  const { createCatalog } = await import("../dist/catalog/catalog.js");
  const { nameSystemCall } = await import("../dist/hosts/process/system-calls.js");
  return packagedPages({ known: createCatalog().names, nameSystemCall });
}

async function loadCommittedPages() {
  const { findScenarioSchema } = await import("../dist/lab/scenario/model.js");
  const { createCatalog, UNLISTED_RULES } = await import("../dist/catalog/catalog.js");
  const { exampleConnectivity } = await import("../dist/sim/faults/network/connectivity.js");
  const { names, faultKinds, checkers } = createCatalog();
  const pages = referencePages({
    known: names,
    faultKinds: faultKinds.all,
    scenarioSchema: findScenarioSchema(faultKinds),
    checkers,
    otherRules: UNLISTED_RULES,
    describeConnectivity: exampleConnectivity,
    packs: (await import("../dist/packs/list.js")).PACKS,
    keyDefaults: (await import("../dist/catalog/json-schema.js")).describeKeyDefaults(names.workloads),
  });
  const ofCli = ["verbs", "help", "config/config-schema", "config/defaults", "config/env"];
  const cliModules = await Promise.all(ofCli.map((name) => import(`../dist/cli/${name}.js`)));
  Object.assign(pages, cliPage(Object.assign({}, ...cliModules)));
  Object.assign(pages, page("search", await (await import("./reference/recipes.mjs")).formatRecipes()));
  const { formatApi, readApi } = await import("./reference/api.mjs");
  return { ...pages, ...apiPage(formatApi(readApi(root))) };
}

if (process.argv[1] !== undefined && resolve(process.argv[1]) === fileURLToPath(import.meta.url)) {
  const pages = await (process.argv.includes("--packaged") ? loadPackagedPages() : loadCommittedPages());
  for (const [path, text] of Object.entries(pages)) {
    const file = resolve(root, path);
    mkdirSync(dirname(file), { recursive: true });
    if (!process.argv.includes("--check")) writeFileSync(file, text);
    else if (!existsSync(file) || readFileSync(file, "utf8") !== text)
      throw new Error(`${relative(root, file)} is stale: run npm run build && node scripts/build-docs.mjs`);
  }
}
