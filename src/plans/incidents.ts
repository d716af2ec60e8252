import type { Arbitrary } from "fast-check";
import type { Micros } from "../trace/record.ts";
import { lasting, type Drafted, type IncidentDrawing } from "../lab/pack/incident.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import { drawing } from "./generated-kinds.ts";
import { findStores } from "../model/storage.ts";

/** One incident: a power loss of the whole group, or an incident that a pack defines. */
export function incidentArbitrary(scenario: Scenario, [first, last]: readonly [Micros, Micros]): Arbitrary<Drafted> {
  const { fc } = drawing;
  const lengths = (min: number, max: number): Arbitrary<Micros> => fc.integer({ min, max }).map((ms) => ms * 1_000);
  const moment = (length: Micros): Arbitrary<Micros> => {
    const earliest = Math.ceil(first / 1_000);
    return lengths(earliest, Math.max(earliest, Math.floor((last - length) / 1_000)));
  };
  const draw: IncidentDrawing = { ...drawing, moment, lengths, last, stores: findStores(scenario) };
  const draws = scenario.catalog.packs.flatMap((pack) => pack.draws ?? []);
  const group = draws.flatMap((one) => one.group?.(scenario) ?? []);
  const nodes = group.length === 0 || group.length === scenario.nodeList.memberIds.length ? ["all"] : group;
  const powerLoss = fc.tuple(moment(2_000_000), lengths(50, 2_000)).map(([at, length]): Drafted => ({
    drafts: [lasting("crash", { nodes }, at, at + length)],
    cost: { from: at, to: at + length, takesDown: 0, endangersQuorum: true },
  }));
  return fc.oneof(powerLoss, ...draws.flatMap((one) => one.incidents?.(scenario, draw) ?? []));
}
