import { describeViolation } from "../../../trace/headline.ts";
import type { Column, Explanation } from "../../../trace/explanation.ts";
import type { Origins } from "../../../trace/origins.ts";
import type { RunResult } from "../../../trace/result.ts";
import { maskSecrets, type Disclosure } from "../../../trace/secrets/masks.ts";
import type { Request, RequestLog } from "../request-log.ts";
import { describeBody, describeCall } from "../step-text.ts";
import { chooseRequests } from "./choose-requests.ts";
import { gatherEvidence } from "./evidence.ts";
import { cutExcerpts } from "./excerpts.ts";
import { findRace, findRepetition } from "./patterns.ts";
import { LETTERS, RowList } from "./rows.ts";
import { isSameRequest, wordPlainly, wordRace, wordRepetition } from "./wording.ts";

/** Rules about time and crashes, which no pattern explains. */
const NOT_ABOUT_DATA = ["requests-end", "recovers", "no-uncaught-exception", "no-failed-exit"];

export interface ExplainedLog {
  readonly result: RunResult;
  readonly log: RequestLog;
  readonly origins: Origins;
}

/** Describes the first violation of a run in its requests and lines. @returns `undefined` if no request bears on it. */
export function explainViolation(
  { result, log, origins }: ExplainedLog,
  disclosure: Disclosure,
): Explanation | undefined {
  const evidence = gatherEvidence(result, log, origins);
  if (evidence === undefined) return undefined;
  const { verdict, violation } = evidence;
  const isAboutData = !NOT_ABOUT_DATA.includes(verdict.checker);
  const repetition = isAboutData ? findRepetition(evidence) : undefined;
  const found = isAboutData ? findRace(evidence) : undefined;
  // Beside a repetition, only a race between its own two requests counts.
  const isOwn = (request: Request | undefined): boolean =>
    [repetition?.first.request, repetition?.second.request].includes(request);
  const race =
    repetition === undefined || (isOwn(found?.write.request) && isOwn(found?.between.request)) ? found : undefined;
  const requests = chooseRequests(evidence, race, repetition);
  if (requests.length === 0) return undefined;
  const list = new RowList(requests, evidence, disclosure);
  const scene = { evidence, list, disclosure, headline: describeViolation(verdict, result, disclosure) };
  const wording = repetition
    ? wordRepetition(repetition, race, scene)
    : race
      ? wordRace(race, scene)
      : wordPlainly(scene);
  const { rows, omitted } = list.finish();
  const isInTitle = wording.pattern === undefined && violation.message.includes(wording.title.replace(/…$/, ""));
  const figures = verdict.checker.startsWith("at-most-once")
    ? `expected ${violation.expected}, observed ${violation.observed}`
    : violation.message;
  const columns = requests.map((request, i) => describeColumn(request, { i, requests, log, disclosure }));
  const { title, lede, contested } = wording;
  return {
    ...wording,
    title: shortenUuids(title),
    lede: lede.map(shortenUuids),
    ...(contested && { contested: { ...contested, of: shortenUuids(contested.of) } }),
    columns: columns.map((column) => ({ ...column, name: shortenUuids(column.name) })),
    rows: rows.map((row) => ({ ...row, text: shortenUuids(row.text) })),
    omitted,
    rule: {
      name: verdict.checker,
      message: isInTitle || disclosure.isBare ? "" : maskSecrets(figures),
      time: violation.time,
    },
    excerpts: disclosure.isBare ? [] : cutExcerpts(rows, origins.sources),
    ...(!disclosure.isBare && result.explanation?.contrast && { contrast: result.explanation.contrast }),
  };
}

/** Eight digits tell UUIDs apart. The rule's line and the list of requests have them whole. */
function shortenUuids(text: string): string {
  return text.replace(/\b([\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}\b/gi, "$1…");
}

interface ColumnContext {
  readonly i: number;
  readonly requests: readonly Request[];
  readonly log: RequestLog;
  readonly disclosure: Disclosure;
}

function describeColumn(request: Request, { i, requests, log, disclosure }: ColumnContext): Column {
  const { inbound, node, name } = request;
  const earlier = requests.slice(0, i).findLastIndex((one) => isSameRequest(one, request));
  return {
    letter: LETTERS[i] ?? "",
    name: inbound === undefined ? maskSecrets(name) : describeCall(inbound.call, disclosure),
    node,
    body: inbound === undefined ? "" : describeBody(inbound.call, disclosure),
    note: earlier < 0 ? "" : `retry of ${LETTERS[earlier] ?? ""}`,
    task: log.requests.indexOf(request),
  };
}
