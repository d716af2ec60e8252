// The calls of the nodes during an experiment, and the fault at one of them.
import type { FaultSpec } from "../sim/faults/registry.ts";
import type { FaultRun } from "../sim/faults/schedule.ts";
import type { CallPlace } from "../sim/faults/trigger.ts";
import { nameCall, type CallRequest, type Footprint } from "../trace/calls/call.ts";
import { createStepMatcher, parseCallPattern, type NodeNames } from "../trace/calls/pattern.ts";
import type { Step } from "../trace/calls/step.ts";
import type { Micros } from "../trace/record.ts";
import { createNodeNames } from "../lab/scenario/check-calls.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import type { Breakpoint, SeenCall } from "./experiment.ts";

/** A fault as a scenario writes it, without its start. */
export type BreakpointFault = Readonly<Record<string, string>>;

/** A breakpoint that waits for its call. */
export interface ArmedBreakpoint {
  /** Set when the call has come. */
  hit?: { readonly call: string; readonly isOpen: () => boolean; readonly release: () => void };
}

interface ClientCall {
  readonly node?: string;
  readonly call?: string;
}

interface WatchOptions {
  readonly scenario: Scenario;
  readonly client: string;
  readonly addFault: FaultRun["add"];
  readonly now: () => Micros;
  readonly onHit: () => void;
}

export class CallWatch {
  /** The list that receives the calls of nodes; without one they are not kept. */
  calls: SeenCall[] | undefined;
  /** The client's requests whose first call has not been seen, oldest first. */
  #unsent: ClientCall[] = [];
  /** The locations that each named transaction has written. */
  readonly #uncommitted = new Map<string, readonly string[]>();
  readonly #options: WatchOptions;
  readonly #names: NodeNames;
  #awaited: ((step: Step, position: CallPlace) => void) | undefined;
  #faults = 0;

  constructor(options: WatchOptions) {
    this.#options = options;
    this.#names = createNodeNames(options.scenario);
  }

  readonly onStep = (step: Step, position: CallPlace | undefined): void => {
    const { request, from, to } = step;
    if (request === undefined || position === undefined || request.isHandshake === true) return;
    if (from === this.#options.client) {
      const oldest = this.#unsent.shift();
      if (oldest !== undefined) Object.assign(oldest, { node: to, call: findCallId(step, position) });
      return;
    }
    this.#awaited?.(step, position);
    if (this.calls === undefined) return;
    const caller = this.#names(from)[1] ?? from;
    const server = this.#names(to)[1] ?? to;
    const { reads, writes } = this.#followTransaction(request, findFootprint(request));
    const qualify = (names: readonly string[]): string[] =>
      [...new Set(names)].map((name) => qualifyLocation(server, name));
    const site = `${caller} -> ${server} ${step.kind}`;
    this.calls.push({ step, time: this.#options.now(), site, server, reads: qualify(reads), writes: qualify(writes) });
  };

  /** Adds the writes of a named transaction to the footprint of its commit. */
  #followTransaction({ transaction, control }: CallRequest, own: Footprint): Footprint {
    if (transaction === undefined) return own;
    const writes = [...(this.#uncommitted.get(transaction) ?? []), ...own.writes];
    if (control === undefined) this.#uncommitted.set(transaction, writes);
    else this.#uncommitted.delete(transaction);
    return control === "commit" ? { ...own, writes } : own;
  }

  /** @returns an object that will name the next call of the client. */
  awaitRequest(): ClientCall {
    const request = {};
    this.#unsent.push(request);
    return request;
  }

  forgetRequest(request: ClientCall): void {
    this.#unsent = this.#unsent.filter((one) => one !== request);
  }

  arm({ call, nth }: Breakpoint, phase: "before" | "after", fault: BreakpointFault): ArmedBreakpoint {
    const { scenario, addFault, onHit } = this.#options;
    const matches = createCallMatcher(call, this.#names);
    const armed: ArmedBreakpoint = {};
    let left = nth;
    this.#awaited = (step, position) => {
      if (!matches(step)) return;
      left--;
      if (left > 0) return;
      this.#awaited = undefined;
      this.#faults++;
      const kind = fault["kind"] ?? "";
      const id = this.#faults === 1 ? kind : `${kind}-${this.#faults}`;
      const written = { id, ...fault, at: { [phase]: call }, optional: true } as unknown as FaultSpec;
      const spec = scenario.catalog.faultKinds.of(written).schema.parse(written, { jitless: true });
      const release = addFault(spec as FaultSpec & { readonly id: string });
      armed.hit = {
        call: findCallId(step, position),
        isOpen: () => position.connection.state === "ESTABLISHED",
        release,
      };
      onHit();
    };
    return armed;
  }

  disarm(): void {
    this.#awaited = undefined;
  }
}

export function qualifyLocation(server: string, location: string): string {
  return `${server} ${location}`.toLowerCase();
}

export function createCallMatcher(call: string, names: NodeNames): (step: Step) => boolean {
  const pattern = parseCallPattern(call);
  return pattern === undefined ? () => false : createStepMatcher(pattern, names);
}

function findCallId({ from, to }: Step, { connection, index }: CallPlace): string {
  return nameCall({ from, to, port: connection.port, index });
}

export function findFootprint(request: CallRequest): Footprint {
  const { subject, isRead } = request;
  const names = subject === undefined ? [] : [subject.name];
  const own = request.footprint ?? (isRead === true ? { reads: names, writes: [] } : { reads: names, writes: names });
  const committed = request.commits?.filter((one) => one !== request).flatMap((one) => findFootprint(one).writes) ?? [];
  return { reads: own.reads, writes: [...own.writes, ...committed] };
}
