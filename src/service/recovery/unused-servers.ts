// Finds a replica that is back after a fault, but gets no work from a caller that had spread its work over all replicas.
//
// The caller may have forgotten the replica, or may only keep the connections that it opened during the fault. The records cannot tell
// which, so this is a warning. Only the number of the replicas in use counts, because a deployment may exchange them.
import type { LongRun, OtherRuns } from "../../lab/checkers/other-runs.ts";
import { findGroup } from "../../lab/checkers/views/calls-view.ts";
import { defineView, type Views } from "../../lab/checkers/views/views.ts";
import { listWords } from "../../text/words.ts";
import type { TraceListener } from "../../trace/listeners.ts";
import type { Micros, TraceRecord } from "../../trace/record.ts";
import { GAPS, TIMES } from "../times.ts";
import { placeAt, type Circumstances } from "./circumstances.ts";
import { describeMoment } from "./words.ts";

/** A caller that chooses at random misses a replica in so many rounds once in millions of runs. */
const ROUNDS_MIN = 20;

/** What one service has sent to the replicas of one group. */
interface Spread {
  readonly caller: string;
  readonly group: string;
  /** By each replica that it has connected to: the number of its writes, in all and since the last start or end of a fault. */
  readonly servers: Map<string, { all: number; recent: number }>;
}

class Spreads implements TraceListener {
  readonly triggers: readonly string[];
  readonly all = new Map<string, Spread>();
  /** The group of each node that has replicas. */
  readonly #groups: ReadonlyMap<string, string>;
  readonly #services: ReadonlySet<string>;
  /** The groups whose members talk to each other. A failover may rightly leave one of those without work. */
  readonly #clusters = new Set<string>();

  constructor({ run }: Views) {
    const { services = [], extras = [] } = run.stack ?? {};
    const members = run.nodes.flatMap(({ id, role }) => (role === "node" ? id : []));
    const groups = [...Map.groupBy(members, (id) => findGroup(run, id))];
    const replicated = groups.filter(([, ids]) => ids.filter((id) => !extras.includes(id)).length > 1);
    this.#groups = new Map(replicated.flatMap(([group, ids]) => ids.map((id) => [id, group])));
    this.#services = new Set(services);
    const isNeeded = replicated.some(([, ids]) => services.some((id) => !ids.includes(id)));
    this.triggers = isNeeded ? ["fault", "sent:tcp.connect", "sent:tcp.data"] : [];
  }

  on(record: TraceRecord): void {
    if (record.kind === "fault" && record.phase !== "touch")
      for (const { servers } of this.all.values()) for (const writes of servers.values()) writes.recent = 0;
    if (record.kind !== "sent") return;
    const { node: caller, to, type } = record;
    const group = this.#groups.get(to);
    if (group === undefined || caller === to) return;
    if (this.#groups.get(caller) === group) this.#clusters.add(group);
    else if (type === "tcp.connect" && this.#services.has(caller))
      this.all
        .getOrInsertComputed(`${caller} ${group}`, () => ({ caller, group, servers: new Map() }))
        .servers.getOrInsert(to, { all: 0, recent: 0 });
    const writes = type === "tcp.data" ? this.all.get(`${caller} ${group}`)?.servers.get(to) : undefined;
    if (writes === undefined) return;
    writes.all++;
    writes.recent++;
  }

  /** By the key of each spread: the number of the replicas that get at least half of an even share. */
  countUsed(): Map<string, number> {
    const plain = [...this.all].filter(([, { group }]) => !this.#clusters.has(group));
    return new Map(
      plain.map(([key, { servers }]) => {
        const counts = [...servers.values()].map(({ all }) => all);
        const share = counts.reduce((sum, count) => sum + count, 0) / counts.length;
        return [key, counts.filter((count) => count >= Math.max(GAPS, share / 2)).length];
      }),
    );
  }
}

const spreadsView = defineView((views) => new Spreads(views));
const USED_SERVERS = { view: spreadsView, read: (spreads: Spreads): Map<string, number> => spreads.countUsed() };

/** Its writes since the last fault, and the replicas with and without any. */
function readRecent(spread: Spread | undefined): { writes: number; used: string[]; unused: string[] } {
  const servers = [...(spread?.servers ?? [])];
  return {
    writes: servers.reduce((sum, [, { recent }]) => sum + recent, 0),
    used: servers.flatMap(([id, { recent }]) => (recent > 0 ? id : [])),
    unused: servers.flatMap(([id, { recent }]) => (recent > 0 ? [] : id)),
  };
}

export class UnusedServers {
  readonly #spreads: Spreads;
  readonly #circumstances: Circumstances;

  constructor(views: Views, circumstances: Circumstances) {
    this.#spreads = views.of(spreadsView);
    this.#circumstances = circumstances;
  }

  /** @returns the messages of its warnings. */
  async find(runs: OtherRuns, endTime: Micros): Promise<string[]> {
    const uneven = [...this.#spreads.all].filter(([, spread]) => this.#isUneven(spread, endTime));
    if (uneven.length === 0) return [];
    const { value: usual } = await runs.readBaseline(USED_SERVERS);
    const suspects = uneven.flatMap(([key, spread]) => {
      const count = usual?.get(key) ?? 0;
      return readRecent(spread).used.length < count ? { key, count } : [];
    });
    if (suspects.length === 0) return [];
    const until = endTime + TIMES.outage;
    const carryOut = async (run: LongRun): Promise<string[]> => {
      const listLacking = (): { spread: Spread; count: number }[] =>
        suspects.flatMap(({ key, count }) => {
          const spread = run.read(spreadsView).all.get(key);
          return spread !== undefined && readRecent(spread).used.length < count ? { spread, count } : [];
        });
      await run.waitUntil(until, () => listLacking().length === 0);
      return listLacking().flatMap(({ spread, count }) => {
        const { writes, used, unused } = readRecent(spread);
        if (writes < ROUNDS_MIN * count) return [];
        return (
          `${spread.caller} sent ${listWords(unused)} no work after the faults, and still used only ${listWords(used)} ` +
          `${describeMoment(until, endTime)}. Without faults, it spreads its work over ${count} replicas of ${spread.group}`
        );
      });
    };
    const name = JSON.stringify(["unused servers", suspects, until]);
    return (await runs.probeLongRun({ name, views: [spreadsView], carryOut }, [])).value ?? [];
  }

  #isUneven(spread: Spread, endTime: Micros): boolean {
    const { used, unused } = readRecent(spread);
    const isDue = (server: string): boolean => {
      const place = placeAt(spread.caller, server);
      return (
        (this.#circumstances.findLastingDamage(place, endTime) ?? this.#circumstances.findChange(place)) === undefined
      );
    };
    return used.length > 0 && unused.length > 0 && unused.every(isDue);
  }
}
