// What a generator gets, and what it returns beside its faults.
import type { LoadedScenario, ScenarioInput } from "../lab/scenario/model.ts";
import type { SearchFamily } from "../sim/faults/actions.ts";
import type { Rng } from "../sim/kernel/rng.ts";
import type { Scale, Survey } from "../survey/survey.ts";
import { formatDuration, MS } from "../text/units.ts";
import type { Micros } from "../trace/record.ts";
import type { FaultList } from "./fault-list.ts";
import type { Permit } from "./permit.ts";
import type { Disruption } from "./settling.ts";

/** The facts on which the choice of a generator depends. They are the same for all seeds. */
export interface Subject {
  readonly template: LoadedScenario;
  /** Absent for the plans of Faultline's own programs. */
  readonly survey: Survey | undefined;
  readonly permit: Permit;
  /** True for `explore`, which may change the clients, and judges such a failure by a control. */
  readonly isSearch: boolean;
}

export interface Draw extends Subject {
  /** The one object under which all seeds share what follows from it. */
  readonly subject: Subject;
  readonly list: FaultList;
  readonly seed: string;
  readonly rng: Rng;
  readonly scale: Scale;
  /** The number of this generator's earlier runs in the series of seeds. */
  readonly turn: number;
  /** Each series begins elsewhere in a list of targets. */
  readonly offset: number;
  /** No fault begins earlier, apart from those that are meant for the first start. */
  readonly from: Micros;
  /** The time by which all faults have ended. Without it, the generator chooses. */
  readonly to: Micros | undefined;
  /** True if the load lasts just until the faults are over, so that a long wait for a sign costs nothing when the sign comes. */
  readonly isOpen: boolean;
  /** Keeps the faults that begin by the time `at`, and draws the later ones anew. Each `number` gives others. */
  readonly branch?: { readonly at: Micros; readonly number: number } | undefined;
}

/** A fault that a generator has aimed at a site. */
export interface Hit {
  readonly id: string;
  readonly site: string;
  readonly action: { readonly name: string };
}

/** One use of a recipe. */
export interface Played {
  readonly name: string;
  readonly ids: readonly string[];
}

export interface Drawn {
  /** Default: that of the faults. */
  readonly family?: SearchFamily;
  /** For faults within the scenario's own load: the time that they need beyond it. Any others get a load that outlasts them. */
  readonly disruption?: Disruption;
  /** For those others: the time for which the clients go on once they are served again. */
  readonly tail?: Micros;
  /** Changes the scenario, before its load is fitted to the faults. */
  readonly vary?: (input: ScenarioInput) => ScenarioInput;
  /** The run waits for the end of this time. */
  readonly window?: readonly [Micros, Micros];
  readonly hits?: readonly Hit[];
  readonly played?: readonly Played[];
}

/** A time as a scenario writes it, in whole milliseconds. */
export function formatMs(time: number): string {
  return formatDuration(Math.max(1, Math.round(time / MS)) * MS);
}

export function nameNodes(nodes: readonly string[]): { node: string } | { nodes: readonly string[] } {
  return nodes.length === 1 ? { node: nodes[0] as string } : { nodes };
}

export function listLinks(senders: readonly string[], receivers: readonly string[]): string[][] {
  return senders.flatMap((from) => receivers.flatMap((to) => (from === to ? [] : [[from, to]])));
}
