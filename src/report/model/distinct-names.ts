/** Numbers the names that occur more than once, so that no two rows of a chart share a label: `kill 1`, `pause`, `kill 2`. */
export function numberRepeats(names: readonly string[]): string[] {
  return names.map((name, i) =>
    names.indexOf(name) === names.lastIndexOf(name)
      ? name
      : `${name} ${names.slice(0, i + 1).filter((other) => other === name).length}`,
  );
}

/** No place that abbreviates a name has room for more characters. */
const LENGTH_MAX = 40;

const known = new WeakMap<readonly string[], Map<string, readonly string[]>>();

/**
 * Ever shorter forms of a name, from the whole one. Each keeps the part that tells it from the other names:
 * `payments-replica-12`, `payments-replic…12` and so on down to `p…12`.
 */
export function listAbbreviations(name: string, names: readonly string[]): readonly string[] {
  const ofNames = known.get(names) ?? new Map<string, readonly string[]>();
  known.set(names, ofNames);
  const forms = ofNames.get(name) ?? createAbbreviations(name, names);
  ofNames.set(name, forms);
  return forms;
}

export function abbreviateName(name: string, names: readonly string[], length: number): string {
  if (name.length <= length) return name;
  const forms = listAbbreviations(name, names);
  return forms.find((form) => form.length <= length) ?? forms.at(-1) ?? name;
}

function createAbbreviations(name: string, names: readonly string[]): string[] {
  const letters = Array.from(name);
  const kept = new Set<number>();
  const forms = rankLetters(letters, names)
    .slice(0, LENGTH_MAX)
    .map((place) => {
      const places = [...kept.add(place)].sort((a, b) => a - b);
      const parts = places.map((at, i) => `${at === (places[i - 1] ?? -1) + 1 ? "" : "…"}${letters[at]}`);
      return `${parts.join("")}${kept.has(letters.length - 1) ? "" : "…"}`;
    });
  return [...(letters.length > LENGTH_MAX ? [name] : []), ...forms.reverse()];
}

/** The places of a name's letters, the most telling first: where it parts from the others, then its first letter, the words there, and the rest. */
function rankLetters(letters: readonly string[], names: readonly string[]): number[] {
  const forks = names.flatMap((other) => {
    const theirs = Array.from(other);
    const fork = letters.findIndex((letter, place) => letter !== theirs[place]);
    // A name that begins another one differs by its end.
    if (fork < 0) return theirs.length > letters.length ? letters.length - 1 : [];
    return fork;
  });
  const inner = [...new Set(forks)].filter((fork) => fork > 0).sort((a, b) => b - a);
  const spread = (fork: number, pattern: RegExp): number[] => {
    const fits = (place: number): boolean => pattern.test(letters[place] ?? "");
    if (!fits(fork)) return [fork];
    let start = fork;
    let end = fork;
    while (fits(start - 1)) start--;
    while (fits(end)) end++;
    return Array.from({ length: end - start }, (_, i) => start + i);
  };
  const numbers = inner.flatMap((fork) => spread(fork, /\d/));
  return [...new Set([...numbers, 0, ...inner.flatMap((fork) => spread(fork, /\p{L}/u)), ...letters.keys()])];
}
