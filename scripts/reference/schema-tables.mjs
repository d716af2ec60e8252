// Turns zod schemas into the tables of the reference pages.
import { z } from "zod";

/** Settings as scenarios write them: `lease`, a duration, for `leaseMs`; `halt.ttl` for what `halt` holds. */
export function withUnits(schema) {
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

export function jsonSchema(schema) {
  return z.toJSONSchema(schema, { io: "input" });
}

export function variantsOf(schema) {
  return schema.oneOf ?? schema.anyOf ?? [schema];
}

export function resolveRef(schema, top) {
  if (schema.$ref === undefined) return schema;
  const { $ref, ...rest } = schema;
  return { name: $ref.split("/").at(-1), ...(top.$defs?.[$ref.split("/").at(-1)] ?? {}), ...rest };
}

export function fieldTable(schema, isShown, top) {
  const rows = fieldRows(schema, isShown, top);
  return rows.length === 0 ? "" : table(["field", "takes", "meaning"], rows);
}

export function fieldRows(schema, isShown, top = schema) {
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

/** Words for the schemas that have an id. */
const NAMED_VALUES = {
  Latency: "latency",
  FaultStart: "duration, [duration, duration] or call",
  FaultEnd: "duration, moment or call",
  FaultOrigin: "word, moment or duration",
  FaultLength: "duration or [duration, duration]",
  FaultState: "state",
  Target: "target",
};

/** Describes the values of a field. */
export function takes(schema) {
  const name = schema.name ?? schema.id ?? schema.$ref?.split("/").at(-1);
  if (Object.hasOwn(NAMED_VALUES, name)) return NAMED_VALUES[name];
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
  if (Array.isArray(schema.type)) return "text";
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
  if (pattern.includes("xx")) return "status";
  if (pattern.includes("ppm")) return "share";
  if (/^\^(\(\?:)?\\\//.test(pattern)) return "path";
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

/** A shorter meaning is repeated, since a reference to it would save the reader nothing. */
const SHARED_LENGTH_MIN = 60;

/**
 * Replaces the rows that an earlier section has too by one row, which names them and that section.
 *
 * @param owners  The first section with each row. This call adds its own rows.
 * @param refer  Gives the further cells of such a row, for the name of the earlier section.
 */
export function shareRows(rows, { name, owners, refer }) {
  const byOwner = Map.groupBy(rows, (row) =>
    row.at(-1).length < SHARED_LENGTH_MIN ? name : owners.getOrInsert(row.join(), name),
  );
  const shared = [...byOwner].filter(([owner]) => owner !== name);
  return [
    ...(byOwner.get(name) ?? []),
    ...shared.map(([owner, those]) => [those.map(([key]) => key).join(", "), ...refer(owner)]),
  ];
}

/** A table without padding: one long cell would make every row as long. */
export function table(head, rows) {
  const line = (row) => `| ${row.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(head), line(head.map(() => "---")), ...rows.map(line)].join("\n");
}
