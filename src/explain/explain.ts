/**
 * Why did a run fail? This folder explains a violation backwards: from the damage to the requests that wrote or read it, and
 * from those to the faults.
 *
 * Suppose that a final check finds a balance of 70 where it expects 40. Two withdrawals of 30 each read 100, and each wrote 70.
 *
 * 1. `origins` follows a second run with the same digest, and notes the request and the line of code behind each call.
 * 2. `request-log.ts` joins those notes with the records: each **request** of a node gets its **steps**, such as its queries.
 * 3. `damage.ts` finds the **damage** that the violation is about. Here that is the row which the final check read.
 * 4. `accesses.ts` lists each **access** to a table or key, and `relevance.ts` rates how close it is to the damage. Both updates
 *    are on the damaged row.
 * 5. Each file in `patterns` may propose a **diagnosis**, and the most relevant one wins. Here `race.ts` sees that one read missed
 *    the other request's update, and that its own update then replaced it: a lost update.
 * 6. This file words the diagnosis as an `Explanation`, which the console and the page both show.
 *
 * The failure of a cluster has another explanation, in nodes and operations: see `cluster/explain-cluster.ts`.
 *
 * A diagnosis claims only what the records prove. If none fits, the explanation shows the relevant steps and names no cause.
 */
import { findMainVerdict, isMember } from "../results/account/main-failure.ts";
import type { Column, Explanation } from "../results/explanation.ts";
import type { Origins } from "../trace/origins.ts";
import type { ErrorOutcome, RunResult } from "../results/result.ts";
import { maskSecrets, type Disclosure } from "../text/secrets/masks.ts";
import { AUDITOR, listNeededFaults } from "../results/findings.ts";
import type { Verdict, Violation } from "../results/verdict.ts";
import { CONTEXT_HEADING, shortenUuids } from "../text/words.ts";
import type { LoggedRequest, RequestLog } from "./request-log.ts";
import { describeBody, describeCall } from "./step-text.ts";
import { findDamage, type ObservedDamage } from "./damage.ts";
import { RelevanceRatings, lowerOf, RELEVANCE } from "./relevance.ts";
import { cutExcerpts, noteMissingMap } from "./excerpts.ts";
import { addInterruption, describeStart, listHits, type FaultHit } from "./faults.ts";
import { LETTERS, ExplanationWording } from "./wording.ts";
import { diagnoseEarlyRead } from "./patterns/early-read.ts";
import { findErrorNote, diagnoseFailure, diagnosePool } from "./patterns/failure.ts";
import { diagnoseHalfDone } from "./patterns/half-done.ts";
import { diagnoseRace } from "./patterns/race.ts";
import { diagnoseRepetition } from "./patterns/repetition.ts";
import { diagnoseStaleSnapshot } from "./patterns/stale-snapshot.ts";
import { diagnoseNamedSteps, diagnoseTrail } from "./patterns/trail.ts";
import { diagnoseDeadlock, diagnoseTransaction } from "./patterns/transactions.ts";
import { findBest, isRetry } from "./requests.ts";
import { ExplanationRows } from "./rows.ts";
import type { RunEvidence, MarkedStep, Diagnosis } from "./diagnosis.ts";
import { findRemedy, TWO_LEADERS_REMEDY } from "./remedies.ts";
import { createTitle, findRepeatedId } from "./title.ts";
import { tookEffect, AccessIndex } from "./accesses.ts";
import { findOverlap, formatMeasurement } from "../results/metrics.ts";

export interface ExplainedLog {
  readonly result: RunResult;
  readonly log: RequestLog;
  readonly origins: Origins;
  /** The same seed without its faults, if that passes. It shows how an interrupted request would have gone on. */
  readonly calm?: RequestLog | undefined;
}

/** Of equally relevant diagnoses, the first counts. */
const PATTERNS: readonly ((evidence: RunEvidence) => Diagnosis | undefined)[] = [
  diagnoseDeadlock,
  diagnoseTransaction,
  diagnosePool,
  diagnoseEarlyRead,
  diagnoseStaleSnapshot,
  (evidence) => (evidence.damage.kind === "twice" ? diagnoseRaceOfRivals(evidence) : undefined),
  diagnoseRepetition,
  (evidence) => diagnoseHalfDone(evidence, { isByFault: true }),
  (evidence) => (evidence.damage.kind === "twice" ? undefined : diagnoseRace(evidence)),
  (evidence) => diagnoseHalfDone(evidence, { isByFault: false }),
];
/** Faults that an explanation lists as context. */
const CONTEXT_HITS_MAX = 2;
const FAULT_SENTENCES_MAX = 3;

/** A retry that overtakes its own first attempt races with it too, but would repeat the effect without that race. */
function diagnoseRaceOfRivals(evidence: RunEvidence): Diagnosis | undefined {
  const race = diagnoseRace(evidence);
  const requests = race?.requests ?? [];
  return requests.some((earlier) => requests.some((later) => isRetry(earlier, later))) ? undefined : race;
}

