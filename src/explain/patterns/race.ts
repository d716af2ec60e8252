import { requestOf, type RunEvidence, type MarkedStep, type Diagnosis, type Wording } from "../diagnosis.ts";
import { countRows, findIn, listChanged, tookEffect, type DataAccess } from "../accesses.ts";
import { findRace, type Race } from "./find-races.ts";
import { findRaceLocks } from "./race-locks.ts";

const DID = { insert: "added to", update: "changed", delete: "deleted from", read: "read", unknown: "used" } as const;

export function diagnoseRace(evidence: RunEvidence): Diagnosis | undefined {
  const race = findRace(evidence);
  if (race === undefined) return undefined;
  const { pattern, relevance, read, missed, write, otherRead, otherWrite, column } = race;
  const contested = pattern === "stale-write" ? write : missed;
  const mark = (access: DataAccess | undefined): MarkedStep[] => {
    if (access === undefined) return [];
    const { step } = access;
    const isBad = access === write ? ({ isBad: true } as const) : {};
    if (access.target !== contested.target || column === undefined) return [{ step, ...isBad }];
    if (access.mode === "read") return [{ step, access: "read", value: findReadValue(access, race) }];
    return [{ step, access: "write", value: findIn(access.sets, column) ?? undefined, ...isBad }];
  };
  const locks = findRaceLocks(race, evidence.log.leases);
  return {
    pattern,
    relevance,
    requests: [...new Set([write, missed, read].map(requestOf))],
    marks: [...[otherRead, read, missed, otherWrite, write].flatMap(mark), ...locks.steps.map((step) => ({ step }))],
    contested: { access: contested, column },
    cause: write.step,
    remedy: fitRemedy(race, evidence),
    describe: (wording) => [describeReads(race, wording), ...locks.describe(wording), describeWrites(race, wording)],
  };
}

function fitRemedy({ pattern, read, missed, write }: Race, { accesses }: RunEvidence): Diagnosis["remedy"] {
  if (write.step.call.answered?.conflict === "duplicate")
    return {
      text: "The constraint already refuses the second row. Catch that error, and handle it like a row that already exists.",
    };
  if (pattern === "check-then-insert") return isCheckForOneRow(read) ? undefined : { pattern: "write-skew" };
  const isGuard = (one: DataAccess): boolean =>
    one.mode === "update" && one.target === missed.target && one.at > read.at && one.at < write.at && !tookEffect(one);
  if (pattern === "check-then-act" && accesses.of(requestOf(write)).some(isGuard))
    return {
      text: "The update already checks the condition, and matched no row here. Check its row count, and stop if it is 0.",
    };
  return undefined;
}

