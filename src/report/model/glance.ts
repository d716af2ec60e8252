// The faults of a run above the reactions of its components, on one axis.
import { groupByCluster } from "../../topology/clusters.ts";
import type { Micros } from "../../trace/record.ts";
import type { RunResult } from "../../trace/result.ts";
import { formatDuration } from "../../trace/units.ts";
import type { ComponentRow } from "../../lab/pack/page.ts";
import { listWords, shorten } from "../../trace/words.ts";
import type { NodeLane, ReportModel } from "./model.ts";
import { bandsOf, stepAt } from "./state-at.ts";
import type { GlanceBand, GlanceRow } from "./told-model.ts";

/** With fewer components that reacted, the story is short enough to show the same. */
const REACTIONS_MIN = 3;
/** More faults than this do not fit on the first screen. */
const FAULTS_MAX = 6;
/** A row with more bands than this is a blur. */
const BANDS_MAX = 400;

/** @returns no rows for a run that has too few reactions or too many faults. */
export function foldGlance(result: RunResult, model: ReportModel, components: readonly ComponentRow[]): GlanceRow[] {
  const reactions = components
    .flatMap((component) => {
      const step = model.story.find((item) => item.component === component.name);
      return step === undefined ? [] : [{ component, step }];
    })
    .sort((a, b) => a.step.number - b.step.number);
  if (reactions.length < REACTIONS_MIN || model.faults.length > FAULTS_MAX) return [];
  const rows: GlanceRow[] = [
    ...faultRows(result, model),
    ...leaderRows(result, model),
    ...reactions.map(({ component: { name, state }, step }): GlanceRow => {
      const bands = model.nodes.flatMap((lane) => (state ? stateBands(lane, state) : clockBands(lane, model.endTime)));
      return { kind: "component", name, bands, step };
    }),
  ];
  return rows.map((row) => ({ ...row, bands: row.bands.slice(0, BANDS_MAX) }));
}

function faultRows(result: RunResult, { faults, nodes }: ReportModel): GlanceRow[] {
  return faults.map(({ id, kind, from, to, cuts }) => {
    const [hit = []] = result.faults.find((fault) => fault.id === id)?.groups ?? [];
    const clock = nodes.find((lane) => lane.id === hit[0])?.clock ?? { at: [], value: [] };
    const shift = stepAt(clock, from, 0) - stepAt(clock, from - 1, 0);
    const skewed = shift === 0 ? "" : `: clock ${formatDuration(Math.abs(shift))} ${shift < 0 ? "behind" : "ahead"}`;
    const cut = `${hit.length > 1 ? "are" : "is"} cut off${cuts !== undefined && cuts.length > 1 ? ` ${cuts.length} times` : ""}`;
    const node = shorten(listWords(hit), 30);
    const told = cuts === undefined ? { node: node + skewed, words: "" } : { node, words: cut };
    return {
      kind: "fault",
      name: `Fault: ${kind}`,
      bands: (cuts ?? [{ from, to }]).map((span) => ({ ...span, ...told })),
    };
  });
}

/** One row for each cluster that had a leader. */
function leaderRows(result: RunResult, { nodes }: ReportModel): GlanceRow[] {
  const rows = [...groupByCluster(result.nodes)].map(([name, members]) => {
    const lanes = nodes.filter((lane) => members.some(({ id }) => id === lane.id));
    const bands = lanes.flatMap((lane) =>
      bandsOf(lane).flatMap(({ from, to, tone }) =>
        tone === "leader" ? { from, to, node: lane.id, words: "leads" } : [],
      ),
    );
    return { name, bands };
  });
  const led = rows.filter(({ bands }) => bands.length > 0);
  return led.map(({ name, bands }) => ({
    kind: "leader",
    name: led.length > 1 ? `Leader of ${name}` : "Leader",
    bands,
  }));
}

function stateBands(lane: NodeLane, { key, words }: NonNullable<ComponentRow["state"]>): GlanceBand[] {
  return lane.states
    .filter((track) => track.key === key || track.key.startsWith(`${key}>`))
    .flatMap(({ bands }) => bands.filter(({ value }) => Object.hasOwn(words, value)))
    .map(({ from, to, value, tone }) => ({ from, to, tone, node: lane.id, words: words[value] ?? "" }));
}

/** The periods in which the wall clock of a node was off. A run with a stamp out of order has no such row. */
function clockBands({ id, clock }: NodeLane, endTime: Micros): GlanceBand[] {
  return Array.from(clock.value).flatMap((offset, i) => {
    return offset === 0
      ? []
      : { from: clock.at[i] ?? 0, to: clock.at[i + 1] ?? endTime, node: id, words: "stays in order" };
  });
}
