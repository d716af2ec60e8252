// Explains a violation backwards: from the damage to the requests that wrote or read it, and from those to the faults.
import type { Column, Explanation } from "../trace/explanation.ts";
import type { Origins } from "../trace/origins.ts";
import type { RunResult } from "../trace/result.ts";
import { maskSecrets, type Disclosure } from "../trace/secrets/masks.ts";
import type { Violation } from "../trace/verdict.ts";
import type { Request, RequestLog } from "./request-log.ts";
import { describeBody, describeCall } from "./step-text.ts";
import { findDamage, findFirstViolated, isMember, Links, type Damage } from "./damage.ts";
import { cutExcerpts } from "./excerpts.ts";
import { isAimedAt, listHits, meets, type FaultHit } from "./faults.ts";
import { LETTERS, Narrator, shortenUuids } from "./narrator.ts";
import { tellEarlyRead } from "./patterns/early-read.ts";
import { findErrorNote, tellFailure, tellPool } from "./patterns/failure.ts";
import { tellHalfDone } from "./patterns/half-done.ts";
import { tellRace } from "./patterns/race.ts";
import { tellRepetition } from "./patterns/repetition.ts";
import { tellTrail } from "./patterns/trail.ts";
import { tellDeadlock, tellTransaction } from "./patterns/transactions.ts";
import { findBest, isRetry } from "./requests.ts";
import { RowList } from "./rows.ts";
import type { Evidence, Mark, Story } from "./story.ts";
import { createTitle, findRemedy, findRepeatedId } from "./title.ts";
import { isLasting, Touches } from "./touches.ts";

export interface ExplainedLog {
  readonly result: RunResult;
  readonly log: RequestLog;
  readonly origins: Origins;
  /** The same seed without its faults, if that passes. It shows how an interrupted request would have gone on. */
  readonly calm?: RequestLog | undefined;
}

/** Of stories with equal links to the damage, the first counts. */
const PATTERNS: readonly ((evidence: Evidence) => Story | undefined)[] = [
  tellDeadlock,
  tellTransaction,
  tellPool,
  tellEarlyRead,
  (evidence) => (evidence.damage.kind === "twice" ? tellRace(evidence) : undefined),
  tellRepetition,
  (evidence) => tellHalfDone(evidence, true),
  (evidence) => (evidence.damage.kind === "twice" ? undefined : tellRace(evidence)),
  (evidence) => tellHalfDone(evidence, false),
];
/** Faults that a story shows although they did not start at one of its requests. */
const NEAR_HITS_MAX = 2;

/** Describes the first violation of a run in its requests and lines. @returns `undefined` if no request bears on it. */
export function explainViolation(run: ExplainedLog, disclosure: Disclosure): Explanation | undefined {
  const { result, log, origins } = run;
  const verdict = findFirstViolated(result);
  const violation = verdict?.violation;
  if (verdict === undefined || violation === undefined) return undefined;
  const evidence = gatherEvidence(run, violation, findDamage(verdict, violation, run));
  const story = chooseStory(evidence);
  if (story === undefined) return undefined;
  const error = findErrorNote(evidence);
  const narrator = new Narrator(orderRequests(story, evidence.damage), log.places, disclosure);
  const hits = chooseHits(evidence, story);
  const list = new RowList(narrator, disclosure);
  const column = story.contested?.column ?? "";
  for (const mark of [...markDamage(evidence, story), ...story.marks])
    list.mark(
      mark,
      story.contested
        ? narrator.value(column === "value" ? story.contested.touch.name : column, mark.value)
        : (mark.value ?? undefined),
    );
  for (const hit of hits) list.addHit(hit);
  for (const note of [...(story.notes ?? []), ...(error && story.requests.includes(error.request) ? [error] : [])])
    list.addNote(note);

  const { rows, omitted } = list.finish();
  const title = shortenUuids(createTitle(story, { verdict, result, damage: evidence.damage, disclosure }));
  const figures =
    evidence.damage.kind === "twice"
      ? `expected ${violation.expected}, observed ${violation.observed}`
      : violation.message;
  const remedy = findRemedy(story);
  const contested = describeContested(story, narrator, disclosure.isBare ? undefined : findRepeatedId(violation));
  return {
    ...(story.pattern && { pattern: story.pattern }),
    title,
    lede: [
      ...new Set(
        story.tell(
          narrator,
          hits.slice(-3).map((hit) => narrator.describeHit(hit)),
        ),
      ),
    ].map(shortenUuids),
    ...(contested && { contested }),
    columns: narrator.requests.map((request) => describeColumn(request, narrator, { log, disclosure })),
    rows: rows.map((row) => ({ ...row, text: shortenUuids(row.text) })),
    omitted,
    rule: {
      name: verdict.checker,
      message: disclosure.isBare || violation.message.includes(title.replace(/…$/, "")) ? "" : maskSecrets(figures),
      time: violation.time,
    },
    excerpts: disclosure.isBare ? [] : cutExcerpts(rows, origins.sources),
    ...(remedy !== undefined && { remedy }),
    ...(!disclosure.isBare && result.explanation?.contrast && { contrast: result.explanation.contrast }),
  };
}

