// Follows the regular work of services, and keeps only the gaps between two successes in which something went wrong.
//
// A *route* is one kind of work from one caller to one server. A *link* has all routes of such a pair. What is usual is known only
// after the run, from its baseline, so `downtime.ts` decides then how much of each gap counts.
import type { Micros } from "../../trace/record.ts";
import { findPauseMax } from "../times.ts";
import { Backlog, findOnset, PATIENCE_US, type Begun, type Trouble } from "./backlog.ts";
import { NO_RHYTHM, RhythmTally, type Rhythm } from "./rhythm.ts";
import { Opening, type SteadyRhythm } from "./steady.ts";
import { Candidates, type Evidence } from "./takeover.ts";

const REFUSED = "no connection";
const EARLY_BLOCKS_MAX = 64;

/** Each is a node, or a cluster for the messages among its own nodes. */
export interface Ends {
  readonly caller: string;
  readonly server: string;
}

/** The time between two successes. Plain data. */
export interface Gap {
  /** `-Infinity` before the first success. */
  readonly after: Micros;
  readonly to: Micros;
  /** True if `to` is only the end of what was seen. */
  readonly isOpen: boolean;
}

/** A gap of one route in which something went wrong. Plain data. */
export interface Interruption extends Gap, Trouble, Evidence {
  /** The start of other trouble that ended within the gap: a stopped process, a broken link, or a failing call of another kind. */
  readonly heldSince: Micros;
}

/** Plain data. */
export interface RouteHistory extends Ends {
  /** Before the first fault. */
  readonly calm: Rhythm;
  readonly interruptions: readonly Interruption[];
  /** The start of the first block that ended before its kind of work had begun; `Infinity` for none. */
  readonly startHeldSince: Micros;
}

/** Plain data. */
export interface KindHistory {
  /** By {@link nameRoute}. */
  readonly routes: ReadonlyMap<string, RouteHistory>;
  /** The long gaps in which no route had a success. The last one is open. */
  readonly silences: readonly Gap[];
}

/** The rhythm of a kind of work, and of each of its routes by {@link nameRoute}. Plain data. */
export interface WorkRhythm extends Rhythm {
  readonly routes: Readonly<Partial<Record<string, Rhythm>>>;
  readonly steady: SteadyRhythm;
}

export interface WorkAttempt extends Begun {
  readonly route: Route;
}

class Kind {
  readonly routes: Route[] = [];
  readonly tally = new RhythmTally();
  readonly opening = new Opening();
  readonly silences: Gap[] = [];
  calm = NO_RHYTHM;
}

class Link {
  readonly ends: Ends;
  /** {@link nameRoute} */
  readonly name: string;
  readonly routes = new Map<string, Route>();
  readonly backlog = new Backlog();
  readonly tally = new RhythmTally();
  calm = NO_RHYTHM;
  /** The busiest route that connects only when it has something to send. A failed connection is most likely its attempt. */
  connector: Route | undefined;
  /** The oldest attempt to connect that has no answer. */
  connecting: Begun | undefined;

  constructor(ends: Ends) {
    this.ends = ends;
    this.name = nameRoute(ends);
  }
}

export class Route {
  readonly kind: Kind;
  readonly link: Link;
  readonly backlog = new Backlog();
  readonly tally = new RhythmTally();
  readonly candidates = new Candidates();
  readonly interruptions: Interruption[] = [];
  calm = NO_RHYTHM;
  heldSince: Micros = Infinity;
  /** {@link RouteHistory.startHeldSince} */
  startHeldSince: Micros = Infinity;
  /** Its failures since its last success at which its caller had another server, and those after which the caller turned to one. */
  failures = { attempts: 0, followed: 0 };
  /** The successes after which its caller turned to another server. */
  followedSuccesses = 0;
  connectsOnDemand = false;
  /** Its successes since its previous interruption, and the numbers that the first and the last of them had within the kind. */
  readonly stint = { successes: 0, first: 0, last: 0 };

  constructor(kind: Kind, link: Link) {
    this.kind = kind;
    this.link = link;
  }

  describeGap(trouble: Trouble, end: Pick<Gap, "to" | "isOpen">): Interruption {
    const { successes, first, last } = this.stint;
    return {
      ...trouble,
      ...end,
      after: this.tally.lastAt,
      heldSince: this.heldSince,
      share: successes === 0 ? 0 : successes / (last - first + 1),
      candidates: this.candidates.read(end.to),
      afterFailures: { ...this.failures },
      afterSuccesses: { attempts: this.tally.successes, followed: this.followedSuccesses },
    };
  }
}

/** A time in which the routes between some ends cannot work. */
export interface Block {
  readonly since: Micros;
  readonly isBetween: (ends: Ends) => boolean;
  /** The node that does not run, if that is the cause. */
  readonly node?: string;
}

