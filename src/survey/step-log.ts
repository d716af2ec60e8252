import { createStepMatcher, parseCallPattern, type NodeNames } from "../trace/calls/pattern.ts";
import type { Step } from "../trace/calls/step.ts";
import type { Micros } from "../trace/record.ts";
import type { Secrets } from "../text/secrets/secrets.ts";
import { createNodeNames } from "../lab/scenario/check-calls.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import { findScenarioSecrets } from "../lab/secrets/scenario-secrets.ts";

/** Steps count as a part of a process's start for so long. */
const STARTING: Micros = 1_000_000;

/** Steps of one kind between two nodes. */
interface Tally {
  readonly site: string;
  readonly step: Step;
  count: number;
  /** Of the steps whose operation differs from their kind. */
  readonly operations: string[];
}

/** A step's site, and marks that distinguish a retry or a recovery from the usual path: `again`, `restarted`, both, or none. */
export interface SiteStep {
  readonly site: string;
  readonly marks: string;
}

/** Names the site of each step of a run, and counts steps as the patterns of faults do. Its cost for a step is constant. */
export class StepLog {
  readonly #names: NodeNames;
  readonly #secrets: Secrets;
  /** By sender, receiver and kind. */
  readonly #tallies = new Map<string, Map<string, Map<string, Tally>>>();
  readonly #all: Tally[] = [];
  readonly #requests = new Set<string>();
  readonly #restartedAt = new Map<string, Micros>();

  constructor(scenario: Scenario) {
    this.#names = createNodeNames(scenario);
    this.#secrets = findScenarioSecrets({ ...scenario, catalog: undefined, nodeList: undefined });
  }

  noteRestart(node: string, time: Micros): void {
    this.#restartedAt.set(node, time);
  }

  note(step: Step, time: Micros): SiteStep {
    const site = this.count(step);
    const isRestarted = time - (this.#restartedAt.get(step.from) ?? -Infinity) < STARTING;
    const marks = `${this.#isRepeated(step, site) ? "again" : ""}${isRestarted ? " restarted" : ""}`;
    return { site, marks };
  }

  /** Notes a step without looking for its marks. @returns its site. */
  count(step: Step): string {
    const tally = this.#findTally(step);
    tally.count++;
    if (step.operation !== step.kind) tally.operations.push(step.operation);
    return tally.site;
  }

  /** A pattern that names the nodes of the latest step, and the number of that step among those that it matches. */
  findPattern(latest: Step): { readonly pattern: string; readonly nth: number } | undefined {
    const pattern = this.#formatSite(latest, (node) => node);
    const nth = this.findNth(pattern, latest);
    return nth === undefined ? undefined : { pattern, nth };
  }

  /** The number that the latest step has among those that its site matches; `undefined` if no pattern can name it. */
  findNth(site: string, latest: Step): number | undefined {
    const pattern = parseCallPattern(site);
    const matches = pattern && createStepMatcher(pattern, this.#names);
    if (matches?.(latest) !== true) return undefined;
    let nth = 0;
    for (const { step, count, operations } of this.#all) {
      if (matches({ ...step, operation: step.kind })) nth += count;
      else for (const operation of operations) if (matches({ ...step, operation })) nth++;
    }
    return nth;
  }

  #isRepeated({ request }: Step, site: string): boolean {
    if (request === undefined) return false;
    const key = `${site}\n${request.field?.("") ?? request.operation}`;
    const isKnown = this.#requests.has(key);
    this.#requests.add(key);
    return isKnown;
  }

  #findTally(step: Step): Tally {
    const key = step.site === undefined ? step.kind : `${step.kind}\n${step.site}`;
    return this.#tallies.get(step.from)?.get(step.to)?.get(key) ?? this.#addTally(step, key);
  }

  #addTally(step: Step, key: string): Tally {
    const { type, from, to, kind } = step;
    const site = this.#formatSite(step, (node) => this.#names(node)[1] ?? node);
    const byReceiver = this.#tallies.getOrInsertComputed(from, () => new Map<string, Map<string, Tally>>());
    const byKind = byReceiver.getOrInsertComputed(to, () => new Map<string, Tally>());
    const tally: Tally = {
      site,
      step: { type, from, to, kind, operation: kind, site: step.site },
      count: 0,
      operations: [],
    };
    byKind.set(key, tally);
    this.#all.push(tally);
    return tally;
  }

  #formatSite({ from, to, kind, site = kind }: Step, name: (node: string) => string): string {
    // Sites and the faults at them are stored, so a wildcard stands for a secret.
    const shown = this.#secrets.replace(site, () => "*");
    return from === to ? `${name(to)} ${shown}` : `${name(from)} -> ${name(to)} ${shown}`;
  }
}
