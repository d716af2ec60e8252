// Everything that the page of a run shows. All of it has passed the masks here, so the renderers need none.
import { readAccount, type ReadAccount } from "../../results/account.ts";
import { completeResult } from "../../explain/complete-result.ts";
import type { LaneFigure, RunAccount } from "../../results/run-account.ts";
import { listTwoLeaders } from "../../explain/cluster/two-leaders.ts";
import { readActivity } from "../../explain/service/activity.ts";
import type { Anomaly } from "../../history/anomaly.ts";
import { Topology } from "../../topology/topology.ts";
import type { Explanation } from "../../results/explanation.ts";
import type { GroupStatus } from "../../results/node-status.ts";
import { describeShrinking } from "../../results/shrinking.ts";
import type { RunResult } from "../../results/result.ts";
import type { Origins, SourceLine } from "../../trace/origins.ts";
import type { Trace } from "../../trace/trace.ts";
import { explainViolation } from "../../explain/explain.ts";
import { foldRequests, type FoldedRequests } from "../requests/fold-requests.ts";
import { maskSource, type Disclosure } from "../../text/secrets/masks.ts";
import { buildRequestLog, type RequestLog } from "../../explain/request-log.ts";
import { findSecrets, maskRecords } from "../../catalog/find-secrets.ts";
import { findRunCatalog } from "../../catalog/catalog.ts";
import { maskOrigins } from "../../lab/secrets/mask-records.ts";
import { maskTexts, type Secrets } from "../../text/secrets/secrets.ts";
import { buildSpans } from "../requests/spans.ts";
import { stripModel } from "./bare-model.ts";
import { buildModel } from "./build-model.ts";
import { describeCited } from "./cited-records.ts";
import type { EventDetails } from "./event-details.ts";
import { foldDetails } from "./fold-details.ts";
import { findLull, foldLatency, type Latency } from "./fold-latency.ts";
import type { ReportModel } from "./model.ts";
import type { CitedRecord } from "./told-model.ts";
import { foldVariables, listCodeSentences } from "./fold-variables.ts";
import { addServiceLanes } from "./service-lanes.ts";
import type { OutcomeComparison } from "../../results/comparison.ts";
import { foldGlance, type Glance } from "./glance.ts";
import { showRegression, type ShownRegression } from "./shown-regression.ts";

export interface ClusterContent extends Pick<ReadAccount, "stack" | "printed"> {
  readonly lanes: LaneFigure;
  readonly anomaly: Anomaly | undefined;
}

export interface PageContent {
  readonly model: ReportModel;
  /** Absent if no rule failed, and on a bare page. */
  readonly account?: RunAccount | undefined;
  /** Name of the rule of the main failure. */
  readonly failedRule?: string | undefined;
  /** A sentence, if this is the shrunk form of a run. */
  readonly shrinking?: string | undefined;
  readonly regression?: ShownRegression | undefined;
  /** The summary chart; absent without a fault. */
  readonly glance?: Glance | undefined;
  /** Bodies, timers and source lines; a bare page has none. */
  readonly details?: EventDetails | undefined;
  readonly explanation?: Explanation | undefined;
  /** In place of `explanation`, for the failure of a cluster; a bare page has none. */
  readonly cluster?: ClusterContent | undefined;
  /** The output of the `status` commands; a bare page has none. */
  readonly status?: readonly GroupStatus[] | undefined;
  /** The stack of a process that failed, unless `cluster` has it; a bare page has none. */
  readonly stack?: readonly string[] | undefined;
  /** True if members of one cluster exchange messages. */
  readonly hasCluster?: boolean;
  /** Of a finding of `serializable` or `atomic`; a bare page has none. */
  readonly comparison?: OutcomeComparison | undefined;
  /** Absent if the run has neither requests nor printed lines. */
  readonly requests?: FoldedRequests | undefined;
  /** Absent if no client made a request. */
  readonly latency?: Latency | undefined;
}

/** Time that the first window shows before and after the damage, at least, µs. */
const DAMAGE_MARGIN = 40_000;
/** The same for damage without a length, such as the start of a second leader. */
const MOMENT_MARGIN = 1_000_000;

