import type { Options } from "yargs";
import { VERBS, type Command } from "./verbs.ts";

/** A path or value that every parser reads as itself. */
const WORD = /^(?!(?:help|true|false)$)[\w./][^\s'"]*$/;

/**
 * Parses the common form of a command without yargs, which takes a tenth of a small run: a verb, its paths, then flags
 * such as `--seed 7` or `--no-report`, each once.
 *
 * @returns `undefined` for every other form, and so for every error but an invalid value. yargs handles those.
 */
export function parsePlainCommand([name, ...args]: readonly string[]): Command | undefined {
  const verb = VERBS.find(([usage]) => usage === `${name ?? ""} [paths..]`);
  if (verb === undefined) return undefined;
  const [, , flags] = verb;
  const given = new Map<string, unknown>();
  const paths: string[] = [];
  while (WORD.test(args[0] ?? "")) paths.push(args.shift() as string);
  if (paths.length > 0) given.set("paths", paths);
  while (args.length > 0) {
    const [, no, key = ""] = /^--(no-)?([a-z-]+)$/.exec(args.shift() as string) ?? [];
    const flag = Object.hasOwn(flags, key) && !given.has(key) ? flags[key] : undefined;
    if (flag === undefined || !isPlain(flag)) return undefined;
    if (flag.type === "boolean") given.set(key, no === undefined);
    else if (no === undefined && WORD.test(args[0] ?? "")) given.set(key, args.shift());
    else return undefined;
  }
  const values = Object.entries(flags).flatMap(([key, { default: fallback, array, coerce }]): [string, unknown][] => {
    const value: unknown = given.get(key) ?? fallback ?? (array === true ? [] : undefined);
    return value === undefined ? [] : [[key, coerce === undefined ? value : coerce(value)]];
  });
  return { verb, values: Object.fromEntries(values) };
}

/** True for a flag with one value and no rule beside its type. */
function isPlain(flag: Options): boolean {
  const known = [
    "type",
    "describe",
    "default",
    "defaultDescription",
    "takes",
    "isOnByDefault",
    "requiresArg",
    "coerce",
    "alias",
  ];
  return (flag.type === "boolean" || flag.type === "string") && Object.keys(flag).every((key) => known.includes(key));
}
