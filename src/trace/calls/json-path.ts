// Values inside a JSON text, by paths such as `items[0].id`, `items.0.id` and `items[*].id`.

const EACH = "*";
const DEPTH_MAX = 6;

/** Integers above 2^53 become strings, so that two long ids stay different. */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(
      /\d{16}/.test(text) ? text.replace(/"(?:[^"\\]+|\\.)*"|-?\d[\d.eE+-]*/g, quoteLongInteger) : text,
    );
  } catch {
    return undefined;
  }
}

function quoteLongInteger(token: string): string {
  return /^-?\d{16,}$/.test(token) ? `"${token}"` : token;
}

/** True if a path has a value for each element of a list. */
export function isBatchPath(path: string): boolean {
  return path.includes(`[${EACH}]`);
}

/** @param path  Empty, or beginning with `.` or `[`. @returns one value, or one for each element that `[*]` selects. */
export function readJsonPath(text: string, path: string): (string | undefined)[] {
  let values = [parseJson(text)];
  for (const [, index, name] of path.matchAll(/\[(\d+|\*)\]|\.((?:(?!\[(?:\d+|\*)\])[^.])*)/g))
    values = values.flatMap((value): unknown[] => {
      if (index === EACH) return Array.isArray(value) ? value : [undefined];
      const key = index ?? name ?? "";
      const has = typeof value === "object" && value !== null && Object.hasOwn(value, key);
      return [has ? (value as Readonly<Record<string, unknown>>)[key] : undefined];
    });
  return values.map((value) =>
    value === null || value === undefined ? undefined : typeof value === "string" ? value : JSON.stringify(value),
  );
}

/** The paths of the texts, numbers and booleans in an object or a list. The first element of a list stands for all. */
export function listJsonPaths(text: string): string[] {
  const list = (value: unknown, path: string, depth: number): string[] => {
    if (value === null || value === undefined || depth > DEPTH_MAX) return [];
    if (Array.isArray(value)) return list(value[0], `${path}[${EACH}]`, depth + 1);
    if (typeof value !== "object") return [path];
    return Object.entries(value).flatMap(([key, part]) =>
      /^[\w$@-]+$/.test(key) ? list(part, `${path}.${key}`, depth + 1) : [],
    );
  };
  return /^\s*[[{]/.test(text) ? list(parseJson(text), "", 0) : [];
}
