/** The unit of the horizontal axis: equal times, or equal distances between events or stamps of hybrid clocks. */
export type AxisName = "time" | "order" | "hlc";

/** Contents of a link to a place in the report, which restores the same view. */
export interface Place {
  readonly time: number;
  readonly from: number;
  readonly to: number;
  /** −1 for none. */
  readonly record: number;
  readonly query: string;
  readonly axis: AxisName;
  /** Of two runs, the one that has the record: 0 or 1. */
  readonly run: number;
}

/** The part of the address behind `#`: times in µs, the record by its number in the trace. */
export function hashOf({ time, from, to, record, query, axis, run }: Place): string {
  const parts = [`t=${String(time)}`, `z=${String(Math.round(from))}-${String(Math.round(to))}`];
  if (record >= 0) parts.push(`sel=e${String(record)}`);
  if (query !== "") parts.push(`f=${encodeURIComponent(query)}`);
  if (axis !== "time") parts.push(`x=${axis}`);
  if (run === 1) parts.push("in=b");
  return `#${parts.join("&")}`;
}

/** Parses the place in an address. Missing and invalid parts are omitted. */
export function placeOf(hash: string): Partial<Place> & Pick<Place, "query" | "axis" | "run"> {
  const part = (name: string): string => new RegExp(`[#&]${name}=([^&]*)`).exec(hash)?.[1] ?? "";
  const time = /^\d{1,16}$/.exec(part("t"));
  const seconds = /^(\d{1,9}(?:\.\d{1,6})?)s$/.exec(part("t"));
  const window = /^(\d{1,16})-(\d{1,16})$/.exec(part("z"));
  const record = /^e(\d{1,10})$/.exec(part("sel"));
  return {
    ...(time === null ? {} : { time: Number(time[0]) }),
    ...(seconds === null ? {} : { time: Math.round(Number(seconds[1]) * 1_000_000) }),
    ...(window === null ? {} : { from: Number(window[1]), to: Number(window[2]) }),
    ...(record === null ? {} : { record: Number(record[1]) }),
    query: decoded(part("f")),
    axis: part("x") === "order" || part("x") === "hlc" ? (part("x") as AxisName) : "time",
    run: part("in") === "b" ? 1 : 0,
  };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return "";
  }
}

/** True for a link to a moment, a record or a filter, and for the sections of earlier releases that the timeline has replaced. */
export function opensTimeline(hash: string): boolean {
  return /^#(?:timeline|main|state|search|requests|variables|logs)$|[#&](?:t|z|sel|f|x)=/.test(hash);
}
