/** Numbers the names that occur more than once, so that no two rows of a chart share a label: `kill 1`, `pause`, `kill 2`. */
export function numberRepeats(names: readonly string[]): string[] {
  return names.map((name, i) =>
    names.indexOf(name) === names.lastIndexOf(name)
      ? name
      : `${name} ${names.slice(0, i + 1).filter((other) => other === name).length}`,
  );
}
