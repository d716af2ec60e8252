// Finds calls that reach a dependency although its breaker is open: from a fallback, or from work that the breaker has given up.
import { findGroup } from "../../../lab/checkers/views/calls-view.ts";
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import { SiteIndex } from "../../../service/sites.ts";
import { nameConnection } from "../../../trace/calls/call.ts";
import type { TaskStep } from "../../../trace/tasks/steps.ts";
import { formatSeconds } from "../../../text/units.ts";
import { plural } from "../../../text/words.ts";
import type { Action, Activity, Attempt } from "./activity.ts";
import type { Baseline } from "./baseline.ts";
import { nameBreakerFamily, type BreakerSpan } from "./breaker-log.ts";
import type { Service } from "./service.ts";
import { createCallStep, createStep, describeComponent, formatKind, sortSteps, type Finding } from "./words.ts";
import { suggestExemption } from "../../../lab/checkers/views/calls-view.ts";

interface Bypass {
  readonly action: Action;
  readonly open: BreakerSpan;
}

/** True if a call or a connection began past an open breaker, to a server that some breaker protects. */
export function mayBypass(service: Service, baseline: Baseline): boolean {
  return listPastBreaker(service, baseline, [...service.actions, ...service.activity.attempts.values()]).length > 0;
}

/** One call past an open breaker is a warning, and more are a failure. */
export function findBypasses(service: Service, baseline: Baseline): Finding[] {
  const { activity, admissions, firstFault } = service;
  const { run, declarations, breakers } = activity;
  if (breakers.openings.length === 0) return [];
  const index = new SiteIndex(baseline.calls, run);
  const calls = service.actions
    .filter(({ call }) => call !== undefined && call.request.control === undefined)
    .map((action) => ({ action, step: service.stepOf(action) }));
  const bySites = Map.groupBy([...calls, ...listUnsent(service)], ({ action, step }) => index.find(action, step.stack));
  const bypasses = [...bySites].flatMap(([sites, own]) => {
    // This seed may show, before its first fault, a path that the baseline did not take.
    const isRefuted = own.some(
      ({ action, step }) =>
        step.time < firstFault && admissions.findAt(step.record, ({ node }) => node === action.node) === undefined,
    );
    const isProtected = !isRefuted && sites.every((site) => site.breakers.length > 0);
    const learned = isProtected ? sites.flatMap((site) => site.breakers) : [];
    const isMeant = (name: string): boolean => learned.length === 0 || learned.includes(nameBreakerFamily(name));
    return own.flatMap(({ action, step }) => {
      if (learned.length === 0 && !declarations.find(action).includes("breaker")) return [];
      const open = findOpenBreaker(service, { node: action.node, step }, isMeant);
      return open === undefined ? [] : { action, open };
    });
  });
  const byBreaker = Map.groupBy(bypasses, ({ open }) => `${open.node} ${open.name}`);
  return [...byBreaker.values()].map((all) =>
    describeBypasses(
      activity,
      all.sort((a, b) => a.action.sent.record - b.action.sent.record),
    ),
  );
}

/** The connections that a node tried in vain to open past an open breaker, and whose call is unknown. */
export function listUnexplainedAttempts(service: Service, baseline: Baseline): Attempt[] {
  const explained = new Set(service.work.followed?.unsent.map(nameConnection));
  const unexplained = [...service.activity.attempts].flatMap(([name, attempt]) => (explained.has(name) ? [] : attempt));
  return listPastBreaker(service, baseline, unexplained);
}

function listPastBreaker(service: Service, { calls }: Baseline, attempts: readonly Attempt[]): Attempt[] {
  const { declarations, run, breakers } = service.activity;
  if (breakers.openings.length === 0) return [];
  const byServer = Map.groupBy(calls, ({ to }) => to);
  const guards = new Map([...byServer].map(([to, sites]) => [to, new Set(sites.flatMap((site) => site.breakers))]));
  return attempts.filter((attempt) => {
    const { node, to } = attempt;
    const isMeant = (name: string): boolean =>
      declarations.has("breaker") || guards.get(findGroup(run, to))?.has(nameBreakerFamily(name)) === true;
    return findOpenBreaker(service, { node, step: service.work.ownerOf(attempt).step }, isMeant) !== undefined;
  });
}

/** A partition keeps a call off the wire, but the code has made it all the same. */
function listUnsent({ activity, work }: Service): { readonly action: Action; readonly step: TaskStep }[] {
  return (work.followed?.unsent ?? []).flatMap(({ step, kind, ...unsent }) => {
    const attempt = activity.attempts.get(nameConnection(unsent));
    return attempt === undefined ? [] : { action: { ...attempt, kind, isWrite: false, unsent }, step };
  });
}

function findOpenBreaker(
  { activity: { announcements }, openings, admissions, findAsked }: Service,
  { node, step }: { readonly node: string; readonly step: TaskStep },
  isMeant: (name: string) => boolean,
): BreakerSpan | undefined {
  const isOwn = (span: BreakerSpan): boolean => span.node === node && isMeant(span.name);
  const open = [...openings.listAt(step.record)].filter(isOwn);
  // Work that the breaker admitted, and still waits for, may go on.
  if (open.length === 0 || admissions.findAt(step.record, isOwn) !== undefined) return undefined;
  const configs = announcements.filter((point) => point.node === node && point.name === "breaker.config");
  const names = new Set(configs.map(({ fields }) => textOf(fields["name"])));
  return open.find((span) => {
    // Where several breakers share one kind of call, such as one for each tenant, the task must have asked this one.
    const hasRivals = [...names].some((name) => name !== span.name && isMeant(name));
    if (hasRivals && findAsked(step)?.every((name) => name === span.name) !== true) return false;
    // A breaker stays open until its next call, although it would admit that call.
    const { fields = {} } = configs.findLast((point) => textOf(point.fields["name"]) === span.name) ?? {};
    const recoveryMs = intOf(fields["recoveryTimeoutMs"]);
    return recoveryMs <= 0 || step.time < span.begin.time + recoveryMs * 1_000;
  });
}

function describeBypasses({ breakers, declarations, run }: Activity, bypasses: readonly Bypass[]): Finding {
  const { action, open } = bypasses[0] as Bypass;
  const { node, to, sent } = action;
  const breaker = describeComponent({ kind: "breaker", key: open.name });
  const verb = action.unsent === undefined ? "sent" : "tried to send";
  const tally = plural(bypasses.length, "call");
  const timedOut = breakers.admissions.findLast(
    ({ node: own, name, end }) =>
      own === node && name === open.name && end?.result === "timeout" && end.record < sent.record,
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
    ...(!declarations.has("breaker") && {
      hint: `The protection was learned: without faults, this call was always inside the breaker. ${suggestExemption(run, to, action.kind)}.`,
    }),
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
