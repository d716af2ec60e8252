/** The meanings of frequent error numbers. */
const NAMES: ReadonlyMap<string, string> = new Map([
  ["1040", "too many connections"],
  ["1045", "access denied"],
  ["1050", "duplicate table"],
  ["1054", "undefined column"],
  ["1060", "duplicate column"],
  ["1061", "duplicate index"],
  ["1062", "duplicate entry"],
  ["1064", "syntax error"],
  ["1146", "undefined table"],
  ["1205", "lock wait timeout"],
  ["1213", "deadlock"],
  ["1451", "foreign key violation"],
  ["1452", "foreign key violation"],
]);

export function nameErrorNumber(code: string): string | undefined {
  return NAMES.get(code);
}