export function buildPageContent(given: RunResult, trace: Trace, disclosure: Disclosure): PageContent {
  const result = completeResult(given, trace);
  const log = buildRequestLog({ result, trace });
  const secrets = findSecrets({ result, trace });
  const masked = maskRecords({ result, trace });
  const activity = readActivity({ result, trace });
  const recorded = buildModel(result, trace, { masked });
  const whole = activity === undefined ? recorded : addServiceLanes(recorded, activity, disclosure);
  const account = readAccount(result);
  const { anomaly, comparison: compared, crash } = account?.main.violation ?? {};
  const { lanes, requests: ofService, stack = [], printed = [] } = account ?? {};
  const ofCluster = disclosure.isBare ? undefined : lanes;
  const service = ofService && (disclosure.isBare ? explainBarely(result, trace, log) : ofService);
  const comparison = disclosure.isBare ? undefined : compared;
  const roots = buildSpans(result, log, disclosure);
  const requests = foldRequests({ ...disclosure, log, roots, secrets, faults: whole.faults, figure: service });
  const lull = whole.writers === undefined && log.cutAt === undefined ? findLull(roots, whole) : undefined;
  const shown = { ...(disclosure.isBare ? stripModel(whole, result) : whole), ...(lull && { lull }) };
  const latency = foldLatency(roots, requests.table, shown);
  // Requests replace the counts of writes, unless programs record who may write.
  const counted = latency === undefined || shown.writers !== undefined ? shown : withoutWrites(shown);
  const focused =
    account && ofCluster ? focusOnDamage(account, counted) : service ? focusOn(service, log, counted) : counted;
  const linked = [...whole.cited, ...(ofCluster?.steps ?? service?.rows ?? [])].map(({ record }) => record);
  const origins = trace.origins && maskOrigins(trace.origins, secrets);
  const model = disclosure.isBare
    ? focused
    : addAccount({ ...focused, cited: describeCited(masked, linked, findRunCatalog(result).decoders) }, account);
  const recordedVariables = disclosure.isBare ? undefined : origins?.variables;
  const variables = recordedVariables && foldVariables(recordedVariables, result);
  const { outage } = trace.annotations;
  const twoLeaders = listTwoLeaders(result, trace.annotations);
  const glance = foldGlance({ ...disclosure, result, model, activity, outage, twoLeaders, stalled: ofCluster?.chart });
  const regression = showRegression(result, trace, disclosure);
  const verdict =
    regression &&
    ({ status: "failed", ...(model.status !== "failed" && { headline: regression.headline, lede: "" }) } as const);
  return {
    account: disclosure.isBare
      ? undefined
      : maskTexts(account && addSourceText(linkDeadline(account, trace), origins), secrets.mask),
    failedRule: account?.checker,
    shrinking: account?.shrinking && describeShrinking(account.shrinking),
    regression: regression && maskTexts(regression, secrets.maskValues),
    glance: glance && maskTexts(glance, secrets.mask),
    model: { ...maskTexts({ ...model, ...verdict }, secrets.mask), ...(variables && { variables }) },
    details: disclosure.isBare
      ? undefined
      : foldDetails(masked, model, { mask: secrets.mask, origins, log, steps: account?.steps }),
    cluster: ofCluster && maskTexts({ lanes: ofCluster, stack, printed, anomaly }, secrets.mask),
    status: disclosure.isBare ? undefined : maskTexts(result.status, secrets.mask),
    stack: disclosure.isBare || ofCluster ? undefined : maskTexts(crash?.stack, secrets.mask),
    hasCluster: hasCluster(result, whole),
    explanation: service && maskExplanation(service, secrets),
    comparison: comparison && maskTexts(comparison, secrets.mask),
    requests: roots.length + requests.table.lines.time.length > 0 ? requests : undefined,
    latency,
  };
}

/** What the account knows better than the records: the steps of the code, what a client's notes mean, and what led to the main failure. */
function addAccount(model: ReportModel, account: RunAccount | undefined): ReportModel {
  if (account === undefined) return model;
  const clients = new Set(model.clients.map(({ id }) => id));
  const retell = (told: CitedRecord): CitedRecord => {
    const step = clients.has(told.node) ? account.steps.find(({ record }) => record === told.record) : undefined;
    return step === undefined ? told : { ...told, text: step.text };
  };
  // The steps of the summary are its only chain of causes.
  const findings = model.findings.map(({ why, ...finding }, i) =>
    why === undefined || (i === model.failure?.finding && account.figure !== "none") ? finding : { ...finding, why },
  );
  return { ...model, findings, cited: model.cited.map(retell), sentences: listCodeSentences(account) };
}