export class WorkLog {
  readonly #kinds = new Map<string, Kind>();
  /** By caller, and then by server. */
  readonly #links = new Map<string, Map<string, Link>>();
  /** By caller: its latest attempt that has ended, if that kind of work has several routes. */
  readonly #latest = new Map<string, { readonly route: Route; readonly time: Micros; readonly hasFailed: boolean }>();
  /** The first few blocks that have ended. They may have held up work before its first call. */
  readonly #earlyBlocks: Block[] = [];
  #hasFaults = false;

  findRoute(name: string, ends: Ends): Route {
    const links = this.#links.getOrInsertComputed(ends.caller, () => new Map<string, Link>());
    const link = links.getOrInsertComputed(ends.server, () => new Link(ends));
    let route = link.routes.get(name);
    if (route === undefined) {
      route = new Route(
        this.#kinds.getOrInsertComputed(name, () => new Kind()),
        link,
      );
      link.routes.set(name, route);
      route.kind.routes.push(route);
      for (const block of route.kind.tally.successes === 0 ? this.#earlyBlocks : [])
        if (isBlocked(route, block)) route.startHeldSince = Math.min(route.startHeldSince, block.since);
    }
    return route;
  }

  onFault(): void {
    if (this.#hasFaults) return;
    this.#hasFaults = true;
    const links = this.#listLinks();
    const routes = links.flatMap((link) => [...link.routes.values()]);
    for (const part of [...this.#kinds.values(), ...links, ...routes]) part.calm = part.tally.read();
  }

  /** @param options.connectsOnDemand  True for a protocol such as HTTP, whose clients connect only when they have something to send. */
  begin(attempt: WorkAttempt, { connectsOnDemand }: { readonly connectsOnDemand: boolean }): void {
    const { route } = attempt;
    const { link } = route;
    this.#noteReaction(link, attempt.begunAt);
    route.backlog.begin(attempt);
    link.backlog.begin(attempt);
    route.connectsOnDemand = connectsOnDemand;
    if (connectsOnDemand && route.tally.successes >= (link.connector?.tally.successes ?? 0)) link.connector = route;
  }

  succeed(attempt: WorkAttempt, time: Micros): void {
    const { route, begunAt } = attempt;
    const { kind, stint } = route;
    this.#noteAnswer(attempt, time);
    const trouble = route.backlog.settle(begunAt);
    if (this.#hasFaults) {
      const after = route.tally.lastAt;
      const isHeld = route.heldSince < time && time - after > PATIENCE_US;
      if (isHeld || findOnset(trouble, { after, to: time }, route.calm) < time) {
        route.interruptions.push(route.describeGap(trouble, { to: time, isOpen: false }));
        stint.successes = 0;
      }
      if (time - kind.tally.lastAt > findPauseMax(kind.calm.gapMax))
        kind.silences.push({ after: kind.tally.lastAt, to: time, isOpen: false });
    }
    this.#noteEnd(route, { time, hasFailed: false });
    route.heldSince = Infinity;
    if (route.failures.attempts > 0) route.failures = { attempts: 0, followed: 0 };
    route.candidates.clear();
    route.tally.addSuccess(begunAt, time);
    kind.tally.addSuccess(begunAt, time);
    kind.opening.add(time, route.link.name);
    stint.last = kind.tally.successes;
    if (stint.successes++ === 0) stint.first = stint.last;
    for (const other of kind.routes) if (other !== route) other.candidates.add(time);
  }

  /** A working server did nothing, as with a busy lock. */
  decline(attempt: WorkAttempt, time: Micros): void {
    attempt.route.backlog.drop(attempt);
    this.#noteAnswer(attempt, time);
  }

  fail(attempt: WorkAttempt, error: string, time: Micros): void {
    const { route, begunAt } = attempt;
    const { kind, link } = route;
    for (const { tally } of [kind, link, route]) tally.addError(begunAt, error);
    if (kind.calm.errors.includes(error)) return this.decline(attempt, time);
    this.#noteEnd(route, { time, hasFailed: true });
    route.backlog.fail(attempt, error);
    link.backlog.fail(attempt, error);
  }

  beginConnection({ caller, server }: Ends, time: Micros): void {
    const link = this.#links.get(caller)?.get(server);
    if (link === undefined) return;
    this.#noteReaction(link, time);
    if (link.connecting !== undefined && link.backlog.has(link.connecting)) return;
    link.connecting = { begunAt: time };
    link.backlog.begin(link.connecting);
    link.connector?.backlog.begin(link.connecting);
  }

  endConnection({ caller, server }: Ends, end: { readonly time: Micros; readonly isAccepted: boolean }): void {
    const link = this.#links.get(caller)?.get(server);
    const attempt = link?.connecting;
    if (link === undefined || attempt === undefined) return;
    link.connecting = undefined;
    if (!end.isAccepted && link.connector) this.#noteEnd(link.connector, { time: end.time, hasFailed: true });
    for (const { backlog } of [link, ...link.routes.values()]) {
      if (!end.isAccepted) backlog.fail(attempt, REFUSED);
      // After a slow connection, the wait goes on until a call succeeds.
      else if (end.time - attempt.begunAt <= link.calm.latency + PATIENCE_US) backlog.drop(attempt);
    }
  }

  /** A block has ended just now. */
  endBlock(block: Block): void {
    if (this.#earlyBlocks.length < EARLY_BLOCKS_MAX) this.#earlyBlocks.push(block);
    for (const { routes } of this.#listLinks())
      for (const route of routes.values())
        if (isBlocked(route, block)) route.heldSince = Math.min(route.heldSince, block.since);
  }

  readRhythm(name: string): WorkRhythm {
    const { tally, opening, routes } = this.#kinds.get(name) ?? new Kind();
    const whole = tally.read();
    const parts = routes.map((route) => [route.link.name, route.tally.read()] as const);
    return { ...whole, routes: Object.fromEntries(parts), steady: opening.leaveOut(whole, parts) };
  }

  /** @param blocks  Those that still last. @returns the history of each kind, by its name. */
  read(now: Micros, blocks: readonly Block[]): Map<string, KindHistory> {
    const readRoute = (route: Route): [string, RouteHistory] => {
      const { ends } = route.link;
      const starts = [
        route.heldSince,
        ...blocks.flatMap((block) => (isBlocked(route, block) ? block.since : [])),
        ...this.#listLinksOf(ends.caller)
          .filter((link) => canHoldUp(link, route))
          .map((link) => findLinkOnset(link, link.backlog.read(), now))
          .filter((onset) => onset < now),
      ];
      const open = route.describeGap(route.backlog.read(), { to: now, isOpen: true });
      const interruptions = [...route.interruptions, { ...open, heldSince: Math.min(...starts) }];
      return [nameRoute(ends), { ...ends, calm: route.calm, interruptions, startHeldSince: route.startHeldSince }];
    };
    return new Map(
      [...this.#kinds].map(([name, { routes, silences, tally }]) => [
        name,
        {
          routes: new Map(routes.map(readRoute)),
          silences: [...silences, { after: tally.lastAt, to: now, isOpen: true }],
        },
      ]),
    );
  }

  #noteEnd(route: Route, { time, hasFailed }: { readonly time: Micros; readonly hasFailed: boolean }): void {
    if (route.kind.routes.length < 2) return;
    this.#latest.set(route.link.ends.caller, { route, time, hasFailed });
    const isOtherServer = ({ link }: Route): boolean =>
      link !== route.link && link.ends.caller === route.link.ends.caller;
    if (hasFailed && route.kind.routes.some(isOtherServer)) route.failures.attempts++;
  }

  /** The caller of a link begins to use it. */
  #noteReaction(link: Link, time: Micros): void {
    const latest = this.#latest.get(link.ends.caller);
    if (latest === undefined || time - latest.time > PATIENCE_US) return;
    const { route, hasFailed } = latest;
    if (canHoldUp(link, route)) return;
    this.#latest.delete(link.ends.caller);
    if (hasFailed) route.failures.followed++;
    else route.followedSuccesses++;
  }

  /** Any answer ends the trouble of its link. That trouble may have held up the caller's other work. */
  #noteAnswer({ route: { link }, begunAt }: WorkAttempt, time: Micros): void {
    const onset = findLinkOnset(link, link.backlog.settle(begunAt), time);
    link.tally.addSuccess(begunAt, time);
    if (!this.#hasFaults || onset >= time) return;
    for (const { routes } of this.#listLinksOf(link.ends.caller))
      for (const route of routes.values())
        if (canHoldUp(link, route)) route.heldSince = Math.min(route.heldSince, onset);
  }

  #listLinksOf(caller: string): Link[] {
    return [...(this.#links.get(caller)?.values() ?? [])];
  }

  #listLinks(): Link[] {
    return [...this.#links.keys()].flatMap((caller) => this.#listLinksOf(caller));
  }
}

export function nameRoute({ caller, server }: Ends): string {
  return `${caller} ${server}`;
}

function findLinkOnset({ tally, calm }: Link, trouble: Trouble, to: Micros): Micros {
  return findOnset(trouble, { after: tally.lastAt, to }, calm);
}

/** A caller that connects on demand shows by its own attempts whether it has missed a stopped server. */
function isBlocked({ link: { ends }, connectsOnDemand }: Route, { node, isBetween }: Block): boolean {
  return isBetween(ends) && !(connectsOnDemand && node === ends.server);
}

/** The trouble of one shard is not that of the others. */
function canHoldUp(link: Link, route: Route): boolean {
  return link === route.link || !route.kind.routes.some((other) => other.link === link);
}
