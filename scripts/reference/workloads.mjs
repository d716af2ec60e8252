// The parts of docs/reference/scenario.md and programs.md that packs define: the settings of each workload, and the keys of HTTP steps.
import { fieldRows, fieldTable, jsonSchema, resolveRef, table, variantsOf } from "./schema-tables.mjs";

/** @param keyDefaults  A sentence with the default of `keys` for each kind. */
export function workloadParts(workloads, keyDefaults) {
  return {
    keyDefaults,
    clientSettings: formatClientSettings(workloads),
    ...httpParts(jsonSchema(workloads.get("http").fields)),
  };
}

export function hasClient([, { client, builtInClient }]) {
  return (client ?? builtInClient) !== undefined;
}

/** The workloads that call a module of the user's, and those that have a client of their own. */
export function formatClientWorkloads(workloads) {
  const list = (key) => [...workloads].flatMap(([name, workload]) => (workload[key] ? `\`${name}\`` : [])).join(", ");
  return [
    `These workloads [call a module of yours](workloads.md): ${list("client")}.`,
    `For [Maelstrom's programs](maelstrom.md), these need no such module: ${list("builtInClient")}.`,
  ];
}

/** The rows of the keys of a plain HTTP step. */
export function listStepRows(workloads) {
  const top = jsonSchema(workloads.get("http").fields);
  return fieldRows(resolveRef(variantsOf(top.properties.steps.items)[0], top), () => true, top);
}

/** One row for each key of the workloads with a client, with the kinds that take it. */
function formatClientSettings(workloads) {
  const withClient = [...workloads].filter(hasClient);
  const rows = new Map();
  for (const [name, { fields }] of withClient)
    for (const row of fieldRows(jsonSchema(fields), () => true)) {
      const known = rows.get(row.join()) ?? { row, kinds: [] };
      rows.set(row.join(), { row, kinds: [...known.kinds, `\`${name}\``] });
    }
  return table(
    ["field", "kinds", "takes", "meaning"],
    [...rows.values()].map(({ row: [key, values, meaning], kinds }) => [
      key,
      kinds.length === withClient.length ? "all" : kinds.join(", "),
      values,
      // In the JSON Schema, a description must say to which kinds it applies.
      meaning.replace(/^(?:For|With) `[^:]*: (.)/, (_, first) => first.toUpperCase()),
    ]),
  );
}

function httpParts(top) {
  const [step, overlap, interrupt] = variantsOf(top.properties.steps.items).map((one) => resolveRef(one, top));
  const all = (schema) => fieldTable(schema, () => true, top);
  return {
    httpWorkload: all(top),
    httpStep: all(step),
    httpAs: all(step.properties.as),
    httpOverlap: all(overlap),
    httpInterrupt: all(interrupt),
  };
}