function gatherEvidence(run: ExplainedLog, violation: Pick<Violation, "time">, given: Damage): Evidence {
  const { result, log, origins } = run;
  const members = new Set(result.nodes.flatMap(({ id }) => (isMember(result, id) ? id : [])));
  const requests = log.requests.filter(({ node, time }) => members.has(node) && time <= violation.time);
  const error = findErrorNote({ damage: given, origins, log, requests });
  const damage = error === undefined ? given : { ...given, requests: [error.request] };
  const touches = new Touches(requests);
  return {
    violation,
    log,
    origins,
    requests,
    touches,
    damage,
    links: new Links(damage, touches),
    hits: listHits(run, violation.time),
    calmRequests: run.calm?.requests ?? [],
  };
}

function chooseStory(evidence: Evidence): Story | undefined {
  const { kind } = evidence.damage;
  const stories = PATTERNS.flatMap((tell) => tell(evidence) ?? []);
  // A failure and a repetition have their own requests. Wrong data is as much that of its row as that of the request that read it.
  const rate = ({ link, pattern }: Story): number =>
    kind !== "data"
      ? Number(link === 3) * (pattern === undefined ? 1 : 2)
      : 2 * Math.min(2, link) - Number(pattern === undefined);
  return findBest(stories, rate) ?? (kind === "failure" ? tellFailure(evidence) : undefined) ?? tellTrail(evidence);
}

/** In the order of their beginnings; a pair has the letters of its comparison. */
function orderRequests({ requests }: Story, damage: Damage): Request[] {
  const sorted = requests.toSorted((a, b) => a.time - b.time || a.record - b.record);
  return damage.kind === "pair" ? [...new Set([...damage.requests, ...sorted])].slice(0, LETTERS.length) : sorted;
}

/** The steps by which the story's requests did the damage, or saw it. */
function markDamage({ damage, touches, links }: Evidence, { requests, pattern }: Story): Mark[] {
  const named = damage.steps.filter(({ request }) => requests.includes(request as Request));
  if (pattern === undefined || damage.kind === "failure" || damage.kind === "twice")
    return named.map((step) => ({ step }));
  const writes = requests.flatMap(
    (request) => findBest(touches.of(request).filter(isLasting), (one) => links.ofTouch(one))?.step ?? [],
  );
  const withId = requests.flatMap(({ steps }) => steps.filter((step) => links.hasId(step)).slice(0, 2));
  return [...named, ...writes, ...withId].map((step) => ({ step }));
}

function chooseHits({ hits, violation }: Evidence, { requests }: Story): FaultHit[] {
  const aimed = hits.filter((hit) => requests.some((request) => isAimedAt(hit, request)));
  const near = hits.filter(
    (hit) =>
      !aimed.includes(hit) &&
      requests.some((request) => meets(hit, request) || isInForce(hit, request, violation.time)),
  );
  return [...aimed, ...near.slice(-NEAR_HITS_MAX)].sort((a, b) => a.record - b.record);
}

/** True if the fault still acted on the request's node at the violation. A request that could not connect shows no server, so any node counts. */
function isInForce({ fault: { stoppedAt, groups } }: FaultHit, { node, steps }: Request, time: number): boolean {
  return (stoppedAt < 0 || stoppedAt >= time) && (steps.length === 0 || groups.flat().includes(node));
}

function describeContested({ contested, pattern }: Story, narrator: Narrator, id = ""): Explanation["contested"] {
  if (pattern === "effect-twice") return { name: "effects", of: shortenUuids(id) };
  if (contested?.column === undefined) return undefined;
  return { name: contested.column === "body" ? "value" : contested.column, of: narrator.data(contested.touch) };
}

function describeColumn(
  request: Request,
  narrator: Narrator,
  { log, disclosure }: { log: RequestLog; disclosure: Disclosure },
): Column {
  const { inbound, node, name } = request;
  const earlier = narrator.requests.findLastIndex((one) => isRetry(one, request));
  return {
    letter: narrator.letterOf(request),
    name: shortenUuids(inbound === undefined ? maskSecrets(name) : describeCall(inbound.call, disclosure)),
    node,
    body: inbound === undefined ? "" : describeBody(inbound.call, disclosure),
    note: earlier < 0 ? "" : `retry of ${LETTERS[earlier] ?? ""}`,
    task: log.requests.indexOf(request),
  };
}
