// Changes of leader, term or owner between the first fault and a wrong answer. Only variables that the answer has read count, so in a
// system with many shards those are the ones of its own shard.
import type { CodeFact } from "../../trace/origins.ts";
import type { Micros } from "../../trace/record.ts";
import {
  formatValue,
  isClock,
  isLabel,
  OBJECT_TEXT,
  type VariableChange,
  type VariableLog,
} from "../../trace/variables.ts";
import type { StepReader } from "./step-reader.ts";
import type { Operation } from "./subject.ts";

const ROLE = /\b(role|leader|primary|master|owner|holder)s?\b/;
const TERM = /\b(term|epoch|view|ballot|generation)s?\b/;
const VARIABLES_MAX = 2;

type Change = VariableChange & { readonly path: string };

/** True for a variable that says who leads or owns something, or for how long. */
export function isOfLeadership(path: string): boolean {
  return isLease(path) || [ROLE, TERM, /\bleads\b/].some((pattern) => pattern.test(nameField(path)));
}

export function isLease(path: string): boolean {
  return /\bleases?\b/.test(nameField(path));
}

/** `is leader` for `nodes>3.isLeader`. The number of a configuration is its epoch. */
function nameField(path: string): string {
  const field = path
    .replace(/>[^.]*/g, "")
    .replace(/(view|config|map|table)\.(num|number|version)$/i, ".epoch")
    .replace(/^.*\./, "");
  return field.replace(/([a-z])(?=[A-Z])|_/g, "$1 ").toLowerCase();
}

interface TakeoverOptions {
  readonly node: string;
  readonly variables: VariableLog;
  readonly since: Micros;
  /** Whether the first or the last one counts. The first after a write is the one that loses it. */
  readonly end: "first" | "last";
}

/** The step in which a node came to lead. If it has no variable for that, the changes of its term or of an owner. */
export function listTakeovers(
  reader: StepReader,
  operation: Operation,
  { node, variables, since, end }: TakeoverOptions,
): CodeFact[] {
  const { time } = operation.answer;
  const reads = reader.listOperation(operation).filter(({ life, set }) => life.node === node && set !== undefined);
  const read = [...new Set(reads.flatMap(({ set }) => (set && reader.log.showPath(set)) ?? []))];
  const isRead = (path: string): boolean => read.some((own) => path === own || path.startsWith(`${own}.`));
  const isDuring = (change: VariableChange): boolean =>
    change.node === node && change.time >= since && change.time <= time;
  const changes = Object.entries(variables.paths)
    .filter(
      ([path, all]) => (ROLE.test(nameField(path)) || TERM.test(nameField(path))) && isRead(path) && !isClock(all),
    )
    .flatMap(([path, all]) =>
      all.filter((change) => isDuring(change) && isNews(change, all)).map((change): Change => ({ ...change, path })),
    )
    .sort((a, b) => a.time - b.time);
  const events = [...Map.groupBy(changes, (change) => change.time).values()];
  const isPromotion = ({ path, value }: Change): boolean =>
    ROLE.test(nameField(path)) &&
    (value === true || (typeof value === "string" && (value.split(":")[0] === node || ROLE.test(value.toLowerCase()))));
  const promotions = events.filter((event) => event.some(isPromotion));
  // A node that returns often gets one term in which it joins, and another in which it takes over.
  const [told, count] = promotions.length > 0 ? [promotions, 1] : [events, 2];
  return (end === "first" ? told.slice(0, count) : told.slice(-1)).map((event) => {
    const shown = event.toSorted((a, b) => Number(isPromotion(b)) - Number(isPromotion(a))).slice(0, VARIABLES_MAX);
    const [first] = shown as [Change];
    const text = `sets ${shown.map(({ path, value }) => `${path} to ${formatValue(value)}`).join(", ")}`;
    return { time: first.time, record: first.record, node, text, path: first.path, isDecision: true };
  });
}

/** A new entry of a log has a term too, but replaces none. */
export function isNews({ value, time, isInitial }: VariableChange, all: readonly VariableChange[]): boolean {
  const isPlain = isInitial !== true && value !== null && value !== OBJECT_TEXT && !isLabel(value);
  return isPlain && all.some((earlier) => earlier.time < time && earlier.value !== null && earlier.value !== value);
}
