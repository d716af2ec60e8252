// What an outage may leave behind although the work is back: replicas that a balancer no longer uses, and too many connections.
// A replica that a balancer has lost is a failure. More connections, and a replica that a service avoids, may be by design and only warn.
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros, StateRecord, TraceRecord } from "../../trace/record.ts";
import { formatSeconds } from "../../text/units.ts";
import { connectionLog, type ConnectionLog, type LinkUse } from "../outages/connections.ts";
import { USUAL } from "../outages/usual.ts";
import { GAPS, PROOF_MIN, TIMES } from "../times.ts";
import type { LongRun, OtherRuns, Probe } from "../../lab/checkers/other-runs.ts";
import { textOf } from "../../lab/checkers/views/fields.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { placeAt, type Place } from "./circumstances.ts";
import { inquiryView, type Inquiry } from "./inquiry.ts";
import type { Conclusion } from "./suspicion.ts";
import { UnusedServers } from "./unused-servers.ts";
import type { Violation } from "../../results/verdict.ts";
import { describeMoment, formatRate } from "./words.ts";

const BACKEND = "backend>";

/** The servers of balancers, from their states `backend>NAME`. */
class Backends implements TraceListener {
  readonly triggers = [`state:${BACKEND}*`];
  readonly #states = new Map<string, StateRecord>();

  on(record: TraceRecord): void {
    if (record.kind === "state") this.#states.set(`${record.node} ${record.key}`, record);
  }

  /** The one that went out last comes first. */
  listDown(): StateRecord[] {
    return [...this.#states.values()].filter(({ value }) => value === "down").sort((a, b) => b.time - a.time);
  }
}

const backendsView = defineView(() => new Backends());

/** Connections that stay open, or else attempts to connect for each microsecond. Plain data. */
interface Excess {
  readonly id: string;
  readonly type: "open" | "attempts";
  readonly value: number;
  readonly until: Micros;
}

/** The most that a link needs without faults. Plain data. */
type Need = Readonly<Record<Excess["type"], number>> & { readonly id: string };

export class Leftovers {
  readonly #inquiry: Inquiry;
  readonly #backends: Backends;
  readonly #connections: ConnectionLog;
  readonly #unusedServers: UnusedServers;

  constructor(views: Views) {
    this.#inquiry = views.of(inquiryView);
    this.#backends = views.of(backendsView);
    this.#connections = views.of(connectionLog);
    this.#unusedServers = new UnusedServers(views, this.#inquiry.circumstances);
  }

  async find(runs: OtherRuns, endTime: Micros): Promise<Conclusion[]> {
    if (!this.#inquiry.circumstances.hasFaults) return [];
    const [violation] = await this.#findLostBackend(runs, endTime);
    if (violation !== undefined) return [{ type: "failure", violation }];
    const ofConnections = await this.#findConnections(runs, endTime);
    const ofServers = await this.#unusedServers.find(runs, endTime);
    return [...ofConnections, ...ofServers].map((message) => ({ type: "warning", message }));
  }

  /** A standby is never ready, and may change places with its primary. So only the number of the unused servers counts. */
  async #findLostBackend(runs: OtherRuns, endTime: Micros): Promise<Violation[]> {
    const down = this.#backends.listDown();
    const place = placeAt(down[0]?.node ?? "");
    if (down.length === 0 || !this.#isDue(place, endTime)) return [];
    const { value: usual = Infinity } = await runs.readBaseline(UNUSED_BACKENDS);
    if (down.length <= usual) return [];
    const until = Math.max(endTime, this.#inquiry.circumstances.findHealedAt(place) + TIMES.outage) + TIMES.patience;
    const carryOut = async (run: LongRun): Promise<Violation[]> => {
      if (await run.waitUntil(until, () => run.read(backendsView).listDown().length <= usual)) return [];
      const { node, key, time, fields } = run.read(backendsView).listDown()[0] as StateRecord;
      const server = key.slice(BACKEND.length);
      const message =
        `${node} stopped sending requests to ${server} at ${formatSeconds(time)} (${textOf(fields["problem"])}), ` +
        `and had not taken it back ${describeMoment(until, endTime)}. The next such fault may leave it without a server`;
      return [
        {
          record: -1,
          time: endTime,
          nodes: [server, node],
          headline: `${node} never took ${server} back`,
          message,
          hint: "If a replica may stay out, accept this failure with --update",
          expected: "every replica in use, as without faults",
          observed: `no request to ${server}`,
          facts: { check: `a replica stays out of ${node}` },
        },
      ];
    };
    return (
      (await runs.probeLongRun({ name: `backends ${usual} ${until}`, views: [backendsView], carryOut }, [])).value ?? []
    );
  }

  async #findConnections(runs: OtherRuns, endTime: Micros): Promise<string[]> {
    const { circumstances } = this.#inquiry;
    const { links: usual = [] } = (await runs.readBaseline(USUAL)).value ?? {};
    const suspects = this.#connections.list(endTime).flatMap((link) => {
      const place = placeAt(link.callers[0] ?? "");
      // A standby may have taken over the work of another replica.
      const alike = usual.filter(({ kind }) => kind === link.kind);
      if (alike.length === 0 || !this.#isDue(place, endTime) || circumstances.findChange(place) !== undefined)
        return [];
      const need = {
        id: link.id,
        open: Math.max(...alike.map(({ openMax }) => openMax)) * link.callers.length,
        attempts: Math.max(...alike.map(({ attempts, time }) => attempts / time)),
      };
      // Each connection that the faults have broken is opened again once.
      const recent = { count: link.recentAttempts - need.open, length: endTime - circumstances.findHealedAt(place) };
      return hasTooManyOpen(link, need) || hasTooManyAttempts(recent, need) ? need : [];
    });
    if (suspects.length === 0) return [];
    const probe = measureExcess(suspects);
    const { value: found = [] } = await runs.probeLongRun(probe, []);
    if (found.length === 0) return [];
    const { value: control = found } = await runs.probeControl(probe);
    return found
      .filter(({ id, type }) => !control.some((same) => same.id === id && same.type === type))
      .map((excess) => describeExcess(excess, suspects.find(({ id }) => id === excess.id) as Need, endTime));
  }

