// A note for a workload that sent fewer requests than its scenario asks for.
import type { ClientConfig } from "../../../lab/pack/workload.ts";
import type { NodeEnv } from "../../../ports/node.ts";
import { formatDuration } from "../../../text/units.ts";
import type { WorkloadFields } from "./steps.ts";
import type { Team } from "./team.ts";
import type { NoteWriter } from "../../../lab/pack/pack.ts";

export const SHORTFALL_POINT = "client.shortfall";
const UNSENT = "ended after";
/** Share of the rounds that may be missed without a note. */
const TOLERANCE = 0.1;

type Config = Omit<ClientConfig, "fields"> & { readonly fields: WorkloadFields };

export function reportShortfall({ observer }: NodeEnv, config: Config, { ended, hadLull }: Team): void {
  const { clients, intervalMs, target, fields } = config;
  const { rounds, missedRounds, unsentRounds, busyMs } = ended;
  const report = (text: string, more: { readonly isMost?: true } = {}): void =>
    observer.point(SHORTFALL_POINT, { text: `The workload for ${target} ${text}`, ...more });
  if (unsentRounds > 0) {
    const asked = (fields.rounds ?? 0) * clients;
    report(
      `${UNSENT} ${asked - unsentRounds} of its ${asked} rounds, because it reached "until" or the end of the run.`,
      2 * unsentRounds > asked && fields.mayEndEarly !== true ? { isMost: true } : {},
    );
  }
  if (hadLull || missedRounds < Math.max(1, TOLERANCE * (rounds + missedRounds))) return;
  const roundMs = Math.round(busyMs / rounds);
  const asked = (clients * 1_000) / intervalMs;
  const reached = (asked * rounds) / (rounds + missedRounds);
  const needed = Math.max(clients + 1, Math.ceil((roundMs * clients) / (intervalMs * fields.steps.length)));
  report(
    `reached ${formatRate(reached)} of its rate of ${formatRate(asked)}. A client waits for its answers, and a round took ` +
      `${formatDuration(roundMs * 1_000)} on average. Unless a fault caused that, use "clients: ${needed}", or a lower rate.`,
  );
}

/** Rounds that were never sent weaken a pass, and undo it if they are most. A lower rate is the usual effect of a fault, so it is only a note. */
export const describeShortfall: NoteWriter = ({ fields }) => {
  const text = String(fields["text"]);
  if (fields["isMost"] === true)
    return { kind: "unproven", text: `${text} If that is intended, set mayEndEarly: true.` };
  return { kind: text.includes(UNSENT) ? "coverage" : "info", text };
};

function formatRate(perSecond: number): string {
  return `${Number(perSecond.toPrecision(perSecond < 10 ? 2 : 3))}/s`;
}