/** Describes the first violation of a run in its requests and lines. @returns `undefined` if no request bears on it. */
export function explainViolation(run: ExplainedLog, disclosure: Disclosure): Explanation | undefined {
  const { result, log, origins } = run;
  const diagnosed = diagnose(run);
  if (diagnosed === undefined) return undefined;
  const { verdict, violation, evidence, diagnosis, causes: hits, context } = diagnosed;
  const wording = new ExplanationWording(orderRequests(diagnosis, evidence.damage), log.places, disclosure);
  const { rows, omitted } = listRows(diagnosis, { evidence, wording, hits, disclosure });
  const title = shortenUuids(createTitle(diagnosis, { verdict, result, damage: evidence.damage, disclosure }));
  const figures =
    evidence.damage.kind === "twice"
      ? `expected ${violation.expected}, observed ${violation.observed}`
      : violation.message;
  const faultSentences = hits.slice(-FAULT_SENTENCES_MAX).map((hit) => wording.describeHit(hit));
  const others = [...new Set(context.map(({ sentence }) => `${sentence}.`))].slice(-CONTEXT_HITS_MAX);
  const aside = others.length === 0 ? [] : [`${CONTEXT_HEADING}: ${others.join(" ")}`];
  const sentences = [...new Set(diagnosis.describe(wording, faultSentences))];
  const { error } = evidence.damage;
  const isOfTwoNodes = new Set(diagnosis.requests.map(({ node }) => node)).size > 1;
  const overlap = diagnosis.pattern === "effect-twice" && isOfTwoNodes ? findOverlap(result.metrics) : undefined;
  const lede = [
    ...(overlap === undefined ? [] : [`**Two replicas led at once** for ${formatMeasurement(overlap)}.`]),
    // The headline of a crash names no request.
    ...(error === undefined ? sentences : [...wording.introduce(sentences), ...sentences, ...namePackage(error)]),
    ...aside,
    ...describeUnneeded(run, violation),
    ...noteMissingMap(rows, origins.sources),
  ].map(shortenUuids);
  const remedy = overlap === undefined ? findRemedy(diagnosis) : TWO_LEADERS_REMEDY;
  const contested = describeContested(diagnosis, wording, disclosure.isBare ? undefined : findRepeatedId(violation));
  return {
    ...(diagnosis.pattern && { pattern: diagnosis.pattern }),
    title,
    lede,
    ...(contested && { contested }),
    columns: wording.requests.map((request) => describeColumn(request, wording, { log, disclosure })),
    rows: rows.map((row) => ({ ...row, text: shortenUuids(row.text) })),
    omitted,
    rule: {
      name: verdict.checker,
      message: disclosure.isBare || violation.message.includes(title.replace(/…$/, "")) ? "" : maskSecrets(figures),
      time: violation.time,
    },
    excerpts: disclosure.isBare ? [] : cutExcerpts(rows, origins.sources),
    ...(remedy !== undefined && { remedy }),
  };
}

function describeUnneeded(run: ExplainedLog, { time }: Violation): string[] {
  const faults = run.result.faults.filter(
    ({ isNeeded, touched, startedAt }) => isNeeded === false && touched > 0 && startedAt <= time,
  );
  if (faults.length > CONTEXT_HITS_MAX) return [`The failure also happens without ${faults.length} of the faults.`];
  const sentences = [...new Set(faults.map((fault) => `${describeStart(fault, run)}.`))];
  return faults.length === 0 ? [] : [`Not needed for the failure: ${sentences.join(" ")}`];
}

/** A sentence, if the innermost frame of an error lies in a package. */
function namePackage({ place = "" }: ErrorOutcome): string[] {
  const [, name, file] = /.*node_modules\/((?:@[^/]+\/)?[^/]+)\/(.*):\d+$/.exec(place) ?? [];
  return name === undefined ? [] : [`The error comes from the package \`${name}\`, at \`${file}\`.`];
}

interface Diagnosed {
  readonly verdict: Verdict;
  readonly violation: Violation;
  readonly evidence: RunEvidence;
  readonly diagnosis: Diagnosis;
  /** The faults that the failure needs. */
  readonly causes: readonly FaultHit[];
  /** The faults of which no further run has shown whether it needs them. */
  readonly context: readonly FaultHit[];
}

function diagnose(run: ExplainedLog): Diagnosed | undefined {
  const verdict = findMainVerdict(run.result);
  const violation = verdict?.violation;
  if (verdict === undefined || violation === undefined) return undefined;
  const evidence = gatherEvidence(run, violation, findDamage(verdict, violation, run));
  const diagnosis = verdict.isAboutComponents === true ? diagnoseNamedSteps(evidence) : chooseDiagnosis(evidence);
  if (diagnosis === undefined) return undefined;
  const { requests } = diagnosis;
  const needed = run.result.account?.neededFaults ?? listNeededFaults(run.result);
  const hits = evidence.hits.map((hit) => addInterruption(hit, requests, run));
  const causes = hits.filter(({ fault }) => needed.includes(fault.id)).sort((a, b) => a.record - b.record);
  const context = hits.filter((hit) => !causes.includes(hit));
  return { verdict, violation, evidence, diagnosis, causes, context };
}

