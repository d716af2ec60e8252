import { types } from "node:util";
import { outsideNodes } from "../../patches/sandbox.ts";
import type { NodeProcess } from "../node-process.ts";
import type { Original, Shim, Shims } from "../shim.ts";
import type { TimeZone } from "./time-zone.ts";

/** Each local getter and setter applies its UTC variant to a shifted date. */
const PARTS = ["FullYear", "Month", "Date", "Day", "Hours", "Minutes", "Seconds", "Milliseconds"];
const ISO = /^(?:\d{4}|[+-]\d{6})(?:-\d\d(?:-\d\d)?)?(T\d\d:\d\d(?::\d\d(?:\.\d+)?)?)?$/;
const ZONE_NAME = /(?<![a-z])(?:z|utc?|gmt|[ecmp][sd]t)(?![a-z])/i;

/** `Date` by the node's wall clock, in the time zone of `TZ`. */
export function dates(process: NodeProcess): Shims {
  const { clock } = process.env;
  const read = (call: string): number => {
    process.contexts.watcher?.onClockRead(call);
    return clock.wall();
  };
  const parse = (text: string): number => {
    const inUtc = withZone(text);
    // A text with a zone has no local time, so the real function is deterministic.
    const ms = outsideNodes(() => Date.parse(inUtc));
    return inUtc === text ? ms : process.timeZone.toUtc(ms);
  };
  const toText = (date: Date, part?: "day" | "time"): string => formatDate(date, process.timeZone, part);
  /** A date whose UTC parts are the local parts of this one. */
  const toLocal = (date: Date): Date => new Date(date.getTime() + process.timeZone.offsetAt(date.getTime()));
  const change = (date: Date, set: (local: Date) => unknown): number =>
    date.setTime(process.timeZone.toUtc(set(toLocal(date)) as number));
  const methods: Record<string, DateMethod> = {
    toString: (date: Date) => toText(date),
    toDateString: (date) => toText(date, "day"),
    toTimeString: (date) => toText(date, "time"),
    getTimezoneOffset: (date) => Math.trunc((date.getTime() - toLocal(date).getTime()) / 60_000),
    getYear: (date) => toLocal(date).getUTCFullYear() - 1_900,
    setYear: (date, [year]) => {
      const given = Math.trunc(Number(year));
      return change(date, (local) => local.setUTCFullYear(given >= 0 && given <= 99 ? 1_900 + given : given));
    },
  };
  for (const part of PARTS) {
    const [get, set] = ["get", "set"].map((verb) => Reflect.get(Date.prototype, `${verb}UTC${part}`) as Original);
    methods[`get${part}`] = (date) => (get as Original).call(process.timeZone.isUtc ? date : toLocal(date));
    methods[`set${part}`] = (date, args) => change(date, (local) => Reflect.apply(set as Original, local, args));
  }
  return {
    "Date.now": () => read("Date.now()"),
    "Date.parse": ([text]) => parse(String(text)),
    Date: () => toText(new Date(clock.wall())),
    "new Date": (args, original) => {
      const [first] = args;
      if (args.length === 0) return original(read("new Date()"));
      if (args.length > 1) return original(process.timeZone.toUtc(Date.UTC(...(args as [number, number]))));
      return original(typeof first === "string" ? parse(first) : first);
    },
    "new File": (args, original) => {
      const [bits, name, options = {}] = args;
      if (args.length < 2 || typeof options !== "object") return original(...args);
      const { lastModified = clock.wall(), type, endings } = (options ?? {}) as Readonly<Record<string, unknown>>;
      return original(bits, name, { lastModified, type, endings });
    },
    ...forDates(methods),
  };
}

type DateMethod = (date: Date, args: readonly unknown[]) => unknown;

/** Shims for methods of dates. Node.js rejects other receivers. */
function forDates(methods: Readonly<Record<string, DateMethod>>): Shims {
  return Object.fromEntries(
    Object.entries(methods).map(([name, method]) => {
      const shim: Shim = (args, original, self) =>
        types.isDate(self) ? method(self, args) : Reflect.apply(original, self, args);
      return [`Date.prototype.${name}`, shim];
    }),
  );
}

/** Appends UTC to a date string that would be parsed as local time. */
function withZone(text: string): string {
  const iso = ISO.exec(text);
  if (iso !== null) return iso[1] === undefined ? text : `${text}Z`;
  const plain = text.replace(/\([^)]*\)?/g, " ");
  const isOffset = /:\d.*[+-]\d/.test(plain.replace(/\d+-\d+-\d+/g, " "));
  return isOffset || ZONE_NAME.test(plain) ? text : `${text} UTC`;
}

/** `Thu Jan 01 1970 01:00:00 GMT+0100 (Central European Standard Time)`, or one of its halves. */
function formatDate(date: Date, zone: TimeZone, part: "day" | "time" | undefined): string {
  const ms = date.getTime();
  if (Number.isNaN(ms)) return "Invalid Date";
  const offset = zone.offsetAt(ms);
  const [weekday = "", day = "", month = "", year = "", time = ""] = new Date(ms + offset).toUTCString().split(/,? /);
  const dayText = `${weekday} ${month} ${day} ${year}`;
  if (part === "day") return dayText;
  const minutes = Math.trunc(Math.abs(offset) / 60_000);
  const digits = String(Math.trunc(minutes / 60) * 100 + (minutes % 60)).padStart(4, "0");
  const timeText = `${time} GMT${offset < 0 ? "-" : "+"}${digits} (${zone.nameAt(ms)})`;
  return part === "time" ? timeText : `${dayText} ${timeText}`;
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
export function readings(process: NodeProcess): Shims {
  const { env, time } = process;
  const instant = (): Instant =>
    (globalThis as unknown as { Temporal: TemporalApi }).Temporal.Instant.fromEpochMilliseconds(env.clock.wall());
  const inZone =
    (read: (now: Zoned) => unknown): Shim =>
    ([zone = process.timeZone.id]) =>
      read(instant().toZonedDateTimeISO(zone));
  return {
    "process.hrtime": ([before], original) => {
      const us = time.sinceBootUs();
      const now = [Math.floor(us / SECOND_US), (us % SECOND_US) * 1_000] as const;
      if (before === undefined) return [...now];
      if (!isPair(before)) return original(before);
      const seconds = now[0] - before[0];
      const nanos = now[1] - before[1];
      return nanos < 0 ? [seconds - 1, nanos + SECOND_NS] : [seconds, nanos];
    },
    "process.hrtime.bigint": () => BigInt(time.sinceBootUs()) * 1_000n,
    "process.uptime": () => time.now() / 1_000,
    "Temporal.Now.instant": instant,
    "Temporal.Now.timeZoneId": () => process.timeZone.id,
    "Temporal.Now.zonedDateTimeISO": inZone((now) => now),
    "Temporal.Now.plainDateTimeISO": inZone((now) => now.toPlainDateTime()),
    "Temporal.Now.plainDateISO": inZone((now) => now.toPlainDate()),
    "Temporal.Now.plainTimeISO": inZone((now) => now.toPlainTime()),
  };
}

function isPair(value: unknown): value is readonly [number, number] {
  return Array.isArray(value) && value.length === 2;
}
