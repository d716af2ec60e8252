// Writes the reference pages docs/reference/faults.md, docs/reference/scenario.md, docs/reference/checks.md and docs/reference/programs.md from what the code says of itself.
// Usage: npm run build && node scripts/build-docs.mjs [--check]
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { z } from "zod";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");
const MADE = "<!-- Made by scripts/build-docs.mjs; change the code it is made from, then run it again. -->";

/** The pages, by path, of the parts of the product they describe. */
export function referencePages({ faultKinds, scenarioSchema, checkers, describeConnectivity, known }) {
  return {
    "docs/reference/faults.md": faultsPage(faultKinds, describeConnectivity),
    "docs/reference/scenario.md": scenarioPage(scenarioSchema),
    "docs/reference/checks.md": checksPage(checkers, scenarioSchema),
    "docs/reference/programs.md": programsPage(known),
  };
}

const COMMON = ["id", "at", "when", "for", "until", "optional"];
const TARGETS = ["node", "nodes", "links", "both"];

function faultsPage(kinds, describeConnectivity) {
  const anyKind = variantsOf(jsonSchema(kinds[0].schema))[0];
  const short = kinds.filter(({ endsItself }) => endsItself).map(({ kind }) => `\`${kind}\``);
  return page([
    "# Faults",
    MADE,
    "Faults are entries of `faults` in a [scenario](scenario.md). A fault is plain data with a `kind`, the same in YAML and TypeScript:",
    [
      "```yaml",
      "faults:",
      "  - { id: outage, kind: crash, node: leader, at: [5s, 15s], for: 3s }",
      "  - { kind: loss, links: all, rate: 5%, at: 0s, until: 40s }",
      "```",
    ].join("\n"),
    "The end of a fault restores what it changed, unless the tables say otherwise. Faults can overlap, but contradictory ones, such as a " +
      "crash of a crashed node, are errors. A fault counts the things that it [touched](#touches). If it touched nothing, " +
      "the run exits 5.",
    "## Common fields",
    fieldTable(anyKind, (key) => COMMON.includes(key)),
    "Without `for` and `until`, a fault lasts until the run ends." +
      (short.length === 0 ? "" : ` These kinds end by themselves and accept neither: ${short.join(", ")}.`),
    "The tables below have a row for each kind, in bold, and below it the kind's own fields. The row names the targets:",
    table(
      ["targets", "fields"],
      [
        ["nodes", "`node: TARGET`, or `nodes` with a list of them"],
        ["nodes of a program", "the same; default every node with that program"],
        [
          "links",
          "`links: all` (the default), or a list of pairs `[FROM, TO]`, also reversed with `both: true`; or `node` or `nodes` for all their links",
        ],
      ],
    ),
    "A `TARGET` is a node's name or a role. Roles are resolved when the fault starts, and never include clients; name them (`c1`).",
    table(
      ["role", "nodes"],
      [
        ["`leader`", "the node whose state `role` is `leader`, with the highest `term`; the fault waits for one"],
        [
          "`followers`, `any-follower`",
          "all nodes with the `role` `follower` while there is a leader; one of them, drawn",
        ],
        ["`minority`, `half`, `majority`", "that many nodes, drawn; for an odd number the smaller half"],
        ["`random(k)`, `program(NAME)`", "k nodes, drawn; all nodes with this program"],
        ["`all`, `rest`", "all nodes; all nodes that the fault does not mention otherwise"],
      ],
    ),
    ...[...new Set(kinds.map(({ family }) => family))].flatMap((family) =>
      familyOf(
        family,
        kinds.filter((kind) => kind.family === family),
        describeConnectivity,
      ),
    ),
    "## Touches",
    table(["a touch of", "is"], touchesOf(kinds)),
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
  const rows = known.flatMap(({ kind, fields }) => [[`**${kind.kind}**`, targetsOf(kind), kind.about], ...fields]);
  const examples = known
    .filter(({ fields }) => fields.length > 1 || fields.some(([, values]) => values.includes("{")))
    .flatMap(({ kind: { kind, examples: all } }) => all.find((example) => parse(example).kind === kind) ?? []);
  return [
    `## ${family[0].toUpperCase()}${family.slice(1)}`,
    table(["**kind**, field", "targets, values", "meaning"], rows),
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
    table(
      ["shape", "fields"],
      [...shapes].map(([fields, names]) => [names.join(", "), fields]),
    ),
    yamlList(kind.examples),
    "In a cluster of five with leader n1, these partitions leave the following links. A column is a receiver, and its five marks are the " +
      "senders n1 to n5; `x` means that messages arrive. `faultline show` prints the same for the faults of a scenario.",
    ["```text", line(["", ...nodes]), ...hearing.map(line), "```"].join("\n"),
  ];
}

function yamlList(examples) {
  return ["```yaml", ...examples.map((example) => `- ${example}`), "```"].join("\n");
}

const PROCESS_KEYS = ["env", "envFile", "args", "cwd"];

function scenarioPage(schema) {
  const top = jsonSchema(schema);
  const section = (key, isShown = () => true) => {
    const property = resolveRef(top.properties[key], top);
    return [`## \`${key}\``, fieldTable(resolveRef(property.items ?? property, top), isShown, top)];
  };
  return page([
    "# Scenario files",
    MADE,
    "A file holds one scenario, in YAML or JSON: a cluster, its clients, what breaks, and what must hold.",
    ["```yaml", SCENARIO_EXAMPLE, "```"].join("\n"),
    "Values need units: durations (`300ms`, `1.5s`, `2m`, `1h`), shares (`0.1%`, `200ppm`) and rates (`50/s`). A latency is `2ms`, " +
      "`{ uniform: { min: 1ms, max: 5ms } }`, `{ logNormal: { median: 2ms, p99: 12ms } }` or `{ heavyTail: { min: 1ms, median: 3ms, max: 2s } }`. " +
      "Unknown keys are errors. `faultline schema` writes this reference as JSON Schema.",
    fieldTable(top, (key) => key !== "$schema", top),
    "[Faults](faults.md), [checks](checks.md), and [programs and workloads](programs.md) have pages of their own.",
    ...section("nodes"),
    "A run has at most 2,000 nodes and clients together. The limit is memory, which grows with the square of the nodes: 2,000 `ha-node`s " +
      "take about 4 GB.",
    ...observing(),
    ...section("workload", (key) => !PROCESS_KEYS.includes(key)),
    `With \`run\`, an entry also takes ${PROCESS_KEYS.map((key) => `\`${key}\``).join(", ")}, as nodes do.`,
    ...["network", "disk", "plan", "explore", "expect"].flatMap((key) => section(key)),
    "## `sometimes`",
    "Events that must happen with at least one seed of a sweep. An entry has these fields, or is the name of a probe in code " +
      "([`sometimes()`](../extend/ports.md#random-faults)).",
    fieldTable(
      top.properties.sometimes.items.anyOf.find((one) => one.properties !== undefined),
      () => true,
      top,
    ),
  ]);
}

const SCENARIO_EXAMPLE = `name: leader-crash
nodes: [{ program: ha-node, count: 3 }]
workload: [{ kind: kv, clients: 2, rate: 20/s }]
faults: [{ kind: crash, node: leader, at: 5s, for: 4s }]
checks: all
duration: 15s`;

const OBSERVE_EXAMPLE = `nodes:
  - run: ./examples/job-worker/worker.js
    count: 5
    observe:
      lock=held: ^holds the lock
      lock=free: [^gives it back, ^lost the lock]
      role: "I am (leader|follower)"
      job>{id}=taken: ^takes job (?<id>\\S+)
      level: { json: user.level }`;

/** The section about programs that do not know the simulator. */
function observing() {
  return [
    "### States of your own program",
    "`observe` reads states from the lines that a program prints, for [rules](checks.md#rules-about-states), expectations, faults and the timeline:",
    ["```yaml", OBSERVE_EXAMPLE, "```"].join("\n"),
    table(
      ["entry", "result of a matching line"],
      [
        ["`lock=held: PATTERN`", "the state `lock` with the value `held`"],
        ["`role: PATTERN`", "the pattern's first group as the value, or the group named like the state: `(?<role>…)`"],
        [
          "`job>{id}=taken: PATTERN`",
          "a separate state for each `id`, which is a named group or a field of the line's JSON",
        ],
        ["`level: { json: FIELD }`", "the value of the field in a JSON line"],
      ],
    ),
    "Patterns are regular expressions for lines of stdout and stderr. In JSON lines, as pino and winston write them, they also match `msg` or " +
      "`message`. Other named groups become fields of the state. If no pattern of a state matches any line, the run is not decided (exit 3), so " +
      "let the program print the normal state, too.",
    "A program can also publish a state on the channel `faultline:NAME` of `node:diagnostics_channel`. In production this has no effect.",
    [
      "```js",
      'import { channel } from "node:diagnostics_channel";',
      "",
      'channel("faultline:role").publish("leader");',
      'channel("faultline:lock").publish({ value: "held", token: 7 });',
      "```",
    ].join("\n"),
  ];
}

