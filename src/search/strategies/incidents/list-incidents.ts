// The incidents of a stack, with the lengths that its survey suggests.
import { findDefinition } from "../../../lab/catalog/lookups.ts";
import { createNodeNames } from "../../../lab/scenario/check-calls.ts";
import type { NodeSurvey, ServiceGroup, Site } from "../../../runner/survey/survey.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration } from "../../../trace/units.ts";
import { listWords } from "../../../trace/words.ts";
import type { SearchAction } from "../sites/actions.ts";
import { outlast } from "../sites/fault-lengths.ts";
import { ActionLimits } from "../sites/search-space.ts";
import type { SearchedScenario } from "../sites/variations.ts";
import { formatLength, type FaultDraft, type Incident } from "./incident.ts";

const SECOND: Micros = 1_000_000;
const LENGTHS = {
  restart: 5 * SECOND,
  silence: 10 * SECOND,
  /** A run without faults shows no retries. Most clients that ever give up do so within this time. */
  outageMin: 30 * SECOND,
  /** For a program that shows neither a lock nor a timer. */
  lease: 10 * SECOND,
  /** A longer timer is more likely the period of a job than a lease. */
  timerMax: 60 * SECOND,
  lockMax: 300 * SECOND,
  intervalMax: 300 * SECOND,
  /** Most clients first try to connect again within this time. */
  reconnect: 5 * SECOND,
  clockStep: SECOND,
} as const;

/** The worker of a queue has about three connections, and each is to be hit. */
const RECONNECT_RESETS = 4;

type Permission = Pick<SearchAction, "family" | "kind" | "needs">;

const RESTART: Permission = { family: "deployments", kind: "restart", needs: "mayStop" };
const KILL: Permission = { family: "kills", kind: "kill", needs: "mayEnd" };
const RESET: Permission = { family: "losses", kind: "reset", needs: "mayStall" };
const HALF_OPEN: Permission = { ...RESET, kind: "half-open" };
const CUT: Permission = { family: "partitions", kind: "partition", needs: "mayStall" };
const PAUSE: Permission = { family: "pauses", kind: "pause", needs: "mayStall" };
const STEP: Permission = { family: "clocks", kind: "step", needs: "mayEnd" };

type Template = Pick<Incident, "name" | "describe" | "length" | "draftFaults" | "position" | "reconnectResets"> & {
  /** The first word of its id. */
  readonly kind: string;
  readonly needs: readonly Permission[];
};

/** Empty for a scenario without a Node.js service, and for a cluster, which has tactics of its own. */
export function listIncidents(searched: SearchedScenario): Incident[] {
  const { service, cluster } = searched.survey;
  const members = cluster?.standing === "subject" ? [...cluster.peers, ...cluster.gateways] : [];
  const isOnlyMember = ({ node, dependencies }: ServiceGroup): boolean =>
    [node, ...dependencies.map((dependency) => dependency.node)].every((id) => members.includes(id));
  const services = service?.groups.filter((group) => !isOnlyMember(group)) ?? [];
  if (services.length === 0 || (members.length > 0 && cluster?.operations === "history")) return [];
  return new IncidentList(searched, services).list();
}

/** The longest time for which one node may keep others waiting: the lifetime of a lock, or else the longest timer. */
export function findLease({ survey: { nodes, durations } }: SearchedScenario): Micros {
  const lock = Math.min(LENGTHS.lockMax, 1_000 * Math.max(0, ...nodes.map(({ lockMs = 0 }) => lockMs)));
  return lock || Math.max(LENGTHS.lease, ...durations.filter((duration) => duration <= LENGTHS.timerMax));
}

class IncidentList {
  readonly #searched: SearchedScenario;
  readonly #services: readonly ServiceGroup[];
  readonly #limits: ActionLimits;
  readonly #pastLease: Micros;

