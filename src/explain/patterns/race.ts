import type { CallStep } from "../request-log.ts";
import { listCalls } from "../requests.ts";
import { requestOf, type Evidence, type Mark, type Story, type Voice } from "../story.ts";
import { countRows, findIn, listChanged, type Touch } from "../touches.ts";
import { findRace, type Race } from "./find-races.ts";

const DID = { insert: "added to", update: "changed", delete: "deleted from", read: "read", unknown: "used" } as const;

export function tellRace(evidence: Evidence): Story | undefined {
  const race = findRace(evidence);
  if (race === undefined) return undefined;
  const { pattern, link, read, missed, write, otherRead, otherWrite, column } = race;
  const contested = pattern === "stale-write" ? write : missed;
  const mark = (touch: Touch | undefined): Mark[] => {
    if (touch === undefined) return [];
    const { step } = touch;
    const isBad = touch === write ? ({ isBad: true } as const) : {};
    if (touch.target !== contested.target || column === undefined) return [{ step, ...isBad }];
    if (touch.mode === "read") return [{ step, access: "read", value: findReadValue(touch, race) }];
    return [{ step, access: "write", value: findIn(touch.sets, column) ?? undefined, ...isBad }];
  };
  const locks = findExpiredLock(race);
  return {
    pattern,
    link,
    requests: [...new Set([write, missed, read].map(requestOf))],
    marks: [...[otherRead, read, missed, otherWrite, write].flatMap(mark), ...locks.map((step) => ({ step }))],
    contested: { touch: contested, column },
    cause: write.step,
    tell: (say) => [describeReads(race, say), ...describeLock(locks, say), describeWrites(race, say)],
  };
}

/** The value of the contested column that a read found; `null` if it found no row. */
function findReadValue(read: Touch, { column, write }: Race): string | null | undefined {
  const { decoder, answered, request } = read.step.call;
  if (answered === undefined) return undefined;
  if (decoder.readRows === undefined)
    return decoder.readValue?.(answered, { name: column, id: request.subject?.ids[0] ?? "" });
  if (countRows(read) === 0) return null;
  const keys = Object.entries(write.where ?? {});
  const rows = read.rows.filter(
    (row) => read.rows.length === 1 || keys.every(([name, values]) => values.includes(findIn(row, name) ?? "")),
  );
  return column === undefined || rows.length !== 1 ? undefined : (findIn(rows[0], column) ?? undefined);
}