function checksPage(checkers, schema) {
  return page([
    "# Checks",
    MADE,
    "`checks` of a scenario is `all`, or a list of rules:",
    [
      "```yaml",
      "checks:",
      "  - { at-most-one: { writable: yes } } # a rule about states",
      "  - no-lost-ack # a rule of the package",
      '  - { leader-exists: { bound: "5s" } } # one with another bound',
      "```",
    ].join("\n"),
    "`all` means every rule that applies to the programs of the run, also within a list: the rules of Raft judge only programs that record Raft. `no-uncaught-exception` always runs. [The guide](../extend/ports.md#your-own-rule) defines rules in code.",
    table(
      ["verdict", "meaning", "exit code"],
      [
        ["holds", "the rule judged something and found no violation", "0"],
        ["violated", "the rule was broken", "1"],
        ["not exercised", "the rule came with `checks: all` and had nothing to judge", "0"],
        [
          "not decided",
          "the scenario names the rule, which judged nothing; or a fault of the scenario broke an assumption of the rule, such as a clock that is more than 1 % off while leases are held",
          "3",
        ],
      ],
    ),
    ...stateRules(schema),
    "## Rules of the package",
    "[Calls](calls.md) describes `at-most-once`, `requests-end` and `recovers`.",
    table(
      ["name", "short name", "rule"],
      checkers.map(({ name, invariant, rule }) => [`\`${name}\``, invariant, rule]),
    ),
    "ET is the election timeout. Further limits and assumptions:",
    [
      "- `transient-states-end`: a candidate 2·ET, a pre-candidate beside a leader 10·ET, a detected split 2·ET + 200 ms and 4 polls. Fencing " +
        "has 2·ET + 200 ms, a transfer ET, a snapshot or a wait for the primary 5 s, a shutdown 6 s.",
      "- `cut-off-leader-stops`: with the lease of a store, the time counts from the last request that the store answered.",
      "- `lock-mutex` assumes that the server loses no grant; of several independent servers, a minority may.",
      "- `no-false-alarm`: its `bound` is the permitted number of alarms an hour (0).",
    ].join("\n"),
  ]);
}

