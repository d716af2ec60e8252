// Explains a request that failed before its server's process had ever answered one of its kind well.
import type { Micros } from "../../trace/record.ts";
import type { Verdict } from "../../results/verdict.ts";
import { formatSeconds } from "../../text/units.ts";
import { plural } from "../../text/words.ts";
import { formatLength } from "../diagnosis.ts";
import { readActivity, type Activity } from "./activity.ts";
import type { RecordedRun } from "./service-run.ts";
import { placeAt, type Change, type ServiceSteps } from "./stall-facts.ts";
import { describeAnswer, type Attempt, type WorkSeries } from "./work-series.ts";

/** A request that comes later than this after its server was ready has not come too early. */
const EARLY: Micros = 1_000_000;

export function explainEarlyFailure(run: RecordedRun, { checker, violation }: Verdict): ServiceSteps | undefined {
  const activity = checker === "clients-succeed" ? readActivity(run) : undefined;
  if (activity === undefined || violation === undefined) return undefined;
  const isMeant = ({ peer, end, outcome }: Attempt): boolean =>
    violation.nodes.includes(peer) && end === violation.time && outcome === "failed";
  const work = activity.work.find(({ attempts }) => attempts.some(isMeant));
  const attempt = work?.attempts.find(isMeant);
  // A handler that made calls has its own explanation.
  if (work === undefined || attempt === undefined || attempt.step?.served?.steps.some(({ type }) => type === "call"))
    return undefined;
  const { node, time, record } = attempt;
  const lifetime = activity.findLifetime(node, time);
  if (lifetime?.readyAt === undefined) return undefined;
  const { readyAt, from, start } = lifetime;
  const isRestart = lifetime !== activity.lifetimesOf(node)[0];
  // A fault may have caused the restart, but a later one explains the failure better.
  if (activity.faults.some((fault) => fault.from <= violation.time && (!isRestart || fault.from > from)))
    return undefined;
  const own = work.attempts.filter((one) => one.node === node && one.time >= from);
  const firstOk = own.findIndex(({ outcome }) => outcome === "ok");
  const success = own[firstOk];
  const staysWell = own.slice(firstOk).every(({ outcome }) => outcome === "ok");
  if (time - readyAt > EARLY || work.successes.length === 0 || (success && (success.time < time || !staysWell)))
    return undefined;

  const broken = activity.services.flatMap((one) => describeBrokenReplica(one, work, activity) ?? []).slice(0, 2);
  if (success === undefined && broken.length === 0) return undefined;
  const answer = describeAnswer(attempt, activity);
  const text = `${node} answers ${work.label} with ${answer}, ${formatLength(time - readyAt)} after it was taken to be ready.`;
  const steps: Change[] = [{ record, time, node, text, label: answer, isBad: true }, ...broken];
  if (isRestart)
    steps.unshift({ record: start.id, time: from, node, text: `${node} starts again.`, label: "starts again" });
  if (success !== undefined) {
    const hint = `From ${formatSeconds(success.time)} on, ${node} serves ${work.label}. If it listens before it can serve, set \`ready\` to a request that must succeed, or to a line that it prints.`;
    steps.push({ record: success.record, time: success.time, node, text: hint, label: "first success" });
  }
  return { steps };
}

function describeBrokenReplica(node: string, work: WorkSeries, activity: Activity): Change | undefined {
  const own = work.attempts.filter((attempt) => attempt.node === node);
  const error = activity.errors.find((line) => line.node === node);
  const last = own.at(-1);
  if (last === undefined || error === undefined || own.some(({ outcome }) => outcome === "ok")) return undefined;
  const text = `${node} prints "${error.text}", and never serves ${work.label}: it fails ${plural(own.length, "time")}, last with ${describeAnswer(last, activity)}.`;
  return { ...placeAt(error), text, label: "prints an error" };
}