  #isDue(place: Place, endTime: Micros): boolean {
    return this.#inquiry.circumstances.findLastingDamage(place, endTime) === undefined;
  }
}

const UNUSED_BACKENDS = { view: backendsView, read: (backends: Backends): number => backends.listDown().length };

function hasTooManyOpen({ open }: LinkUse, need: Need): boolean {
  return need.open > 0 && open >= 2 * need.open;
}

function hasTooManyAttempts(
  { count, length }: { readonly count: number; readonly length: Micros },
  need: Need,
): boolean {
  return count >= GAPS && count >= 2 * need.attempts * Math.max(length, PROOF_MIN);
}

function measureExcess(needs: readonly Need[]): Probe<Excess[]> {
  const carryOut = async (run: LongRun): Promise<Excess[]> => {
    const attempts = await measureAttempts(run, needs);
    return attempts.length > 0 ? attempts : measureOpen(run, needs);
  };
  return { name: JSON.stringify(["connections", needs]), views: [connectionLog], carryOut };
}

function readLink(run: LongRun, { id }: Need): LinkUse | undefined {
  return run
    .read(connectionLog)
    .list(run.now)
    .find((link) => link.id === id);
}

/** One window with the usual rate clears a link. */
async function measureAttempts(run: LongRun, needs: readonly Need[]): Promise<Excess[]> {
  const until = run.now + TIMES.outage;
  const length = TIMES.sharedControl.length;
  let suspects = needs.map((need) => ({ need, count: 0 }));
  while (suspects.length > 0 && run.now < until) {
    const before = suspects.map(({ need }) => readLink(run, need)?.attempts ?? 0);
    await run.waitUntil(run.now + length);
    suspects = suspects
      .map(({ need }, i) => ({ need, count: (readLink(run, need)?.attempts ?? 0) - (before[i] ?? 0) }))
      .filter(({ need, count }) => hasTooManyAttempts({ count, length }, need));
  }
  return suspects.map(({ need, count }) => ({ id: need.id, type: "attempts", value: count / length, until: run.now }));
}

/** After a reset, a pool opens only the connections that it needs. Leaked clients all connect again. */
async function measureOpen(run: LongRun, needs: readonly Need[]): Promise<Excess[]> {
  const listCrowded = (): LinkUse[] =>
    needs.flatMap((need) => {
      const link = readLink(run, need);
      return link !== undefined && hasTooManyOpen(link, need) ? link : [];
    });
  if (await run.waitUntil(run.now + TIMES.patience, () => listCrowded().length === 0)) return [];
  const crowded = listCrowded();
  const links = crowded.flatMap(({ callers, servers }) =>
    callers.flatMap((caller) => servers.flatMap((server) => (server === caller ? [] : [[caller, server]]))),
  );
  if (links.length === 0) return [];
  run.inject({ kind: "reset", links });
  await run.waitUntil(run.now + TIMES.patience);
  const again = listCrowded();
  return crowded
    .filter(({ id, open }) => again.some((link) => link.id === id && link.open >= open))
    .map(({ id, open, time }) => ({ id, type: "open", value: open, until: time }));
}

function describeExcess({ id, type, value, until }: Excess, need: Need, endTime: Micros): string {
  const moment = describeMoment(until, endTime);
  return type === "open"
    ? `${value} connections of ${id} were still open ${moment}, against at most ${need.open} without faults. As many came back after a reset, so the faults may have leaked clients`
    : `attempts to connect from ${id} still came ${formatRate(value)} ${moment}, against ${formatRate(need.attempts)} without faults`;
}
