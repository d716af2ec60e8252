import type { findRunCatalog } from "../../catalog/catalog.ts";
import { STEP_POINT } from "../../trace/script-records.ts";
import { formatEpoch, formatToken } from "../../text/tokens.ts";
import type { PointRecord } from "../../trace/record.ts";

type Packs = ReturnType<typeof findRunCatalog>["packs"];

const FIELD = /\{(\w+)\}/g;

/**
 * The rest of a sentence that begins with the node of a point, as a pack words it. A point that no pack knows is only named, and so is one of
 * a user that has a known name but other fields.
 */
export function describePointEvent({ name, fields }: Pick<PointRecord, "name" | "fields">, packs: Packs): string {
  const { text } = fields;
  // A step of a script has its own sentence.
  if (name === STEP_POINT && typeof text === "string") return text.replace(/^The script |\.$/g, "");
  const template = new Map(packs.flatMap(({ page }) => Object.entries(page?.events ?? {}))).get(name);
  const isComplete = [...(template ?? "").matchAll(FIELD)].every(([, field = ""]) => fields[field] !== undefined);
  if (template === undefined || !isComplete) return `reports the event "${name}"`;
  return template.replace(FIELD, (_, field: string) => formatField(field, fields[field]));
}

function formatField(field: string, value: unknown): string {
  if (field === "fencing") return formatToken(String(value));
  return field === "epoch" ? formatEpoch(value) : String(value);
}
