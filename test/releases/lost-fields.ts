/** Their keys are data of the run, such as the names of files and nodes. */
const DATA = new Set(["scenario", "files", "excerpts", "roles", "facts", "value", "config", "spec"]);

/** The fields of a value, as paths. `which` says whether a field counts if every item of a list has it, or if any does. */
function listFields(value: unknown, which: "every" | "any", path = ""): string[] {
  if (typeof value !== "object" || value === null) return [];
  if (!Array.isArray(value))
    return Object.entries(value).flatMap(([key, inner]) => [
      `${path}.${key}`,
      ...(DATA.has(key) ? [] : listFields(inner, which, `${path}.${key}`)),
    ]);
  const ofItems = value.map((item) => listFields(item, which, `${path}[]`));
  const all = [...new Set(ofItems.flat())];
  return which === "any" ? all : all.filter((field) => ofItems.every((fields) => fields.includes(field)));
}

/** A list that is empty today cannot show the fields of its items. */
export function listLostFields(then: unknown, now: unknown): string[] {
  const today = listFields(now, "any");
  const hasItems = (field: string) => today.some((one) => one.startsWith(field.slice(0, field.lastIndexOf("[]") + 1)));
  return listFields(then, "every").filter((field) => !today.includes(field) && hasItems(field));
}