/** True if a check looked for a row with certain values, and found none. A unique index is no cure for a limit, a sum or a range. */
function isCheckForOneRow(read: DataAccess): boolean {
  if (read.isLoose === true || Object.keys(read.where ?? {}).length === 0) return false;
  if (/^(sum|avg|min|max)\(/i.test(read.result ?? "")) return false;
  const cells = read.rows.flatMap((row) => Object.values(row));
  return cells.every((cell) => cell === null || ["0", "f", "false"].includes(cell));
}

/** The value of the contested column that a read found; `null` if it found no row. */
function findReadValue(read: DataAccess, { column, write }: Race): string | null | undefined {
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

function describeFinding(read: DataAccess, race: Race, wording: Wording): string {
  const value = findReadValue(read, race);
  if (value === null)
    return read.where === undefined
      ? `found that ${wording.data(read)} did not exist`
      : `found no row in ${wording.data(read)}`;
  const { column = "" } = race;
  const isKey = read.where === undefined && ["", "value", "body"].includes(column);
  const shown = wording.value(isKey ? read.name : column, value);
  if (isKey) return `read ${wording.data(read)}${shown === undefined ? "" : ` ${shown}`}`;
  if (shown !== undefined) return `read ${column} ${shown} in ${wording.data(read)}`;
  const [cell, ...others] = read.rows.flatMap((row) => Object.entries(row));
  const count = cell?.[0] === "count" && others.length === 0 ? wording.value("count", cell[1]) : undefined;
  const found = countRows(read);
  if (count === undefined && found !== undefined && !/\(/.test(read.result ?? "("))
    return `found ${found} ${found === 1 ? "row" : "rows"} in ${wording.data(read)}`;
  return count === undefined
    ? `read ${read.where === undefined ? "" : "from "}${wording.data(read)}`
    : `counted ${count} in ${wording.data(read)}`;
}

function describeReads(race: Race, wording: Wording): string {
  const { read, otherRead, missed } = race;
  if (read.mode !== "read")
    return `${wording.who(read.step)} ${DID[read.mode]} ${wording.data(read)}${wording.at(read.step)}.`;
  const own = `${describeFinding(read, race, wording)}${wording.at(read.step)}`;
  if (otherRead === undefined || requestOf(otherRead) !== requestOf(missed)) return `${wording.who(read.step)} ${own}.`;
  const other = `${describeFinding(otherRead, race, wording)}${wording.at(otherRead.step)}`;
  const letters = [wording.who(read.step), wording.who(otherRead.step)].sort();
  if (other === own) return `${letters.join(" and ")} both ${own}.`;
  return `${wording.who(read.step)} ${own}, and ${wording.who(otherRead.step)} ${other}.`;
}

/** Such as `set balance to 70`. */
function describeChange(access: DataAccess, wanted: string | undefined, wording: Wording): string {
  const [first] = listChanged(access);
  const column = wanted !== undefined && findIn(access.sets, wanted) !== undefined ? wanted : first;
  if (access.mode === "delete" && access.where === undefined) return `deleted ${wording.data(access)}`;
  if (column === undefined)
    return `${DID[access.mode]} ${access.mode === "insert" ? wording.data({ ...access, where: {} }) : wording.data(access)}`;
  const isKey = access.where === undefined && ["value", "body"].includes(column);
  const value = wording.value(isKey ? access.name : column, findIn(access.sets, column) ?? undefined);
  const what = isKey ? wording.data(access) : `${column} in ${wording.data(access)}`;
  return value === undefined ? `changed ${what}` : `set ${what} to ${value}`;
}

function describeWrites(race: Race, wording: Wording): string {
  const { pattern, read, missed, write, otherWrite, column } = race;
  const next = requestOf(read) === requestOf(write) ? "" : `, the next request of ${wording.who(read.step)}'s client,`;
  const other = wording.who(missed.step);
  const own = `${wording.who(write.step)}${next}`;
  const change = (access: DataAccess): string => describeChange(access, column, wording);
  const also =
    pattern === "stale-write" && otherWrite !== undefined
      ? `, and ${change(otherWrite)}${wording.at(otherWrite.step)}`
      : "";
  const first = `${other} ${change(missed)}${wording.at(missed.step)}${also}.`;
  const at = wording.at(write.step);
  if (write.step.call.answered?.conflict === "duplicate")
    return `${first} Then the insert of ${own} **failed as a duplicate**${at}.`;
  if (pattern === "check-then-insert") return `Neither saw the other's row, so **both added one**${at}.`;
  if (pattern === "write-skew") return `${first} ${own} **${change(write)}**${at}. Neither saw the other's change.`;
  if (write.visibleAt === undefined)
    return `${first} ${own} found nothing left to delete${at}, and **continued anyway**.`;
  if (pattern !== "lost-update") {
    const isSame = change(write) === change(missed);
    return `${first} Then ${own} **${isSame ? "did the same" : change(write)}**${isSame && at === wording.at(missed.step) ? "" : at}, without seeing that change.`;
  }
  const value = wording.value(column ?? "", findIn(write.sets, column ?? ""));
  return `${first} Then ${own} **wrote ${value === undefined ? "" : `${value} `}over it**${at}.`;
}
