// Gives a round fixed values, so that each order of its requests sends the same bytes. Only names from answers remain.
import type { ListStep, PinnedRound } from "../../../lab/pack/request-list.ts";
import type { Random } from "../../../ports/random.ts";
import { isRecord, type Plain } from "../../../data/plain.ts";
import { isPath } from "../content.ts";
import { createUuid, isList, ONLY_PLACEHOLDER, PLACEHOLDER, sortedEntries, toText } from "../values.ts";
import { createSharedRandom } from "../workload/collisions.ts";

type Values = ReadonlyMap<string, Plain>;

/** @param given  Values of further names. */
export function pinRound(written: readonly ListStep[], given: Values = new Map()): PinnedRound {
  const before: Values[] = [];
  let drawn = given;
  const pinStep = (index: number, round: number, client = 0): { readonly step: ListStep; readonly drawn: Values } => {
    const { keep = {}, as, ...sent } = written[index] as ListStep;
    // The read of a history may find nothing.
    const mayBeAbsent = isRecord(as) && "read" in as && sent["expect"] === undefined;
    const step = mayBeAbsent ? { ...sent, expect: ["2xx", 404, 410] } : sent;
    const random = createSharedRandom(`step ${index}`);
    const uuid = createUuid(createSharedRandom(`step ${index} ${round} ${toText([...given.values()])}`));
    const own = new Map(before[index]);
    const withBuiltIns = (): Values => new Map([["client", client + 1], ["n", round + 1], ["uuid", uuid], ...own]);
    const kept = sortedEntries(keep as ListStep);
    const paths = kept.filter(([, value]) => isPath(value));
    const values = withBuiltIns();
    for (const [name, value] of kept) if (!isPath(value)) own.set(name, substitute(value, values, random));
    const pinned = replaceNames(step, withBuiltIns(), random);
    for (const [name] of paths) own.delete(name);
    return { step: paths.length === 0 ? pinned : { ...pinned, keep: Object.fromEntries(paths) }, drawn: own };
  };
  const steps = written.map((_, index) => {
    before.push(drawn);
    const pinned = pinStep(index, 0);
    ({ drawn } = pinned);
    return pinned.step;
  });
  return { steps, renew: (index, round, client) => pinStep(index, round, client).step };
}

/** Writes values in the place of names. With `random`, it also draws `oneOf` and `between`. */
export function replaceNames(step: ListStep, values: Values, random?: Random): ListStep {
  const replace = ([key, value]: [string, Plain]): [string, Plain] => {
    if (key === "request") return [key, substituteText(value as string, values, encodeOutsideNames)];
    if (key === "sql") return [key, substituteText(value as string, values, (text) => text.replaceAll("'", "''"))];
    if (key === "body" || key === "user") return [key, substituteText(value as string, values)];
    return [key, key === "keep" ? value : substitute(value, values, random)];
  };
  return Object.fromEntries(Object.entries(step).map(replace));
}

function substitute(value: Plain, values: Values, random: Random | undefined): Plain {
  if (typeof value === "string") {
    const name = ONLY_PLACEHOLDER.exec(value)?.[1] ?? "";
    return values.has(name) ? (values.get(name) ?? null) : substituteText(value, values);
  }
  if (isList(value)) return value.map((item) => substitute(item, values, random));
  if (!isRecord(value)) return value;
  const entries = sortedEntries(value);
  const [key, list] = entries.length === 1 ? (entries[0] ?? []) : [];
  if (random !== undefined && isList(list)) {
    if (key === "oneOf") return substitute(list[random.integer(0, list.length - 1)] ?? null, values, random);
    if (key === "between") return random.integer(Number(list[0]), Number(list[1]));
  }
  // A stored scenario has sorted keys, and must draw the same values. People read the keys as they wrote them.
  const filled = new Map(entries.map(([name, part]) => [name, substitute(part, values, random)]));
  return Object.fromEntries(Object.keys(value).map((name) => [name, filled.get(name) ?? null]));
}

function substituteText(text: string, values: Values, escape = (own: string): string => own): string {
  return text.replace(PLACEHOLDER, (all, _literal: string | undefined, name: string | undefined) =>
    name !== undefined && values.has(name) ? escape(toText(values.get(name))) : all,
  );
}

function encodeOutsideNames(text: string): string {
  return text
    .split(/(\{[A-Za-z_][\w.[\]-]*\})/)
    .map((part, i) => (i % 2 === 0 ? encodeURIComponent(Buffer.from(part).toString()) : part))
    .join("");
}