const RULES_EXAMPLE = `checks:
  - { at-most-one: { role: leader, of: [n1, n2, n3] } }
  - { never: { role: leader, node: n3 } }
  - { always: { some-of: all, process: up } }
  - { eventually: { role: leader, within: 5s } }
  - { eventually: { role: [leader, follower], all-of: all, within: 5s, after: all.stop } }
  - { eventually: { coordinator: resolved, within: 5s, after: coordinator=split_brain_detected } }`;

/** The four rules about states, from the schema that checks them. */
function stateRules(schema) {
  const top = jsonSchema(schema);
  const entries = top.properties.checks.anyOf.flatMap(({ items }) => items?.anyOf ?? []);
  const kinds = Object.entries(entries.find(({ properties }) => properties !== undefined).properties);
  const words = new Map();
  for (const [kind, { properties, required = [] }] of kinds)
    for (const [word, field] of Object.entries(properties)) {
      if (field.not !== undefined) continue;
      const known = words.get(word) ?? { field, kinds: [] };
      known.kinds.push(`\`${kind}\`${required.includes(word) ? " (required)" : ""}`);
      words.set(word, known);
    }
  return [
    "## Rules about states",
    "These rules judge states of any program: those of the [built-in ones](programs.md), `observer.state(…)` of your own, and those that " +
      "[`observe`](scenario.md#states-of-your-own-program) reads from printed lines.",
    ["```yaml", RULES_EXAMPLE, "```"].join("\n"),
    table(
      ["rule", "holds when"],
      kinds.map(([kind, { description }]) => [`\`${kind}\``, description]),
    ),
    "Keys are states. A list of values means any of them; several states must be true at one moment. `lock` also means every " +
      "`lock>NAME`, and `at-most-one` judges each of those separately. Further words:",
    table(
      ["word", "takes", "meaning", "in"],
      [...words].map(([word, { field, kinds: own }]) => [
        `\`${word}\``,
        takes(field),
        field.description,
        own.length === kinds.length ? "all" : own.join(", "),
      ]),
    ),
    "`checks` and `--checks` also accept a rule as the text that names its verdict, such as `at-most-one lock=held`.",
    [
      "- **An ended process has no states**: a dead holder does nothing with its lock. Add `survives` for things that outlive the process, such " +
        "as an address of the machine (`kill`) or a file (`crash`).",
      "- **A paused process keeps its states**: after the pause it continues, like a lock holder whose lease has ended.",
      "- **Record a release before it happens.** A program that prints after the release shares the lock with the next holder for a moment. " +
        "`lasting: 50ms` permits that.",
      "- **A state without records proves nothing**: the rule is not decided, and the run exits 3. For `never` and `always`, record at least one " +
        "other value of the state.",
    ].join("\n"),
    "Two other keys are for what a rule cannot say: [`expect`](scenario.md#expect) for what follows a certain fault, for that fault's targets " +
      "(`cut.leader`), and [`sometimes`](scenario.md#sometimes) for what must happen with at least one seed.",
  ];
}