function describeFinding(read: Touch, race: Race, say: Voice): string {
  const value = findReadValue(read, race);
  if (value === null)
    return read.where === undefined ? `read that ${say.data(read)} was absent` : `found no row in ${say.data(read)}`;
  const { column = "" } = race;
  const isKey = read.where === undefined && ["", "value", "body"].includes(column);
  const shown = say.value(isKey ? read.name : column, value);
  if (isKey) return `read ${say.data(read)}${shown === undefined ? "" : ` ${shown}`}`;
  if (shown !== undefined) return `read ${column} ${shown} in ${say.data(read)}`;
  const [cell, ...others] = read.rows.flatMap((row) => Object.entries(row));
  const count = cell?.[0] === "count" && others.length === 0 ? say.value("count", cell[1]) : undefined;
  const found = countRows(read);
  if (count === undefined && found !== undefined && !/\(/.test(read.result ?? "("))
    return `found ${found} ${found === 1 ? "row" : "rows"} in ${say.data(read)}`;
  return count === undefined
    ? `read ${read.where === undefined ? "" : "from "}${say.data(read)}`
    : `counted ${count} in ${say.data(read)}`;
}

function describeReads(race: Race, say: Voice): string {
  const { read, otherRead, missed } = race;
  if (read.mode !== "read") return `${say.who(read.step)} ${DID[read.mode]} ${say.data(read)}${say.at(read.step)}.`;
  const own = `${describeFinding(read, race, say)}${say.at(read.step)}`;
  if (otherRead === undefined || requestOf(otherRead) !== requestOf(missed)) return `${say.who(read.step)} ${own}.`;
  const other = `${describeFinding(otherRead, race, say)}${say.at(otherRead.step)}`;
  if (other === own)
    return `${[read, otherRead]
      .map(({ step }) => say.who(step))
      .sort()
      .join(" and ")} both ${own}.`;
  return `${say.who(read.step)} ${own}, and ${say.who(otherRead.step)} ${other}.`;
}

/** Such as `set balance to 70`. */
function describeChange(touch: Touch, wanted: string | undefined, say: Voice): string {
  const [first] = listChanged(touch);
  const column = wanted !== undefined && findIn(touch.sets, wanted) !== undefined ? wanted : first;
  if (touch.mode === "delete" && touch.where === undefined) return `deleted ${say.data(touch)}`;
  if (column === undefined)
    return `${DID[touch.mode]} ${touch.mode === "insert" ? say.data({ ...touch, where: {} }) : say.data(touch)}`;
  const isKey = touch.where === undefined && ["value", "body"].includes(column);
  const value = say.value(isKey ? touch.name : column, findIn(touch.sets, column) ?? undefined);
  const what = isKey ? say.data(touch) : `${column} in ${say.data(touch)}`;
  return value === undefined ? `changed ${what}` : `set ${what} to ${value}`;
}

function describeWrites(race: Race, say: Voice): string {
  const { pattern, read, missed, write, otherWrite, column } = race;
  const next = requestOf(read) === requestOf(write) ? "" : `, the next request of ${say.who(read.step)}'s client,`;
  const other = say.who(missed.step);
  const own = `${say.who(write.step)}${next}`;
  const change = (touch: Touch): string => describeChange(touch, column, say);
  const also =
    pattern === "stale-write" && otherWrite !== undefined
      ? `, and ${change(otherWrite)}${say.at(otherWrite.step)}`
      : "";
  const first = `${other} ${change(missed)}${say.at(missed.step)}${also}.`;
  const at = say.at(write.step);
  if (write.step.call.answered?.conflict === "duplicate")
    return `${first} Then the insert of ${own} **failed as a duplicate**${at}.`;
  if (pattern === "check-then-insert") return `Neither saw the other's row, so **both added one**${at}.`;
  if (pattern === "write-skew") return `${first} ${own} **${change(write)}**${at}. Neither saw the other's change.`;
  if (write.visibleAt === undefined)
    return `${first} ${own} found nothing left to delete${at}, and **went on all the same**.`;
  if (pattern !== "lost-update") {
    const isSame = change(write) === change(missed);
    return `${first} Then ${own} **${isSame ? "did the same" : change(write)}**${isSame && at === say.at(missed.step) ? "" : at}, without having seen that.`;
  }
  const value = say.value(column ?? "", findIn(write.sets, column ?? ""));
  return `${first} Then ${own} **wrote ${value === undefined ? "" : `${value} `}over it**${at}.`;
}

/** The calls by which both requests took one lock with a lifetime, if the first had not given it back. */
function findExpiredLock({ read, missed, write }: Race): CallStep[] {
  const listLocks = (touch: Touch): CallStep[] =>
    listCalls(requestOf(touch)).filter(({ record, call: { request, answered } }) => {
      const isExclusive = request.assigns === undefined && (request.lifetimesMs?.length ?? 0) > 0;
      return record < touch.step.record && isExclusive && answered?.outcome === "ok" && answered.isLocked !== true;
    });
  const key = ({ call }: CallStep): string | undefined => call.request.field?.("key");
  for (const own of listLocks(read)) {
    const other = listLocks(missed).find(
      (one) =>
        key(one) === key(own) && one.time - own.time >= 1_000 * Math.min(...(own.call.request.lifetimesMs ?? [])),
    );
    const isKept = !listCalls(requestOf(write)).some(
      (one) => one.record > own.record && one.record < write.step.record && key(one) === key(own),
    );
    if (other !== undefined && key(own) !== undefined && isKept) return [own, other];
  }
  return [];
}

function describeLock([own, other]: readonly CallStep[], say: Voice): string[] {
  return own === undefined
    ? []
    : [`The lock that ${say.who(own)} took${say.at(own)} expired before its write, and ${say.who(other)} took it.`];
}