  constructor(searched: SearchedScenario, services: readonly ServiceGroup[]) {
    this.#searched = searched;
    this.#limits = new ActionLimits(searched.template.scenario, searched.survey);
    this.#pastLease = outlast(findLease(searched));
    const rank = ({ node }: ServiceGroup): number => Number(this.#findRole(node) === undefined);
    this.#services = services.toSorted((a, b) => rank(a) - rank(b));
  }

  list(): Incident[] {
    const { nodeList, workload } = this.#searched.template.scenario;
    const dependencies = nodeList.memberIds.filter((id) => this.#listUsers(id).length > 0);
    return [
      ...dependencies.flatMap((node) => this.#listOfDependency(node)),
      ...this.#listUnconnected(),
      ...this.#services.flatMap(({ node }) => this.#listOfService(node)),
      ...this.#listClockSteps(),
      // Clients wait for the start-up, and their set-up may not fail.
      ...(workload.length > 0 ? [] : [...this.#listFirstElections(), ...this.#listFirstConnections()]),
    ];
  }

  #listOfDependency(node: string): Incident[] {
    const nodes = this.#listGroup(node);
    const users = this.#listUsers(node);
    const target = this.#name(node);
    const name = nodes.length > 1 ? `one node of ${target}` : node;
    const links = (victim: string): string[][] => users.map((user) => [user, victim]);
    const reset = (victim: string): FaultDraft => ({ kind: "reset", links: links(victim) });
    const cut = (victim: string, length: string): FaultDraft => {
      return { kind: "partition", shape: "split", groups: [users, [victim]], for: length };
    };
    const outage = Math.max(LENGTHS.outageMin, this.#pastLease, outlast(this.#findRarestInterval()));
    const mayKill = this.#limits.permits(KILL, node);
    const absence = mayKill ? "down" : "unreachable";
    const templates: Template[] = [
      {
        kind: "restart",
        name: `${target} restarts`,
        describe: (length) => `${name} restarts in ${length}`,
        needs: [RESTART],
        length: LENGTHS.restart,
        draftFaults: (victim, length) => [{ kind: "restart", node: victim, how: "stop", down: length }],
      },
      {
        kind: "outage",
        name: `${target} is ${absence}`,
        describe: (length) => `${name} is ${absence} for ${length}`,
        needs: mayKill ? [KILL] : [RESET, CUT],
        length: outage,
        draftFaults: (victim, length) =>
          mayKill ? [{ kind: "kill", node: victim, for: length }] : [reset(victim), cut(victim, length)],
      },
      {
        kind: "reset",
        name: `connections to ${target} are reset`,
        describe: () => `connections to ${name} are reset`,
        needs: [RESET],
        length: 0,
        draftFaults: (victim) => [reset(victim)],
      },
      {
        // As when a machine is replaced: nothing closes the old connections, and only a client that sends on one learns of its end.
        kind: "silence",
        name: `connections to ${target} go silent`,
        describe: (length) => `connections to ${name} go silent for ${length}`,
        needs: [HALF_OPEN, CUT],
        length: LENGTHS.silence,
        draftFaults: (victim, length) => [
          { kind: "half-open", links: links(victim), end: "server", how: "reset" },
          cut(victim, length),
        ],
      },
    ];
    const isBetween = ({ from, to }: Site): boolean =>
      (users.includes(from) && nodes.includes(to)) || (users.includes(to) && nodes.includes(from));
    const sites = this.#rankSites(isBetween);
    // A blocked call is what a connection is doing most of the time, and the hardest to recover.
    sites.sort((a, b) => Number(b.mayWait ?? 0) - Number(a.mayWait ?? 0));
    // A blocked call or a subscription must be restored on the next connection. A proxy without a server accepts that, and drops it too.
    if (sites.some(({ mayWait, type }) => mayWait === true || type === "write"))
      templates.push({
        kind: "reconnect",
        name: `reconnects to ${target} are reset too`,
        describe: () => `reconnects to ${name} are reset too`,
        needs: [RESET],
        length: LENGTHS.reconnect,
        reconnectResets: RECONNECT_RESETS,
        draftFaults: (victim) => [reset(victim)],
      });
    const possible = templates.slice(this.#isOutside(node) ? 1 : 0);
    return possible.map((template) => ({ ...this.#create(template, node, sites), isUnused: sites.length === 0 }));
  }

  /** A pool connects at its first query, so a load that makes none never shows its database. That gets one row, which says so. */
  #listUnconnected(): Incident[] {
    const { template, survey } = this.#searched;
    return template.scenario.nodeList.groups.flatMap(({ spec, ids }) => {
      const [node = ""] = ids;
      const hasTraffic = survey.sites.some(({ from, to }) => ids.includes(from) !== ids.includes(to));
      const isServer = spec.run === undefined && this.#limits.permits(CUT, node);
      if (!isServer || hasTraffic || this.#listUsers(node).length > 0) return [];
      const outages = this.#listOfDependency(node).filter(({ id }) => id.startsWith("outage "));
      return outages.map((incident) => ({ ...incident, obstacle: `no work uses ${incident.target}` }));
    });
  }

  /** Upkeep that runs every few minutes must meet an outage too. Under a workload, those minutes would cost too many requests. */
  #findRarestInterval(): Micros {
    const { template, survey } = this.#searched;
    const intervals = template.scenario.workload.length > 0 ? [] : survey.service?.intervals;
    return intervals?.findLast((interval) => interval <= LENGTHS.intervalMax) ?? 0;
  }

  #listOfService(node: string): Incident[] {
    const nodes = this.#listGroup(node);
    const role = this.#findRole(node);
    const target = this.#name(node);
    const name = nodes.length > 1 ? `${role ?? "one replica"} of ${target}` : node;
    const down = nodes.length > 1 ? this.#pastLease : LENGTHS.restart;
    const templates: Template[] = [
      {
        kind: "kill",
        name: `${target} is killed`,
        describe: (length) => `${name} is killed for ${length}`,
        needs: [KILL],
        length: down,
        draftFaults: (victim, length) => [{ kind: "kill", node: victim, for: length }],
      },
      {
        kind: "pause",
        name: `${target} is paused`,
        describe: (length) => `${name} is paused for ${length}`,
        needs: [PAUSE],
        length: this.#pastLease,
        draftFaults: (victim, length) => [{ kind: "pause", node: victim, for: length }],
      },
      {
        kind: "cut",
        name: `${target} is cut off`,
        describe: (length) => `${name} is cut off for ${length}`,
        needs: [CUT],
        length: this.#pastLease,
        draftFaults: (victim, length) => [{ kind: "partition", shape: "isolate", node: victim, for: length }],
      },
    ];
    return templates.map((template) => this.#createAtWorker(template, node));
  }

  /** One incident for all services. */
  #listClockSteps(): Incident[] {
    const readers = this.#services.filter(({ node }) => this.#listSurveys(node).some(({ gaps }) => "clock" in gaps));
    const permitted = readers.filter(({ node }) => this.#limits.permits(STEP, node));
    const [first, ...others] = (permitted.length > 0 ? permitted : readers).map(({ node }) => node);
    if (first === undefined) return [];
    const names = listWords([first, ...others].map((node) => this.#name(node)));
    const template: Template = {
      kind: "clock",
      name: "a clock is set back",
      describe: () => `a clock of ${names} is set back by ${formatLength(LENGTHS.clockStep)} for good`,
      needs: [STEP],
      length: 0,
      position: "last",
      draftFaults: (victim) => [
        { kind: "step", nodes: [victim, ...others], by: `-${formatDuration(LENGTHS.clockStep)}` },
      ],
    };
    return [{ ...this.#createAtWorker(template, first), target: "" }];
  }

  /** An election begins with a write, which may leave a lock without an expiry. One that is not made again belongs to the set-up. */
  #listFirstElections(): Incident[] {
    return this.#services.flatMap(({ node, firstWrites }) => {
      const site = firstWrites.find((name) => this.#searched.survey.sites.some((usual) => usual.name === name));
      if (site === undefined || this.#findRole(node) === undefined) return [];
      const template: Template = {
        kind: "first-election",
        name: `${this.#name(node)} is killed in its first election`,
        describe: () => `${this.#name(node)} is killed in its first election`,
        needs: [KILL],
        length: LENGTHS.restart,
        position: "first",
        // Any of the replicas may win.
        draftFaults: (_victim, length) =>
          this.#listGroup(node).map((_, i) => ({
            kind: "kill",
            at: { after: site, nth: i + 1 },
            for: length,
          })),
      };
      return this.#create(template, node, []);
    });
  }

  #listFirstConnections(): Incident[] {
    const all = this.#services.flatMap(({ dependencies }) => dependencies);
    const links = all.filter(({ node }) => this.#limits.findPermissions(node).mayStall);
    if (links[0] === undefined) return [];
    const template: Template = {
      kind: "first-connection",
      name: "the first connections are reset",
      describe: () => "the first connections are reset",
      needs: [RESET],
      length: 0,
      position: "first",
      draftFaults: () => links.map(({ firstSite }) => ({ kind: "reset", at: { before: firstSite } })),
    };
    return [{ ...this.#create(template, links[0].node, []), target: "" }];
  }

  /** Aims at the replica that leads or holds a lock, if the service has one. */
  #createAtWorker(template: Template, node: string): Incident {
    const isAtHolder = this.#listSurveys(node).some(({ hasLed, hasLock }) => hasLed || hasLock === true);
    const sites = this.#listOwnSites(node);
    return { ...this.#create(template, node, sites), isAtHolder, isUnused: sites.length === 0 };
  }

  #create({ kind, needs, ...template }: Template, node: string, sites: readonly Site[]): Incident {
    const nodes = this.#listGroup(node).filter((id) => needs.every((need) => this.#limits.permits(need, id)));
    const target = this.#name(node);
    const incident = { ...template, id: `${kind} ${target}`, target, nodes, sites };
    if (nodes.length > 0) return incident;
    const losesData = needs.every((need) => this.#limits.permits({ ...need, needs: "mayStall" }, node));
    const obstacle = losesData
      ? "it would lose data, which needs explore: { allow: [data-loss] }"
      : "the scenario does not permit its fault";
    return { ...incident, obstacle };
  }

  #findRole(node: string): string | undefined {
    const surveys = this.#listSurveys(node);
    if (surveys.some(({ hasLed }) => hasLed)) return "the leader";
    if (surveys.some(({ hasLock }) => hasLock)) return "the lock holder";
    const isSolo = ({ isOfOneNode, contested }: Site): boolean => isOfOneNode === true && contested === "write";
    return this.#listOwnSites(node).some(isSolo) ? "the leader" : undefined;
  }

  #listOwnSites(node: string): Site[] {
    const nodes = this.#listGroup(node);
    const own = this.#rankSites(({ from }) => nodes.includes(from));
    return own.length > 0 ? own : this.#rankSites(({ to }) => nodes.includes(to));
  }

  /** Writes under a lock come first, then the work of a leader, and then what is frequent. */
  #rankSites(isWanted: (site: Site) => boolean): Site[] {
    const rank = ({ permitMs, isOfOneNode }: Site): number => (permitMs === undefined ? Number(isOfOneNode ?? 0) : 2);
    return this.#searched.survey.sites
      .filter((site) => site.from !== site.to && site.count > 1 && isWanted(site))
      .sort((a, b) => rank(b) - rank(a) || b.count - a.count);
  }

  /** The nodes of the services that connect to this node's group. */
  #listUsers(node: string): string[] {
    const users = this.#services.filter(({ dependencies }) => dependencies.some((used) => used.node === node));
    return users.flatMap((user) => this.#listGroup(user.node));
  }

  #listGroup(node: string): readonly string[] {
    return this.#limits.findPermissions(node).group;
  }

  #listSurveys(node: string): NodeSurvey[] {
    return this.#searched.survey.nodes.filter(({ id }) => this.#listGroup(node).includes(id));
  }

  #name(node: string): string {
    return (this.#listGroup(node).length > 1 && createNodeNames(this.#searched.template.scenario)(node)[1]) || node;
  }

  /** True for a stand-in of another company's service, whose restarts nobody sees. */
  #isOutside(node: string): boolean {
    const { scenario } = this.#searched.template;
    const group = scenario.nodeList.members.find(({ id }) => id === node)?.group;
    if (group === undefined || group.run !== undefined) return false;
    return findDefinition(scenario, group.program)?.atEnd?.(group.config) === "is-outside";
  }
}
