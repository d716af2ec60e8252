// Arbitraries for faults. Each is built from plain integers and arrays without `chain` or `filter`, so every shrunk value is valid too.
// They shrink towards the first nodes, the simplest shape, and the shortest times.
import { inspect } from "node:util";
import * as fc from "fast-check";
import type { UntimedFault } from "../../catalog/define-scenario.ts";
import type { FaultInput } from "../../lab/scenario/model.ts";
import { requireKnown, requireOptions, toMicros } from "../../runner/script/arguments.ts";
import { ScriptError } from "../../runner/script/script-error.ts";
import type { Duration } from "../../runner/script/sim.ts";
import { formatDuration } from "../../text/units.ts";

type Shape =
  | { shape: "isolate"; node: string }
  | { shape: "split"; groups: string[][] }
  | { shape: "one-way"; a: string[]; b: string[] }
  | { shape: "bridge"; groups: string[][]; bridge: string };

export interface FlapRange {
  /** The shortest cut, and the shortest time between two cuts. Default `"50ms"`. */
  readonly min?: Duration;
  /** Default `"2s"`. */
  readonly max?: Duration;
}

export interface SkewRange {
  /** The largest offset in either direction. Default `"5s"`. */
  readonly max?: Duration;
}

const PLAN_KINDS = ["partition", "crash", "pause", "skew", "flap"] as const;
export type PlanKind = (typeof PLAN_KINDS)[number];

export interface FaultPlanOptions {
  /** Default: all five. */
  readonly kinds?: readonly PlanKind[];
  /** Default 5. A plan may be empty. */
  readonly maxFaults?: number;
  /** The earliest start of a fault. Default `"1s"`. */
  readonly from?: Duration;
  /** The latest end of a fault. Default `"10s"`. */
  readonly until?: Duration;
}

/**
 * Generates partitions of these nodes, for `sim.fault`: one node is isolated, they split in two, a cut blocks one
 * direction, or one node bridges two sides.
 */
export function partitions(nodes: readonly string[]): fc.Arbitrary<UntimedFault<"partition">> {
  return shapes("partitions()", nodes).map((shape) => ({ kind: "partition", ...shape }));
}

/** Generates {@link partitions} that are cut and healed again and again, for `sim.fault`. */
export function flaps(nodes: readonly string[], range: FlapRange = {}): fc.Arbitrary<UntimedFault<"flap">> {
  requireOptions("flaps()", range, ["min", "max"]);
  const [min, max] = toRangeMs("flaps()", range.min ?? "50ms", range.max ?? "2s");
  const span = fc.integer({ min: Math.max(1, min), max: Math.max(1, max) }).map(formatMs);
  return fc.tuple(shapes("flaps()", nodes), span, span).map(([shape, down, up]) => ({ kind: "flap", shape, down, up }));
}

/** Generates offsets of one node's wall clock, for `sim.fault`. They go forwards or backwards, and are never 0. */
export function skews(nodes: readonly string[], range: SkewRange = {}): fc.Arbitrary<UntimedFault<"skew">> {
  requireOptions("skews()", range, ["max"]);
  const [min, max] = toRangeMs("skews()", "1ms", range.max ?? "5s");
  return fc
    .tuple(oneOf("skews()", nodes), fc.boolean(), fc.integer({ min, max }))
    .map(([node, isBehind, ms]) => ({ kind: "skew", node, offset: formatMs(isBehind ? -ms : ms) }));
}

