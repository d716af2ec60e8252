// The chain from a fault to each reaction of a component, for the inspector.
import type { Pack } from "../../lab/pack/pack.ts";
import { decodeRecord, type Decoder } from "../../trace/decoder.ts";
import type { Trace } from "../../trace/trace.ts";
import { formatSeconds } from "../../text/units.ts";
import { TraceEvidence, type ReactionStep } from "../../results/why/reaction-evidence.ts";
import { shorten } from "../../text/words.ts";
import { describeDropCause } from "../../trace/drop-causes.ts";
import { recordWords } from "./fold-why.ts";
import type { ReportModel } from "./model.ts";
import type { Reaction } from "./told-model.ts";

/** Beside the steps of the story, this many tripped safeguards and elections get a chain. */
const BANDS_MAX = 60;

interface Sources extends Pick<ReportModel, "story" | "nodes" | "faults"> {
  readonly trace: Trace;
  /** The same records, decoded and masked. */
  readonly shown: Trace;
  readonly packs: readonly Pack[];
  readonly decoders: readonly Decoder[];
}

export function foldReactions(sources: Sources): Reaction[] {
  const { trace, story, nodes, faults, packs } = sources;
  if (faults.length === 0 && nodes.every(({ clock }) => clock.at.length === 0)) return [];
  const since = faults[0]?.from ?? Infinity;
  const trips = nodes
    .flatMap(({ states }) => states.flatMap(({ key, bands }) => (key === "view" ? [] : bands)))
    .filter(({ tone, from }) => (tone === "fence" || tone === "leader") && from >= since)
    .sort((a, b) => a.record - b.record);
  const ids = new Set([...story, ...trips.slice(0, BANDS_MAX)].map(({ record }) => record));
  let evidence: TraceEvidence | undefined;
  return [...ids].flatMap((id) => {
    const record = id >= 0 && id < trace.count ? trace.record(id) : undefined;
    if (record?.kind !== "state" && record?.kind !== "point") return [];
    const steps = packs
      .flatMap(({ page }) => page?.explainReaction?.(record, (evidence ??= new TraceEvidence(trace))) ?? [])
      .map((step) => describeStep(step, sources))
      .sort((a, b) => a.record - b.record)
      .filter((step, i, all) => step.record !== all[i - 1]?.record);
    return steps.length === 0 ? [] : { record: id, steps };
  });
}

/** A message stands at its sending, since a late one arrives only after the reaction. */
function describeStep(
  { record: id, text }: ReactionStep,
  { shown, decoders, faults }: Sources,
): Reaction["steps"][number] {
  const record = shown.record(id);
  const { time, node } = record;
  if (record.kind === "dropped" || record.kind === "delivered") {
    const sentAt = shown.time(record.sent);
    const message = shorten(decodeRecord(decoders, shown, record)?.text ?? record.type, 40);
    const fate =
      record.kind === "dropped"
        ? `never arrives: ${describeDropCause(record.reason, record.fault)}`
        : `arrives ${formatSeconds(time - sentAt)} later`;
    return { record: record.sent, time: sentAt, text: `${message} from ${record.from} to ${node} ${fate}` };
  }
  const fault = faults.find((window) => window.record === id);
  if (fault !== undefined) return { record: id, time, text: `Fault: ${fault.words}`, isFault: true };
  if (text === undefined && record.kind === "state")
    return {
      record: id,
      time,
      text: `${node}'s ${record.key} is ${record.key === "clock" ? "off by " : ""}${record.value}`,
    };
  const words = text ?? recordWords(shown, id, decoders).text + (record.kind === "sent" ? ", which is held back" : "");
  return { record: id, time, text: `${node} ${words}`.trim() };
}
