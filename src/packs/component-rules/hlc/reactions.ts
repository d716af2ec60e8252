// Why a hybrid clock left its wall clock or refused a stamp: the wall clock that was off in that direction.
import { intOf, textOf } from "../../../lab/checkers/views/fields.ts";
import type { PointRecord, StateRecord } from "../../../trace/record.ts";
import type { ReactionEvidence, ReactionStep } from "../../../results/why/reaction-evidence.ts";
import { formatSeconds } from "../../../text/units.ts";

export function explainHlc(record: StateRecord | PointRecord, evidence: ReactionEvidence): ReactionStep[] {
  if (record.kind !== "point") return [];
  const { id, node, name, fields } = record;
  if (name === "hlc.jump")
    return [
      ...traceClock(record, 1, evidence),
      { record: id, text: `ignores a jump of its wall clock by ${intOf(fields["byMs"])} ms` },
    ];
  if (name !== "hlc" && name !== "hlc.reject") return [];
  const arrival = textOf(fields["remote"]) === "" ? undefined : evidence.findTrigger(id);
  const ofSender =
    arrival?.kind === "delivered" ? traceClock({ node: arrival.from, id: arrival.sent }, 1, evidence) : [];
  if (arrival !== undefined && ofSender.length > 0) ofSender.push({ record: arrival.id });
  const aheadMs = name === "hlc" ? intOf(fields["ms"]) - intOf(fields["wallMs"]) : intOf(fields["aheadMs"]);
  const text = `${name === "hlc" ? "issues" : "rejects"} a stamp ${formatSeconds(aheadMs * 1_000)} ahead of its wall clock`;
  return [...traceClock({ node, id }, -1, evidence), ...ofSender, { record: id, text }];
}

/** The last change of a node's wall clock, if it moved or drifted in that direction. */
function traceClock(
  at: Pick<PointRecord, "node" | "id">,
  direction: 1 | -1,
  evidence: ReactionEvidence,
): ReactionStep[] {
  const [last, before] = evidence.listBefore(at, "clock");
  if (last === undefined) return [];
  const { offsetUs, ppm, frozen } = last.fields;
  const shift = Number(offsetUs) - Number(before?.fields["offsetUs"] ?? 0);
  const moves = [shift, Number(offsetUs), Number(ppm), frozen === true ? -1 : 0];
  return moves.some((move) => move * direction > 0) ? [...evidence.traceFault(last.id), { record: last.id }] : [];
}