/** Generates lists for the key `faults` of a scenario, in the order of their starts. Every fault ends, and none contradicts another. */
export function faultPlans(nodes: readonly string[], options: FaultPlanOptions = {}): fc.Arbitrary<FaultInput[]> {
  const name = "faultPlans()";
  requireOptions(name, options, ["kinds", "maxFaults", "from", "until"]);
  const { kinds = PLAN_KINDS, maxFaults = 5 } = options;
  for (const kind of kinds.length === 0 ? [""] : kinds)
    requireKnown(name, { what: "kind", given: kind, known: PLAN_KINDS });
  const [from, until] = toRangeMs(name, options.from ?? "1s", options.until ?? "10s");
  if (from === until) throw new ScriptError("SCRIPT_ARGUMENT", `${name}: until must be later than from.`);
  const node = oneOf(name, nodes);
  const byKind: Record<PlanKind, () => fc.Arbitrary<UntimedFault>> = {
    partition: () => partitions(nodes),
    crash: () => node.map((id) => ({ kind: "crash", node: id })),
    pause: () => node.map((id) => ({ kind: "pause", node: id })),
    skew: () => skews(nodes),
    flap: () => flaps(nodes),
  };
  const timed = fc.record({
    fault: fc.oneof({ withCrossShrink: true }, ...kinds.map((kind) => byKind[kind]())),
    startMs: fc.integer({ min: from, max: until - 1 }),
    lengthMs: fc.integer({ min: 1, max: until - from }),
  });
  return fc.array(timed, { maxLength: maxFaults }).map((drawn) => toPlan(drawn, until));
}

interface TimedFault {
  readonly fault: UntimedFault;
  readonly startMs: number;
  readonly lengthMs: number;
}

/** Leaves out the outage of a node that is still down or paused. */
function toPlan(drawn: readonly TimedFault[], untilMs: number): FaultInput[] {
  const busyUntil = new Map<unknown, number>();
  return drawn
    .toSorted((a, b) => a.startMs - b.startMs)
    .flatMap(({ fault, startMs, lengthMs }) => {
      const endMs = Math.min(startMs + lengthMs, untilMs);
      if (fault.kind === "crash" || fault.kind === "pause") {
        const { node } = fault as UntimedFault<"crash">;
        if (startMs <= (busyUntil.get(node) ?? -1)) return [];
        busyUntil.set(node, endMs);
      }
      // A generated fault that has no effect is no error.
      return { ...fault, at: formatMs(startMs), for: formatMs(endMs - startMs), optional: true } as FaultInput;
    });
}

function shapes(name: string, nodes: readonly string[]): fc.Arbitrary<Shape> {
  const isolated = oneOf(name, nodes).map((node): Shape => ({ shape: "isolate", node }));
  if (nodes.length < 2) return isolated;
  const sides = (among: number) => fc.subarray([...Array(among).keys()], { minLength: 1, maxLength: among - 1 });
  const split = (all: readonly string[], indexes: readonly number[]): [string[], string[]] => [
    all.filter((_, i) => indexes.includes(i)),
    all.filter((_, i) => !indexes.includes(i)),
  ];
  const halves = sides(nodes.length).map((indexes) => split(nodes, indexes));
  const all = [
    isolated,
    halves.map((groups): Shape => ({ shape: "split", groups })),
    halves.map(([a, b]): Shape => ({ shape: "one-way", a, b })),
  ];
  if (nodes.length > 2)
    all.push(
      fc.tuple(oneOf(name, nodes), sides(nodes.length - 1)).map(([bridge, indexes]) => {
        const others = nodes.filter((node) => node !== bridge);
        return { shape: "bridge", groups: split(others, indexes), bridge };
      }),
    );
  return fc.oneof({ withCrossShrink: true }, ...all);
}

function oneOf(name: string, nodes: readonly string[]): fc.Arbitrary<string> {
  const isList = Array.isArray(nodes) && nodes.length > 0 && nodes.every((node) => typeof node === "string");
  if (isList && new Set(nodes).size === nodes.length) return fc.constantFrom(...nodes);
  const message = `${name}: expected the different names of nodes, such as ["n1", "n2", "n3"], got ${inspect(nodes, { depth: 0 })}.`;
  throw new ScriptError("SCRIPT_ARGUMENT", message);
}

function toRangeMs(name: string, first: string, last: string): [min: number, max: number] {
  const min = Math.floor(toMicros(name, first) / 1_000);
  const max = Math.floor(toMicros(name, last) / 1_000);
  if (min > max) throw new ScriptError("SCRIPT_ARGUMENT", `${name}: the range from ${first} to ${last} is empty.`);
  return [min, max];
}

function formatMs(ms: number): string {
  return formatDuration(ms * 1_000);
}