function programsPage({ programs, workloads }) {
  return page([
    "# Programs and workloads",
    MADE,
    "The built-in programs and workloads, with their settings and the states that they record:",
    [
      "```yaml",
      "nodes:",
      "  - { program: ha-node, count: 5, config: { lease: 225ms, guard: { poll: 50ms } } }",
      "workload:",
      "  - { kind: kv, clients: 2, config: { readPercent: 50 } }",
      "```",
    ].join("\n"),
    "The tables write `guard.poll` for the field `poll` of `guard`. `runLive` and other TypeScript use integer milliseconds, `leaseMs: 225`; " +
      "scenarios accept these, too. A `sqlNode` has the settings of `ha-node`. Every node also has the states `process` (`up`, `down`, `paused`), " +
      "`clock` and `link>NAME` (`up`, `cut`).",
    "Your own programs and workloads can declare a zod schema: `defineProgram({ name, config: z.strictObject({ tickMs: z.int() }), start })`. " +
      'Scenarios are then checked before they run, and `start` receives the schema\'s defaults. Mark names of nodes with `.meta({ names: "node" })`; ' +
      '`"peer"` means a node of the same program, `"other"` one of another.',
    ...settingsOf("Program", [...programs]),
    ...settingsOf("Workload", [...workloads]),
  ]);
}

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
    const base = sections.find((one) => one.fields.filter(isIn(fields)).length > 20);
    const own = (rows, those) => rows.filter((row) => !isIn(those ?? [])(row));
    const missing = own(base?.fields ?? [], fields).map(([key]) => key);
    const without = missing.length === 0 ? "" : ` without ${missing.join(", ")}`;
    const tables = [
      { head: ["setting", "takes", "default", "meaning"], rows: own(fields, base?.fields) },
      { head: ["state", "values"], rows: own(values, base?.values) },
    ].filter(({ rows }) => rows.length > 0);
    const text = [
      `## ${what} \`${name}\``,
      ...(keys === undefined ? [] : [`Its entry has the keys \`${Object.keys(keys.shape).join("`, `")}\`.`]),
      ...(fields.length === 0 && keys === undefined ? [description ?? "No settings."] : []),
      ...(base === undefined ? [] : [`It has the settings and states of \`${base.name}\`${without}, and these:`]),
      ...tables.map(({ head, rows }) => table(head, rows)),
    ];
    sections.push({ name, fields, values, text });
  }
  return sections.flatMap(({ text }) => text);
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

/** Settings as scenarios write them: `lease`, a duration, for `leaseMs`; `halt.ttl` for what `halt` holds. */
function withUnits(schema) {
  const duration = { type: "string", pattern: "us|µs" };
  const entries = Object.entries(schema.properties).flatMap(([key, field]) => {
    if (field.properties !== undefined)
      return Object.entries(withUnits(field).properties).map(([inner, one]) => [`${key}.${inner}`, one]);
    if (!key.endsWith("Ms")) return [[key, field]];
    const { description } = field;
    return [[key.slice(0, -2), { description, ...(field.items ? { type: "array", items: duration } : duration) }]];
  });
  return { properties: Object.fromEntries(entries) };
}

function jsonSchema(schema) {
  return z.toJSONSchema(schema, { io: "input" });
}

function variantsOf(schema) {
  return schema.oneOf ?? schema.anyOf ?? [schema];
}

function resolveRef(schema, top) {
  if (schema.$ref === undefined) return schema;
  const { $ref, ...rest } = schema;
  return { name: $ref.split("/").at(-1), ...(top.$defs?.[$ref.split("/").at(-1)] ?? {}), ...rest };
}

function fieldTable(schema, isShown, top) {
  const rows = fieldRows(schema, isShown, top);
  return rows.length === 0 ? "" : table(["field", "takes", "meaning"], rows);
}

