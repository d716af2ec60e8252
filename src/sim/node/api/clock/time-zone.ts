import { outsideNodes, sandbox } from "../../patches/sandbox.ts";

const DAY_MS = 86_400_000;
/** Days whose offset one zone remembers. */
const DAYS_MAX = 100_000;

const createZones = (): Map<string, TimeZone> => new Map();

/** The zone of local time, by the rules of this Node.js's ICU. */
export class TimeZone {
  /** IANA name. */
  readonly id: string;
  readonly #offsets: Intl.DateTimeFormat | undefined;
  #names: Intl.DateTimeFormat | undefined;
  /** Offset at the start of each day, in UTC. Formatting is slow. */
  readonly #days = new Map<number, number>();

  private constructor(id: string) {
    this.#offsets = id === "UTC" ? undefined : createFormat(id, "longOffset");
    this.id = this.#offsets === undefined ? "UTC" : id;
  }

  /** @param variable  Value of `TZ`. An unknown zone means UTC, as on Linux. */
  static of(variable = "UTC"): TimeZone {
    const zones = sandbox.cached(createZones);
    let zone = zones.get(variable);
    if (zone === undefined) zones.set(variable, (zone = new TimeZone(toZoneId(variable))));
    return zone;
  }

  get isUtc(): boolean {
    return this.#offsets === undefined;
  }

  /** Local time minus UTC at a moment, ms. */
  offsetAt(ms: number): number {
    if (this.#offsets === undefined || !(Math.abs(ms) < 8.6e15)) return 0;
    const day = Math.floor(ms / DAY_MS);
    const offset = this.#offsetOfDay(day);
    return offset === this.#offsetOfDay(day + 1) ? offset : this.#compute(ms);
  }

  /** The moment of a local time. A skipped or repeated one counts with the offset before the change, as in ECMAScript. */
  toUtc(localMs: number): number {
    const before = this.offsetAt(localMs - DAY_MS);
    const after = this.offsetAt(localMs + DAY_MS);
    const isAfter = this.offsetAt(localMs - before) !== before && this.offsetAt(localMs - after) === after;
    return localMs - (isAfter ? after : before);
  }

  /** Such as `Central European Summer Time`. */
  nameAt(ms: number): string {
    if (this.isUtc) return "Coordinated Universal Time";
    return readZonePart((this.#names ??= createFormat(this.id, "long") as Intl.DateTimeFormat), ms);
  }

  #offsetOfDay(day: number): number {
    if (this.#days.size > DAYS_MAX) this.#days.clear();
    let offset = this.#days.get(day);
    if (offset === undefined) this.#days.set(day, (offset = this.#compute(day * DAY_MS)));
    return offset;
  }

  #compute(ms: number): number {
    const text = readZonePart(this.#offsets as Intl.DateTimeFormat, ms);
    const [, sign, hours = 0, minutes = 0, seconds = 0] = /^GMT(.)(\d+):(\d+)(?::(\d+))?/.exec(text) ?? [];
    const size = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000;
    return sign === "+" || size === 0 ? size : -size;
  }
}

/** Also accepts `:Europe/Berlin`, and a fixed offset of POSIX such as `UTC+3`, which lies west of Greenwich. */
function toZoneId(variable: string): string {
  const [, sign, hours] = /^[A-Z]{3,}([+-]?)(\d\d?)$/.exec(variable) ?? [];
  if (hours !== undefined) return `Etc/GMT${sign === "-" ? "-" : "+"}${Number(hours)}`;
  return variable.replace(/^:?(?:\/usr\/share\/zoneinfo\/)?/, "");
}

function createFormat(timeZone: string, timeZoneName: "long" | "longOffset"): Intl.DateTimeFormat | undefined {
  try {
    return outsideNodes(() => new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName }));
  } catch {
    return undefined;
  }
}

function readZonePart(format: Intl.DateTimeFormat, ms: number): string {
  return outsideNodes(() => format.formatToParts(ms)).find(({ type }) => type === "timeZoneName")?.value ?? "";
}
