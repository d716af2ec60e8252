// Finds calls that reach a dependency although its breaker is open: from a fallback, or from work that the breaker has given up.
import { findGroup } from "../../../lab/checkers/calls/calls-view.ts";
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import { nameConnection } from "../../../trace/calls/call.ts";
import { groupBy } from "../../../trace/maps.ts";
import type { UnsentCall } from "../../../trace/origins.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatSeconds } from "../../../trace/units.ts";
import { plural } from "../../../trace/words.ts";
import type { Activity, Attempt } from "./activity.ts";
import { findFirstFault, findHabit, groupByKind, type Baseline } from "./baseline.ts";
import { isBefore, nameFamily, type Span, type Start } from "./holdings.ts";
import { findStart } from "./late-writes.ts";
import type { Action } from "./strands.ts";
import { createCallStep, createStep, describeComponent, formatKind, sortSteps, type Finding } from "./words.ts";

export interface OpenBreakersInput {
  readonly activity: Activity;
  readonly baseline: Baseline;
  /** These two are absent before the explaining run. */
  readonly issueTimes?: ReadonlyMap<string, Micros> | undefined;
  readonly unsent?: readonly UnsentCall[];
}

interface Bypass {
  readonly action: Action;
  readonly open: Span;
}

/** One call past an open breaker is a warning, and more are a failure. */
export function findBypasses({ activity, baseline, issueTimes, unsent = [] }: OpenBreakersInput): Finding[] {
  const { holdings, run, declarations } = activity;
  const firstFault = findFirstFault(activity);
  const calls = activity.listActions().filter(({ call }) => call !== undefined && call.request.control === undefined);
  const bypasses = groupByKind(activity, [...calls, ...listUnsentActions(activity, unsent)]).flatMap((actions) => {
    const isAdmitted = ({ node, start }: Action): boolean =>
      holdings.listAt(node, start).some(({ type }) => type === "admitted");
    // This seed may show, before its first fault, a path that the baseline did not take.
    const isRefuted = actions.some((action) => action.start.time < firstFault && !isAdmitted(action));
    const learned = isRefuted ? [] : (findHabit(baseline, run, actions[0] as Action)?.breakers ?? []);
    return actions.flatMap((action) => {
      const isDeclared = declarations.find(action).includes("breaker");
      if (learned.length === 0 && !isDeclared) return [];
      const start = findStart(action, issueTimes);
      const isMeant = ({ name }: Span): boolean =>
        learned.length === 0 || learned.includes(nameFamily({ type: "admitted", name }));
      const open = findOpenBreaker(activity, { action, start }, isMeant);
      return open === undefined ? [] : { action, open };
    });
  });
  const byBreaker = groupBy(bypasses, ({ open }) => `${open.node} ${open.name}`);
  return [...byBreaker.values()].map((all) =>
    describeBypasses(
      activity,
      all.sort((a, b) => a.action.sent.record - b.action.sent.record),
    ),
  );
}

/** The connections that a node tried in vain to open past an open breaker, and whose call is unknown. The explaining run finds most of those calls. */
export function listUnexplainedAttempts({ activity, baseline, unsent = [] }: OpenBreakersInput): Attempt[] {
  const { attempts, declarations, run } = activity;
  const guarded = new Set(baseline.habits.flatMap(({ to, breakers }) => (breakers.length > 0 ? to : [])));
  const explained = new Set(unsent.map(nameConnection));
  const unexplained = [...attempts].flatMap(([name, attempt]) => (explained.has(name) ? [] : attempt));
  return unexplained.filter(
    (attempt) =>
      (guarded.has(findGroup(run, attempt.to)) || declarations.has("breaker")) &&
      findOpenBreaker(activity, { action: attempt, start: attempt.start }, () => true) !== undefined,
  );
}

/** A partition keeps a call off the wire, but the code has made it all the same. */
function listUnsentActions({ attempts }: Activity, unsent: readonly UnsentCall[]): Action[] {
  return unsent.flatMap((call) => {
    const attempt = attempts.get(nameConnection(call));
    if (attempt === undefined) return [];
    return { ...attempt, kind: call.kind, isWrite: false, sent: attempt.start, unsent: call };
  });
}

function findOpenBreaker(
  { holdings, announcements }: Activity,
  { action: { node, strand }, start }: { readonly action: Attempt; readonly start: Start },
  isMeant: (span: Span) => boolean,
): Span | undefined {
  const spans = holdings.listAt(node, start).filter(isMeant);
  const open = spans.filter(({ type, begin }) => type === "open" && isBefore(begin, start));
  // Work that the breaker admitted, and still waits for, may go on.
  if (open.length === 0 || spans.some(({ type }) => type === "admitted")) return undefined;
  const configs = announcements.filter((point) => point.node === node && point.name === "breaker.config");
  const names = new Set(configs.map(({ fields }) => textOf(fields["name"])));
  return open.find((span) => {
    // Where several breakers share one kind of call, such as one for each tenant, the strand must have asked this one.
    const hasRivals = [...names].some((name) => name !== span.name && isMeant({ ...span, name }));
    if (hasRivals && strand.breakers?.names.every((name) => name === span.name) !== true) return false;
    // A breaker stays open until its next call, although it would admit that call.
    const { fields = {} } = configs.findLast((point) => textOf(point.fields["name"]) === span.name) ?? {};
    const recoveryMs = intOf(fields["recoveryTimeoutMs"]);
    return recoveryMs <= 0 || start.time < span.begin.time + recoveryMs * 1_000;
  });
}

function describeBypasses({ holdings }: Activity, bypasses: readonly Bypass[]): Finding {
  const { action, open } = bypasses[0] as Bypass;
  const { node, to, sent } = action;
  const breaker = describeComponent(open);
  const verb = action.unsent === undefined ? "sent" : "tried to send";
  const tally = plural(bypasses.length, "call");
  const timedOut = holdings.spans.findLast(
    ({ node: own, type, name, end }) =>
      own === node &&
      type === "admitted" &&
      name === open.name &&
      end?.reason === "timeout" &&
      end.record < sent.record,
  );
  const givesUp = { text: `gives up a call of ${breaker} after its timeout`, label: "a call times out" };
  const decided = (bypasses[1]?.action ?? action).sent;
  const rest = bypasses.length === 1 ? "" : `: the first of ${tally} while the breaker is open`;
  const violation = {
    record: decided.record,
    time: decided.time,
    nodes: [node, to],
    headline: `${node} kept calling ${to} while ${breaker} was open`,
    message: `${node} ${verb} ${formatKind(action)} to ${to} at ${formatSeconds(sent.time)}, although ${breaker} had been open since ${formatSeconds(open.begin.time)}`,
    expected: "calls only inside breaker.call, which end when its signal aborts",
    observed: `${tally} while it was open`,
    related: [open.begin.record, sent.record],
    steps: sortSteps([
      timedOut?.end !== undefined && timedOut.end.record < open.begin.record && timedOut.end.time === open.begin.time
        ? createStep(node, timedOut.end, givesUp)
        : undefined,
      createStep(node, open.begin, {
        text: `opens ${breaker}, so no call may reach ${to}`,
        label: "opens the breaker",
      }),
      createCallStep(action, rest, { isBad: true }),
    ]),
  };
  return { violation, isCertain: bypasses.length > 1 };
}
