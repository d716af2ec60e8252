// The reads and writes of a run by table or key, and what they have to do with each other.
import { EVERY_PLACE, type Access, type RowValues } from "../trace/calls/access.ts";
import type { Call } from "../trace/calls/call.ts";
import type { RecordId } from "../trace/record.ts";
import type { CallStep, LoggedRequest } from "./request-log.ts";
import { findEffect, listCalls, readWhole } from "./requests.ts";

type Values = Readonly<Record<string, readonly string[]>>;

/** One access of one call that its server has answered. */
export interface DataAccess extends Access {
  readonly step: CallStep;
  /** Identifies the table or key in the run. */
  readonly target: string;
  /** The record at which the server carried it out. */
  readonly at: RecordId;
  /** Of a change that lasted: the record from which others see it. */
  readonly visibleAt: RecordId | undefined;
  /** The first rows of its answer. */
  readonly rows: readonly RowValues[];
}

/** `none`: they are about different rows or columns. `proved`: the records show a common row. */
export type Overlap = "none" | "possible" | "proved";

/** Columns that programs set along with every change. */
const STAMP = /(updated|modified|changed|seen)_?(at|on)?$/i;
/** Earlier rows that are read to learn more about a row. */
const KNOWN_ROWS_MAX = 20;

export function listAccesses(step: CallStep): DataAccess[] {
  const { call } = step;
  const { answered, decoder, request } = call;
  if (answered === undefined || request.isHandshake === true) return [];
  const visibleAt = findEffect(call)?.record;
  const accesses = (request.accesses ?? deriveAccesses(call)).filter(({ name }) => name !== EVERY_PLACE);
  return accesses.map((access) => ({
    ...access,
    step,
    // A replica has the tables of its primary.
    target: `${decoder.isForServices === true ? call.to : call.protocol} ${access.name}`,
    at: answered.record,
    visibleAt: access.mode === "read" ? undefined : visibleAt,
    rows: decoder.readRows?.(answered, access) ?? [],
  }));
}

function deriveAccesses({ request }: Call): Access[] {
  const { subject, isRead, assigns, change } = request;
  if (subject === undefined) return [];
  const name =
    request.field?.("key") ?? request.field?.("path") ?? [subject.name, ...subject.ids.slice(0, 1)].join(" ");
  if (isRead === true) return [{ name, mode: "read" }];
  if (assigns !== undefined) return [{ name, mode: "update", sets: { [assigns.name]: assigns.value } }];
  if (change === undefined) return [{ name, mode: "unknown" }];
  return [{ name, mode: change === "removes" ? "delete" : "insert" }];
}

/** True for a change that others could see in the end. */
export function tookEffect(access: DataAccess): boolean {
  return access.visibleAt !== undefined;
}

/** The columns that an update changes, apart from time stamps. */
export function listChanged({ sets = {} }: Access): string[] {
  return Object.keys(sets).filter((column) => !STAMP.test(column));
}

/** The number of rows that a call found or changed, if its answer shows it. */
export function countRows({ step: { call } }: DataAccess): number | undefined {
  const count = call.answered?.details?.["rowCount"];
  return typeof count === "number" ? count : undefined;
}

export function findIn<Value>(values: Readonly<Record<string, Value>> | undefined, column: string): Value | undefined {
  return values !== undefined && Object.hasOwn(values, column) ? values[column] : undefined;
}

/** False for a flag or a null, which many rows share. */
export function isIdentifying(value: string | null): value is string {
  return value !== null && value !== "true" && value !== "false";
}

export class AccessIndex {
  readonly byTarget: ReadonlyMap<string, readonly DataAccess[]>;
  readonly #byRequest: ReadonlyMap<LoggedRequest | undefined, readonly DataAccess[]>;
  /** Rows that were inserted or returned, by target, column and value. */
  readonly #knownRows = new Map<string, RowValues[]>();
  readonly #changed = new Set<string>();
  readonly #described = new Map<DataAccess, Values>();

  constructor(requests: readonly LoggedRequest[]) {
    const all = requests.flatMap(listCalls).flatMap(listAccesses);
    this.#byRequest = Map.groupBy(all, ({ step }) => step.request);
    this.byTarget = Map.groupBy(
      all.toSorted((a, b) => a.at - b.at),
      ({ target }) => target,
    );
    for (const access of all) {
      for (const column of Object.keys(access.sets ?? {})) this.#changed.add(`${access.target} ${column}`);
      const single = Object.entries(access.where ?? {}).flatMap(([column, values]) =>
        values.length === 1 ? [[column, values[0] as string] as const] : [],
      );
      const isInserted = access.mode === "insert" && access.rows.length === 0;
      const given = access.isLoose === true ? {} : Object.fromEntries(single);
      for (const row of isInserted ? [{}] : access.rows) this.#addKnownRow(access.target, { ...given, ...row });
    }
  }

  /** In the order of their calls. */
  of(request: LoggedRequest | undefined): readonly DataAccess[] {
    return this.#byRequest.get(request) ?? [];
  }