/** The source of a program on ports is read after its account was written. */
function addSourceText(account: RunAccount, { sources = {} }: Partial<Origins> = {}): RunAccount {
  const read = ({ file, line }: SourceLine): string =>
    Object.hasOwn(sources, file) ? (sources[file]?.split("\n")[line - 1]?.trim() ?? "") : "";
  return { ...account, code: account.code.map((line) => ({ ...line, code: line.code || read(line) })) };
}

/** A rule that fails at a deadline has no record of that moment, and its step has only the last one before it. The step gets the rule's record, if there is one. */
function linkDeadline(
  { main, others: _, lanes: _lanes, requests: _requests, ...account }: ReadAccount,
  trace: Trace,
): RunAccount {
  const steps = account.steps.map((step) => {
    const isDeadline =
      step.isBad === true && step.record >= 0 && step.record < trace.count && trace.time(step.record) < step.time;
    return isDeadline ? { ...step, record: main.violation.record } : step;
  });
  return { ...account, steps };
}

function explainBarely(result: RunResult, { origins }: Trace, log: RequestLog): Explanation | undefined {
  return origins && explainViolation({ result, log, origins }, { isBare: true });
}

function maskExplanation(explanation: Explanation, secrets: Secrets): Explanation {
  const excerpts = maskTexts(explanation.excerpts, (line) => maskSource(secrets.maskValues(line)));
  return { ...maskTexts(explanation, secrets.mask), excerpts };
}

function withoutWrites(model: ReportModel): ReportModel {
  return { ...model, acknowledged: [], acknowledgedPerSecond: { ...model.acknowledgedPerSecond, counts: [] } };
}

function hasCluster({ nodes }: RunResult, { names, messages }: ReportModel): boolean {
  const topology = new Topology(nodes);
  for (let row = 0; row < messages.from.length && !topology.hasPeers; row++)
    topology.addMessage({
      from: names[messages.from[row] as number] as string,
      to: names[messages.to[row] as number] as string,
    });
  return topology.hasPeers;
}

/** The timeline opens where the damage was done, and the messages of the contested write are dark. */
function focusOnDamage({ headline, damage, steps, lanes }: ReadAccount, model: ReportModel): ReportModel {
  // A stall is no moment.
  const { from = damage.from, to = damage.to } =
    lanes?.chart === undefined ? damage : { from: steps[0], to: steps.at(-1) };
  const length = to.time - from.time;
  const margin = length === 0 ? MOMENT_MARGIN : Math.max(DAMAGE_MARGIN, Math.round(length / 4_000) * 1_000);
  const window = { from: Math.max(0, from.time - margin), to: Math.min(Math.max(1, model.endTime), to.time + margin) };
  const records = new Set(
    steps.flatMap(({ marks }) => marks.flatMap((mark) => (mark.type === "message" ? mark.from.record : []))),
  );
  const flags = Uint8Array.from(
    model.messages.record,
    (id, row) => (model.messages.flags[row] as number) | Number(records.has(id)),
  );
  return { ...model, headline, window, cursor: to.time, messages: { ...model.messages, flags } };
}

/** The timeline starts with the steps of the first screen, and the messages of its requests are dark. */
function focusOn({ rows, columns }: Explanation, log: RequestLog, model: ReportModel): ReportModel {
  const numbered = rows.filter(({ number }) => number !== undefined);
  const times = (numbered.length > 1 ? numbered : rows).map(({ time }) => time);
  if (times.length === 0) return model;
  const first = Math.min(...times);
  const last = Math.max(...times);
  const margin = Math.max(5_000, Math.round((last - first) / 8));
  const window = { from: Math.max(0, first - margin), to: Math.min(Math.max(1, model.endTime), last + margin) };
  const requests = columns.flatMap(({ task }) => log.requests[task] ?? []);
  const calls = requests.flatMap(({ inbound, steps }) => [inbound, ...steps]).filter((step) => step?.type === "call");
  const records = new Set(calls.flatMap(({ call }) => [call.sent.record, call.answered?.record]));
  const flags = Uint8Array.from(
    model.messages.record,
    (id, row) => ((model.messages.flags[row] as number) & ~1) | Number(records.has(id)),
  );
  return {
    ...model,
    messages: { ...model.messages, flags },
    window,
    cursor: rows.find(({ isBad }) => isBad)?.time ?? last,
  };
}
