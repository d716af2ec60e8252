// `sim.waitForLine`, `sim.waitForMessage` and `sim.ready`: steps that end at the next event of one kind.
import { inspect, types } from "node:util";
import { createNodeNames } from "../../lab/scenario/check-calls.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, formatSeconds } from "../../text/units.ts";
import { requireKnown, requireOptions, toMicros } from "./arguments.ts";
import { Arrival } from "./message-log.ts";
import type { Line } from "./output-reader.ts";
import { ScriptError } from "./script-error.ts";
import type { Call, SimParts } from "./sim-parts.ts";
import type { SimMessage, UntilOptions } from "./sim.ts";
import type { WaitEvent } from "./wait-cursor.ts";

/** Kinds of messages that the error of a wait lists. */
const KINDS_SHOWN = 8;

interface Wait<Event> {
  /** Continues "waits until": `worker prints "ready"`. */
  readonly text: string;
  readonly options: UntilOptions;
  readonly watch: (onEvent: (event: Event) => void) => () => void;
  /** Those of its kind among the events that came before the script's turn. */
  readonly missed: readonly Event[];
  readonly matches: (event: Event) => boolean;
  /** The second line of its error. */
  readonly describePast: () => string;
}

export function waitForLine(
  parts: SimParts,
  call: Call,
  { node, pattern, options }: { node: string; pattern: string | RegExp; options: UntilOptions },
): Promise<string> {
  const { world, scenario, output, cursor } = parts;
  const names = createNodeNames(scenario);
  const ids = world.nodes.map(({ id }) => id);
  const nodes = ids.includes(node) ? [node] : ids.filter((id) => names(id).includes(node));
  if (nodes.length === 0)
    requireKnown(call.name, { what: "node", given: node, known: [...new Set(ids.flatMap(names))] });
  if (typeof pattern !== "string" && !types.isRegExp(pattern))
    throw new ScriptError(
      "SCRIPT_ARGUMENT",
      `${call.name} needs a text or a regular expression, got ${inspect(pattern)}.`,
    );
  const matches = (line: Line): boolean =>
    nodes.includes(line.node) &&
    (typeof pattern === "string" ? line.text.includes(pattern) : line.text.search(pattern) >= 0);
  return waitFor(parts, call, {
    text: `${node} prints ${typeof pattern === "string" ? JSON.stringify(pattern) : String(pattern)}`,
    options,
    matches,
    missed: cursor.missed.filter((event): event is Line => !(event instanceof Arrival)),
    watch: (onLine) => output.watch(onLine),
    describePast() {
      const lines = nodes.flatMap((id) => output.list(id)).sort((a, b) => a.id - b.id);
      const earlier = lines.findLast(matches);
      if (earlier !== undefined) return describeEarlier(earlier.time, "sim.output()");
      return lines.length === 0 ? `${node} has printed nothing.` : "No line has matched.";
    },
  }).then(({ text }) => text);
}

export function waitForMessage(
  parts: SimParts,
  call: Call,
  { pattern, options }: { pattern: string; options: UntilOptions },
): Promise<SimMessage> {
  const { messages } = parts;
  const matches = messages.createMatcher(call.name, pattern);
  const seen = new Set<string>();
  const nameKind = ({ step }: Arrival): string => `${step.from} -> ${step.to} ${step.kind.slice("write ".length)}`;
  return waitFor<Arrival>(parts, call, {
    text: `the message ${pattern} arrives`,
    options,
    matches(arrival) {
      if (seen.size < KINDS_SHOWN) seen.add(nameKind(arrival));
      return matches(arrival);
    },
    missed: parts.cursor.missed.filter((event) => event instanceof Arrival),
    watch: (onArrival) => messages.watch(onArrival),
    describePast() {
      const earlier = messages.arrivals.findLast(matches);
      if (earlier !== undefined) return describeEarlier(earlier.time, "sim.messages()");
      if (seen.size > 0) return `Meanwhile, these arrived: ${[...seen].join(", ")}.`;
      return "No message arrived meanwhile. Calls are no messages, and a protocol other than WebSocket needs a decoder.";
    },
  }).then(({ shown }) => shown);
}

export function waitForReady(
  { world, turns, writer, readiness }: SimParts,
  call: Call,
  options: UntilOptions,
): Promise<void> {
  requireOptions(call.name, options, ["within"]);
  const within = toMicros(call.name, options.within ?? "2m");
  writer.addStep({ text: "The script waits until the stack is ready." });
  const { actedAt } = writer;
  const waiting = turns.wait<boolean>((done) => {
    readiness.whenReady((time) => world.at(Math.max(time, actedAt), () => done(true)));
    world.at(Math.max(actedAt, world.kernel.now + within), () => done(false));
  });
  return waiting.then((isReady) => {
    if (isReady) return;
    const obstacle = readiness.describeObstacle() ?? "The duration in a node's key ready had not passed.";
    const message = `${call.name} timed out after ${formatDuration(within)} of simulated time.\n${obstacle}`;
    throw call.findSite().blame(new ScriptError("SCRIPT_UNTIL", message));
  });
}

function describeEarlier(time: Micros, reader: string): string {
  return `The last match was at ${formatSeconds(time)}, before the wait began. ${reader} has the earlier ones.`;
}

function waitFor<Event extends WaitEvent>(
  { world, turns, writer, cursor }: SimParts,
  { name, findSite }: Call,
  wait: Wait<Event>,
): Promise<Event> {
  requireOptions(name, wait.options, ["within"]);
  const within = toMicros(name, wait.options.within ?? "10s");
  writer.addStep({ text: `The script waits until ${wait.text}.` });
  let stopWatching = (): void => undefined;
  const waiting = turns.wait<Event | undefined>((done) => {
    const end = (event?: Event): void => {
      stopWatching();
      if (event !== undefined) cursor.onMatch();
      done(event);
    };
    const missed = wait.missed.find(wait.matches);
    if (missed !== undefined) {
      cursor.onMatch();
      return world.at(writer.actedAt, () => done(missed));
    }
    stopWatching = wait.watch((event) => {
      if (wait.matches(event)) end(event);
    });
    world.at(Math.max(writer.actedAt, world.kernel.now + within), () => end());
  });
  return waiting.then((event) => {
    if (event !== undefined) {
      cursor.onResume(event);
      return event;
    }
    const message = `${name} timed out after ${formatDuration(within)} of simulated time, waiting until ${wait.text}.\n${wait.describePast()}`;
    throw findSite().blame(new ScriptError("SCRIPT_UNTIL", message));
  });
}