  /** The overlap between the rows that one access selects and those that another changes. */
  compare(read: DataAccess, write: DataAccess): Overlap {
    if (read.target !== write.target) return "none";
    const seesChangedColumn = listChanged(write).some((column) => read.columns?.includes(column) ?? true);
    if (write.sets !== undefined && read.mode === "read" && !seesChangedColumn) return "none";
    const row = this.describeRow(write);
    const conditions = Object.entries(read.mode === "read" ? (read.where ?? {}) : this.describeRow(read));
    let isShared =
      (conditions.length === 0 && read.isLoose !== true) || (write.mode !== "insert" && write.where === undefined);
    for (const [column, values] of conditions) {
      const had = findIn(row, column);
      const set = findIn(write.sets, column);
      if (had === undefined) continue;
      if (had.some((value) => values.includes(value))) isShared ||= values.some(isIdentifying);
      else if (set !== null && !values.includes(set ?? "") && read.isLoose !== true && write.isLoose !== true)
        return "none";
    }
    return isShared ? "proved" : this.#compareReturned(read, write);
  }

  /** True if two changes have a row in common. */
  isSameRow(one: DataAccess, other: DataAccess): boolean {
    if (one.target !== other.target) return false;
    if (readWhole(one.step.call) === readWhole(other.step.call)) return true;
    return this.#covers(one, other) || this.#covers(other, one);
  }

  /** True if the conditions of one change select a row of another. */
  #covers(one: DataAccess, other: DataAccess): boolean {
    if (one.isLoose === true) return false;
    const conditions = Object.entries(one.where ?? {});
    const row = this.#isAmbiguous(other) ? other.where : this.describeRow(other);
    const unmet = conditions.filter(
      ([column, values]) => !findIn(row, column)?.some((value) => values.includes(value)),
    );
    if (unmet.length === 0) return true;
    // A condition on a column that it sets, as in `status = 'open'`, only guards a row if the other conditions have chosen one.
    const areGuards = unmet.every(([column]) => findIn(one.sets, column) !== undefined);
    return areGuards && unmet.length < conditions.length && !this.#isAmbiguous(one);
  }

  /** True if a change chooses among several known rows by a column whose value changes, so that its own row is unknown. */
  #isAmbiguous(write: DataAccess): boolean {
    const conditions = Object.entries(write.where ?? {});
    const namedCount = Math.max(1, ...conditions.map(([, values]) => values.length));
    return (
      conditions.some(([column]) => this.#changed.has(`${write.target} ${column}`)) &&
      Object.values(this.describeRow(write)).some(({ length }) => length > namedCount)
    );
  }

  /** The values of a change's rows: those that it names, and those of the same rows elsewhere that never change. */
  describeRow(write: DataAccess): Values {
    let described = this.#described.get(write);
    if (described !== undefined) return described;
    const where = Object.entries(write.where ?? {});
    const identifying = where.filter(([, own]) => own.some(isIdentifying));
    const unchanging = identifying.find(([name]) => !this.#changed.has(`${write.target} ${name}`));
    const [column, values] = unchanging ?? identifying[0] ?? ["", []];
    const seen =
      write.mode === "insert"
        ? []
        : values.flatMap((value) => this.#knownRows.get(`${write.target} ${column} ${value}`) ?? []);
    const same = seen.filter((row) =>
      where.every(
        ([name, own]) => this.#changed.has(`${write.target} ${name}`) || own.includes(findIn(row, name) ?? ""),
      ),
    );
    const cells = [...same, ...write.rows].flatMap((row) => Object.entries(row));
    const stable = cells.filter(([name, value]) => value !== null && !this.#changed.has(`${write.target} ${name}`));
    const learned = [...Map.groupBy(stable, ([name]) => name)].map(([name, own]) => [
      name,
      [...new Set(own.map(([, value]) => value))],
    ]);
    described = { ...(Object.fromEntries(learned) as Values), ...write.where };
    this.#described.set(write, described);
    return described;
  }

  /** The rows of a read's answer may show whether a change is about one of them. */
  #compareReturned(read: DataAccess, write: DataAccess): Overlap {
    const keys = Object.entries(write.where ?? {}).filter(([column]) => findIn(write.sets, column) === undefined);
    const [first] = read.rows;
    if (write.mode === "insert" || keys.length === 0 || !keys.every(([column]) => findIn(first, column) !== undefined))
      return "possible";
    if (read.rows.some((row) => keys.every(([column, values]) => values.includes(findIn(row, column) ?? ""))))
      return "proved";
    const mayEnter = listChanged(write).some((column) => findIn(read.where, column) !== undefined);
    return countRows(read) === read.rows.length && !mayEnter ? "none" : "possible";
  }

  #addKnownRow(target: string, row: RowValues): void {
    for (const [column, value] of Object.entries(row)) {
      if (!isIdentifying(value)) continue;
      const rows = this.#knownRows.getOrInsertComputed(`${target} ${column} ${value}`, () => []);
      if (rows.length < KNOWN_ROWS_MAX) rows.push(row);
    }
  }
}