interface RowSources {
  readonly evidence: RunEvidence;
  readonly wording: ExplanationWording;
  readonly hits: readonly FaultHit[];
  readonly disclosure: Disclosure;
}

/** The steps of the requests in one order, with the faults and the marks of the diagnosis. */
function listRows(
  diagnosis: Diagnosis,
  { evidence, wording, hits, disclosure }: RowSources,
): ReturnType<ExplanationRows["finish"]> {
  const { contested, marks, notes = [], requests } = diagnosis;
  const formatValue = (value: MarkedStep["value"]): string | undefined => {
    if (contested === undefined) return value ?? undefined;
    const { column = "", access } = contested;
    return wording.value(column === "value" ? access.name : column, value);
  };
  const list = new ExplanationRows(wording, disclosure, evidence.log);
  for (const mark of [...markDamage(evidence, diagnosis), ...marks]) list.mark(mark, formatValue(mark.value));
  for (const hit of hits) list.addHit(hit);
  for (const note of notes) list.addNote(note);
  const error = findErrorNote(evidence);
  if (error !== undefined && requests.includes(error.request)) list.addNote(error);
  return list.finish();
}

function gatherEvidence(run: ExplainedLog, violation: Pick<Violation, "time">, given: ObservedDamage): RunEvidence {
  const { result, log, origins } = run;
  const members = new Set(result.nodes.flatMap(({ id }) => (isMember(result, id) ? id : [])));
  const requests = log.requests.filter(
    (request) =>
      members.has(request.node) &&
      request.time <= violation.time &&
      (request.inbound?.call.from !== AUDITOR || members.has(AUDITOR) || given.requests.includes(request)),
  );
  const error = findErrorNote({ damage: given, origins, log, requests });
  const damage = error === undefined ? given : { ...given, requests: [error.request] };
  const accesses = new AccessIndex(requests);
  return {
    violation,
    log,
    origins,
    requests,
    accesses,
    damage,
    ratings: new RelevanceRatings(damage, accesses),
    hits: listHits(run, violation.time),
    calmRequests: run.calm?.requests ?? [],
  };
}

function chooseDiagnosis(evidence: RunEvidence): Diagnosis | undefined {
  const { kind } = evidence.damage;
  const diagnoses = PATTERNS.flatMap((describe) => describe(evidence) ?? []);
  // A failure and a repetition have their own requests. Wrong data is as much that of its row as that of the request that read it.
  const rate = ({ relevance, pattern }: Diagnosis): number => {
    const namesCause = pattern !== undefined;
    if (kind === "data") return 2 * lowerOf(relevance, RELEVANCE.sameRow) - (namesCause ? 0 : 1);
    if (relevance !== RELEVANCE.named) return 0;
    return namesCause ? 2 : 1;
  };
  return (
    findBest(diagnoses, rate) ?? (kind === "failure" ? diagnoseFailure(evidence) : undefined) ?? diagnoseTrail(evidence)
  );
}

/** In the order of their beginnings; a pair has the letters of its comparison. */
function orderRequests({ requests }: Diagnosis, damage: ObservedDamage): LoggedRequest[] {
  const sorted = requests.toSorted((a, b) => a.time - b.time || a.record - b.record);
  return damage.kind === "pair" ? [...new Set([...damage.requests, ...sorted])].slice(0, LETTERS.length) : sorted;
}

/** The steps by which the diagnosed requests did the damage, or saw it. */
function markDamage({ damage, accesses, ratings }: RunEvidence, { requests, pattern }: Diagnosis): MarkedStep[] {
  const named = damage.steps.filter(({ request }) => requests.includes(request as LoggedRequest));
  if (pattern === undefined || damage.kind === "failure" || damage.kind === "twice")
    return named.map((step) => ({ step }));
  const writes = requests.flatMap(
    (request) => findBest(accesses.of(request).filter(tookEffect), (one) => ratings.ofAccess(one))?.step ?? [],
  );
  const withId = requests.flatMap(({ steps }) => steps.filter((step) => ratings.hasId(step)).slice(0, 2));
  return [...named, ...writes, ...withId].map((step) => ({ step }));
}

function describeContested(
  { contested, pattern }: Diagnosis,
  wording: ExplanationWording,
  id = "",
): Explanation["contested"] {
  if (pattern === "effect-twice") return { name: "effects", of: shortenUuids(id) };
  if (contested?.column === undefined) return undefined;
  return { name: contested.column === "body" ? "value" : contested.column, of: wording.data(contested.access) };
}

function describeColumn(
  request: LoggedRequest,
  wording: ExplanationWording,
  { log, disclosure }: { log: RequestLog; disclosure: Disclosure },
): Column {
  const { inbound, node, name } = request;
  const earlier = wording.requests.findLastIndex((one) => isRetry(one, request));
  return {
    letter: wording.letterOf(request),
    name: shortenUuids(inbound === undefined ? maskSecrets(name) : describeCall(inbound.call, disclosure)),
    node,
    body: inbound === undefined ? "" : describeBody(inbound.call, disclosure),
    note: earlier < 0 ? "" : `retry of ${LETTERS[earlier] ?? ""}`,
    task: log.requests.indexOf(request),
  };
}