function fieldRows(schema, isShown, top = schema) {
  const required = schema.required ?? [];
  return Object.entries(schema.properties)
    .filter(([key]) => isShown(key))
    .map(([key, raw]) => {
      const property = resolveRef(raw, top);
      const isNeeded = required.includes(key);
      const usual =
        property.default === undefined || isEmpty(property.default) ? "" : `; default \`${written(property.default)}\``;
      return [`\`${key}\``, `${takes(property)}${isNeeded ? ", required" : usual}`, property.description ?? ""];
    });
}

function isEmpty(value) {
  return value === "" || (typeof value === "object" && value !== null && Object.keys(value).length === 0);
}

function written(value) {
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(written).join(", ")}]`;
  const entries = Object.entries(value).map(([key, inner]) => `${key}: ${written(inner)}`);
  return `{ ${entries.join(", ")} }`;
}

/** Describes the values of a field. */
function takes(schema) {
  if (schema.name === "Latency") return "latency";
  if (schema.names !== undefined) return schema.names === "host" ? "host" : "node";
  if (schema.name !== undefined || (schema.$ref !== undefined && schema.type === undefined)) return "any value";
  if (schema.const !== undefined) return `\`${String(schema.const)}\``;
  // The names of a whole catalogue have a page of their own.
  if (schema.enum?.length > 20) return "name";
  if (schema.enum !== undefined) return schema.enum.map((value) => `\`${value}\``).join(", ");
  const variants = schema.anyOf ?? schema.oneOf;
  if (variants !== undefined) {
    if (variants.some((variant) => variant.properties?.shape !== undefined)) return "a partition without times";
    return [...new Set(variants.map(takes))].join(" or ");
  }
  switch (schema.type) {
    case "string":
      return textKind(schema.pattern ?? "");
    case "integer":
      return rangeOf(schema);
    case "number":
      return "number";
    case "boolean":
      return "boolean";
    case "array":
      return listKind(schema);
    case "object":
      if (schema.properties === undefined) return "map";
      return `\`{ ${Object.keys(schema.properties).join(", ")} }\``;
    default:
      return "any value";
  }
}

function textKind(pattern) {
  if (pattern.includes("us|µs")) return "duration";
  if (pattern.includes("ppm")) return "share";
  if (pattern.startsWith("^\\/")) return "path";
  if (pattern.includes("\\/")) return "rate";
  if (pattern.includes("\\.\\.")) return "range";
  if (pattern.includes("random")) return "target";
  return pattern === "" ? "text" : "name";
}

function rangeOf({ minimum, maximum }) {
  const isOpen = maximum === undefined || maximum >= Number.MAX_SAFE_INTEGER;
  if (minimum === undefined || minimum <= Number.MIN_SAFE_INTEGER) return "integer";
  return isOpen ? `integer ≥ ${minimum}` : `${minimum.toLocaleString("en")}…${maximum.toLocaleString("en")}`;
}

function listKind(schema) {
  if (schema.prefixItems !== undefined) return `[${schema.prefixItems.map(takes).join(", ")}]`;
  const item = schema.items ?? {};
  if (item.properties !== undefined || item.oneOf !== undefined) return "list";
  return `list of ${takes(item)
    .replace(/^list of /, "lists of ")
    .replace(/^(target|duration|name|node)$/, "$1s")}`;
}

/** A table without padding: one long cell would make every row as long. */
function table(head, rows) {
  const line = (row) => `| ${row.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line)].join("\n");
}

function page(blocks) {
  return `${blocks.join("\n\n")}\n`;
}

if (process.argv[1] !== undefined && resolve(process.argv[1]) === fileURLToPath(import.meta.url)) {
  const { findScenarioSchema } = await import("../dist/lab/scenario/model.js");
  const { createCatalog } = await import("../dist/lab/catalog/catalog.js");
  const { exampleConnectivity } = await import("../dist/sim/faults/connectivity.js");
  const { names, faultKinds, checkers } = createCatalog();
  const pages = referencePages({
    known: names,
    faultKinds: faultKinds.all,
    scenarioSchema: findScenarioSchema(faultKinds),
    checkers,
    describeConnectivity: exampleConnectivity,
  });
  for (const [path, text] of Object.entries(pages)) {
    const file = resolve(root, path);
    if (!process.argv.includes("--check")) writeFileSync(file, text);
    else if (!existsSync(file) || readFileSync(file, "utf8") !== text)
      throw new Error(`${relative(root, file)} is stale: run npm run build && node scripts/build-docs.mjs`);
  }
}
