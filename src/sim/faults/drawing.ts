import type * as FastCheck from "fast-check";
import type { Plain } from "../../data/plain.ts";
import { formatDuration, parseDuration } from "../../text/units.ts";
import type { Micros } from "../../trace/record.ts";

/** Targets and strength of a generated fault: all fields except its kind, name and times. */
export type Effect = Readonly<Record<string, Plain>>;
type Drawn = FastCheck.Arbitrary<Effect>;
export type DrawnFields = Readonly<Record<string, FastCheck.Arbitrary<Plain>>>;

/** Generators from which kinds make their own. */
export interface Drawing {
  readonly fc: typeof FastCheck;
  /** Durations of whole milliseconds. */
  readonly ms: (min: number, max: number) => FastCheck.Arbitrary<string>;
  readonly percent: (min: number, max: number) => FastCheck.Arbitrary<string>;
  readonly oneNode: FastCheck.Arbitrary<string>;
  readonly twoNodes: FastCheck.Arbitrary<readonly [string, string]>;
  readonly onNode: (fields?: DrawnFields) => Drawn;
  readonly onLinks: (fields?: DrawnFields) => Drawn;
}

/** Generators based on the caller's fast-check, so that runs without random faults never load it. */
export function drawingWith(fc: typeof FastCheck): Drawing {
  const oneNode = fc.constantFrom("leader", "any-follower", "random(1)");
  const node: Drawn = oneNode.map((one) => ({ node: one }));
  const links: Drawn = fc.oneof(
    fc.constant<Effect>({ links: "all" }),
    node,
    fc.constantFrom<Effect>(
      { links: [["leader", "any-follower"]] },
      { links: [["any-follower", "leader"]] },
      { links: [["leader", "any-follower"]], both: true },
    ),
  );
  const withFields = (whom: Drawn, fields: DrawnFields | undefined): Drawn =>
    fields === undefined ? whom : fc.tuple(whom, fc.record(fields)).map(([a, b]) => ({ ...a, ...b }));
  return {
    fc,
    ms: (min, max) => fc.integer({ min, max }).map((value) => formatDuration(value * 1_000)),
    percent: (min, max) => fc.integer({ min, max }).map((value) => `${value}%`),
    oneNode,
    twoNodes: fc.constantFrom<readonly [string, string]>(
      ["leader", "any-follower"],
      ["any-follower", "leader"],
      ["any-follower", "random(1)"],
    ),
    onNode: (fields) => withFields(node, fields),
    onLinks: (fields) => withFields(links, fields),
  };
}

/** A generated duration in µs; 0 for none. */
export function microsOf(duration: Plain | undefined): Micros {
  return (typeof duration === "string" ? parseDuration(duration) : undefined) ?? 0;
}
