// Adds faults to a run that is under way, in a form that a scenario can list: the written run then has the same digest.
import { findFreeId, type FaultSpec } from "../../sim/faults/registry.ts";
import type { AtCall } from "../../sim/faults/trigger.ts";
import type { Plain } from "../../data/plain.ts";
import type { Micros } from "../../trace/record.ts";
import { formatDuration, MS } from "../../text/units.ts";
import type { Steering } from "../../lab/run/extension.ts";
import type { FaultInput, Scenario } from "../../lab/scenario/model.ts";

export type NamedFault = FaultInput & { readonly id: string };

/** The start of a fault. */
export interface Moment {
  /** For a start at a step, the time of that step. */
  readonly time: Micros;
  readonly at: string | AtCall;
}

export class FaultWriter {
  readonly faults: NamedFault[] = [];
  readonly #run: Steering;
  readonly #scenario: Scenario;
  readonly #ids: Set<string>;

  constructor(run: Steering, scenario: Scenario) {
    this.#run = run;
    this.#scenario = scenario;
    this.#ids = new Set(scenario.faults.map(({ id, kind }) => id ?? kind));
  }

  /** The next whole millisecond at which nothing else is due. A listed fault precedes all events of its time, and so must this one. */
  findNextMoment(after: Micros = this.#run.cluster.kernel.now): Moment {
    const { kernel } = this.#run.cluster;
    let time = (Math.floor(after / MS) + 1) * MS;
    while (kernel.isTaken(time)) time += MS;
    return { time, at: formatDuration(time) };
  }

  /** @param fields  With the fault's start under `at`. A start at a step must be the step that the run is showing. */
  add(kind: string, fields: Readonly<Record<string, Plain | AtCall>>): NamedFault {
    const fault = this.draft(kind, fields);
    this.start(fault);
    return fault;
  }

  /** The fault that {@link add} would write. */
  draft(kind: string, fields: object): NamedFault {
    // YAML would write a list or a start that two faults share as an alias.
    const copy = JSON.parse(JSON.stringify(fields)) as object;
    return { id: findFreeId(kind, this.#ids), kind, ...copy, optional: true } as unknown as NamedFault;
  }

  /** Adds a draft to the run. @returns the function that ends it. */
  start(fault: NamedFault): () => void {
    const { schema } = this.#scenario.catalog.faultKinds.of(fault as unknown as FaultSpec);
    const end = this.#run.addFault(schema.parse(fault, { jitless: true }) as FaultSpec & NamedFault, fault);
    this.#ids.add(fault.id);
    this.faults.push(fault);
    return end;
  }
}
