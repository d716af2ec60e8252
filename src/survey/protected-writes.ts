// What a survey takes from the model of a service: which writes its leases protect, and how long those last.
import { callsView, findGroup } from "../lab/checkers/views/calls-view.ts";
import { defineView, type Views } from "../lab/checkers/views/views.ts";
import { leasesView } from "../service/leases.ts";
import { learnProfile } from "../service/profile.ts";
import { workView } from "../service/work.ts";
import type { Call } from "../trace/calls/call.ts";
import type { Step } from "../trace/calls/step.ts";
import type { TraceListener } from "../trace/listeners.ts";
import type { HeldLease } from "../trace/tasks/lease.ts";
import type { NodeSurvey } from "./survey.ts";
import type { TraceRecord } from "../trace/record.ts";

export class ProtectedWrites implements TraceListener {
  readonly triggers = ["point:breaker.config"];
  readonly #breakerNodes = new Set<string>();
  readonly #run;
  readonly #leases;
  readonly #work;
  readonly #writes: Call[] = [];

  constructor(views: Views) {
    this.#run = views.run;
    this.#leases = views.of(leasesView);
    this.#work = views.of(workView);
    const { services = [], ownPrograms = [], scripts = [] } = views.run.stack ?? {};
    const programs = new Set([...services, ...ownPrograms, ...scripts]);
    views.of(callsView).listen((call, phase) => {
      if (phase === "sent" && programs.has(call.from) && isWrite(call)) this.#writes.push(call);
    });
  }

  on({ node }: TraceRecord): void {
    this.#breakerNodes.add(node);
  }

  /** @returns a function that gives `Site.permitMs` for a step of the site. */
  learn(): (step: Step) => number | undefined {
    const run = this.#run;
    const work = this.#work.read();
    if (work.leases.length === 0) return () => undefined;
    const writes = this.#writes
      .filter((call) => !this.#leases.isLeaseCall(call))
      .map((call) => ({ call, node: call.from, to: call.to, kind: call.request.kind, sent: call.sent, isWrite: true }));
    // A search also tries a write that may be protected only by coincidence, so the strength of the evidence does not matter.
    const profile = learnProfile(work, writes, { run, until: Infinity, contenders: [], isChecked: () => false });
    const sites = new Map(
      profile.writes.map(({ from, to, kind, protection }) => [`${from} ${to} ${kind}`, protection]),
    );
    const families = Map.groupBy(work.leases, ({ family }) => family);
    return ({ from, to, kind }) => {
      const protection = sites.get(`${findGroup(run, from)} ${findGroup(run, to)} ${kind}`);
      return protection && findLongestMs(protection.leases.flatMap(({ family }) => families.get(family) ?? []));
    };
  }

  describeNode(id: string): Pick<NodeSurvey, "lockMs" | "hasLock" | "hasFence" | "hasBreaker"> {
    const own = this.#leases.all.filter((lease) => lease.node === id && this.#leases.isLock(lease));
    // A lock that ends with its connection has no lifetime that a fault could outlast.
    const locks = own.filter(({ kind, session }) => kind === "lock" && session === undefined);
    return {
      ...(locks.length > 0 && { lockMs: findLongestMs(locks) }),
      ...(own.some(({ kind }) => kind === "lock") && { hasLock: true }),
      ...(own.some(({ kind }) => kind === "fence") && { hasFence: true }),
      ...(this.#breakerNodes.has(id) && { hasBreaker: true }),
    };
  }
}

function isWrite({ request }: Call): boolean {
  return request.isHandshake !== true && request.isRead !== true && request.control === undefined;
}

function findLongestMs(leases: readonly HeldLease[]): number {
  return leases.reduce((longest, { ttl = 0 }) => Math.max(longest, ttl / 1_000), 0);
}

export const protectedWritesView = defineView((views) => new ProtectedWrites(views));
