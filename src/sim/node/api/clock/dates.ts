import type { NodeProcess } from "../node-process.ts";
import type { Original, Shim, Shims } from "../shim.ts";

/** Local time is UTC, so each local getter and setter maps to its UTC variant. */
const PARTS = ["FullYear", "Month", "Date", "Day", "Hours", "Minutes", "Seconds", "Milliseconds"];
const ISO = /^(?:\d{4}|[+-]\d{6})(?:-\d\d(?:-\d\d)?)?(T\d\d:\d\d(?::\d\d(?:\.\d+)?)?)?$/;
const ZONE_NAME = /(?<![a-z])(?:z|utc?|gmt|[ecmp][sd]t)(?![a-z])/i;

/** `Date` by the node's wall clock, in the time zone UTC. */
export function dates({ env: { clock } }: NodeProcess): Shims {
  const table: Record<string, Shim> = {
    "Date.now": () => clock.wall(),
    "Date.parse": ([text], original) => original(withZone(String(text))),
    Date: () => longText(new Date(clock.wall())),
    "new Date": (args, original) => {
      const [first] = args;
      if (args.length === 0) return original(clock.wall());
      if (args.length > 1) return original(Date.UTC(...(args as [number, number])));
      return original(typeof first === "string" ? withZone(first) : first);
    },
    ...forDates({
      toString: longText,
      toDateString: (date) => dayText(date),
      toTimeString: (date) => timeText(date),
      getTimezoneOffset: (date) => (Number.isNaN(date.getTime()) ? Number.NaN : 0),
      getYear: (date) => date.getUTCFullYear() - 1_900,
      setYear: (date, [year]) => {
        const given = Math.trunc(Number(year));
        return date.setUTCFullYear(given >= 0 && given <= 99 ? 1_900 + given : given);
      },
    }),
  };
  for (const part of PARTS)
    for (const verb of ["get", "set"]) {
      const syncVariant = Reflect.get(Date.prototype, `${verb}UTC${part}`) as Original | undefined;
      if (syncVariant !== undefined)
        table[`Date.prototype.${verb}${part}`] = (args, _original, self) => Reflect.apply(syncVariant, self, args);
    }
  return table;
}

/** Shims for methods of dates. Node.js rejects other receivers. */
function forDates(methods: Readonly<Record<string, (date: Date, args: readonly unknown[]) => unknown>>): Shims {
  return Object.fromEntries(
    Object.entries(methods).map(([name, method]) => {
      const shim: Shim = (args, original, self) =>
        self instanceof Date ? method(self, args) : Reflect.apply(original, self, args);
      return [`Date.prototype.${name}`, shim];
    }),
  );
}

/** Appends the zone to a date string that would be parsed as local time. */
function withZone(text: string): string {
  const iso = ISO.exec(text);
  if (iso !== null) return iso[1] === undefined ? text : `${text}Z`;
  const plain = text.replace(/\([^)]*\)?/g, " ");
  const isOffset = /:\d.*[+-]\d/.test(plain.replace(/\d+-\d+-\d+/g, " "));
  return isOffset || ZONE_NAME.test(plain) ? text : `${text} UTC`;
}

/** `Thu, 01 Jan 1970 00:00:00 GMT` in its parts. */
function splitUtcString(date: Date): readonly string[] | undefined {
  return Number.isNaN(date.getTime()) ? undefined : date.toUTCString().replace(",", "").split(" ");
}

function dayText(date: Date): string {
  const parts = splitUtcString(date);
  if (parts === undefined) return "Invalid Date";
  const [weekday, day, month, year] = parts as [string, string, string, string];
  return `${weekday} ${month} ${day} ${year}`;
}

function timeText(date: Date): string {
  const time = splitUtcString(date)?.[4];
  return time === undefined ? "Invalid Date" : `${time} GMT+0000 (Coordinated Universal Time)`;
}

function longText(date: Date): string {
  return Number.isNaN(date.getTime()) ? "Invalid Date" : `${dayText(date)} ${timeText(date)}`;
}

const SECOND_NS = 1_000_000_000;
const SECOND_US = 1_000_000;

interface Instant {
  toZonedDateTimeISO(zone: unknown): Zoned;
}
interface Zoned {
  toPlainDateTime(): unknown;
  toPlainDate(): unknown;
  toPlainTime(): unknown;
}
interface TemporalApi {
  readonly Instant: { fromEpochMilliseconds(ms: number): Instant };
}

/** Clocks other than `Date`. */
export function readings({ env, time }: NodeProcess): Shims {
  const instant = (): Instant =>
    (globalThis as unknown as { Temporal: TemporalApi }).Temporal.Instant.fromEpochMilliseconds(env.clock.wall());
  const inZone =
    (read: (now: Zoned) => unknown): Shim =>
    ([zone = "UTC"]) =>
      read(instant().toZonedDateTimeISO(zone));
  return {
    "process.hrtime": ([before], original) => {
      const us = time.sinceBootUs();
      const now = [Math.floor(us / SECOND_US), (us % SECOND_US) * 1_000] as const;
      if (before === undefined) return [...now];
      if (!isPair(before)) return original(before);
      const [seconds, nanos] = [now[0] - before[0], now[1] - before[1]];
      return nanos < 0 ? [seconds - 1, nanos + SECOND_NS] : [seconds, nanos];
    },
    "process.hrtime.bigint": () => BigInt(time.sinceBootUs()) * 1_000n,
    "process.uptime": () => time.now() / 1_000,
    "Temporal.Now.instant": instant,
    "Temporal.Now.timeZoneId": () => "UTC",
    "Temporal.Now.zonedDateTimeISO": inZone((now) => now),
    "Temporal.Now.plainDateTimeISO": inZone((now) => now.toPlainDateTime()),
    "Temporal.Now.plainDateISO": inZone((now) => now.toPlainDate()),
    "Temporal.Now.plainTimeISO": inZone((now) => now.toPlainTime()),
  };
}

function isPair(value: unknown): value is readonly [number, number] {
  return Array.isArray(value) && value.length === 2;
}
