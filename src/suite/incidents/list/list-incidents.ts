// The built-in incidents of a scenario: each row of the tables in this folder and in the packs, for each subject that it fits.
import type { IncidentParts } from "../../../lab/pack/incident-kind.ts";
import type { Pack } from "../../../lab/pack/pack.ts";
import type { Site } from "../../../survey/survey.ts";
import type { FaultAction } from "../../../sim/faults/actions.ts";
import type { Micros } from "../../../trace/record.ts";
import { formatDuration, parseDuration } from "../../../text/units.ts";
import { listWords } from "../../../text/words.ts";
import { Permit, type Permission } from "../../../plans/permit.ts";
import type { SearchedScenario } from "../../../plans/variations.ts";
import { formatLength, type Incident } from "../incident.ts";
import { CLUSTER_ROWS } from "./cluster-rows.ts";
import { CONTROLLER_ROW, DEPENDENCY_ROWS } from "./dependency-rows.ts";
import { stretch } from "./lengths.ts";
import { listMemberRows, MEMBER_NAMES } from "./member-rows.ts";
import type { Row } from "./row.ts";
import { CLIENTS_ROW, listServiceRows, SERVICE_NAMES } from "./service-rows.ts";
import { listSplitRows, SPLIT_NAMES } from "./split-rows.ts";
import { Subjects, type Dependency, type Service, type SurveyedSubject } from "./subjects.ts";
import { listUpgrades, UPGRADE_NAME } from "./upgrades.ts";
import { CALL_NAMES, listCallRows } from "./call-rows.ts";
import { STORM_ROW } from "../../../lab/scenario/suite-schema.ts";

const CLOCK_STEP: Micros = 1_000_000;

/** The names of the rows that this file builds itself. */
const NAMES = {
  clock: "a clock is set back",
  firstElection: "{target} is killed in its first election",
  firstConnection: "the first connections are reset",
} as const;

/** The permission that a family needs of its victim. Any other only stalls it. */
const NEEDS: Partial<Record<FaultAction["family"], Permission>> = {
  deployments: "mayStop",
  kills: "mayEnd",
  "power-loss": "mayEnd",
  clocks: "mayEnd",
};

/** Empty for a scenario without a service and without a cluster. */
export function listIncidents(searched: SearchedScenario): Incident[] {
  const { scenario } = searched.template;
  const limits = new Permit(scenario, searched.survey);
  const { dependencies, unconnected, services, clusters, groups, controllers, contenders, abandoned } = new Subjects(
    searched,
    limits,
  );
  const list = new IncidentList(limits, scenario.catalog.packs);
  const incidents = [
    ...clusters.flatMap((cluster) =>
      list.create(CLUSTER_ROWS, cluster).map((incident) => ({ ...incident, leader: cluster })),
    ),
    ...groups.flatMap((group) => list.create(listMemberRows(group), group)),
    ...controllers.flatMap((controller) => list.ofController(controller)),
    ...dependencies.flatMap((dependency) => list.ofDependency(dependency)),
    ...unconnected.flatMap((dependency) =>
      list
        .ofDependency(dependency)
        .filter(({ id }) => id.startsWith("outage "))
        .map((incident) => ({ ...incident, obstacle: `no work uses ${incident.target}` })),
    ),
    ...services.flatMap((service) => list.ofService(listServiceRows(service), service)),
    ...contenders.flatMap((service) => list.ofService(listSplitRows(service), service)),
    ...(abandoned === undefined
      ? []
      : list.create([CLIENTS_ROW], abandoned).map((incident) => ({ ...incident, target: "" }))),
    ...list.ofClocks(services),
    // Clients wait for the start-up, and their set-up may not fail.
    ...(scenario.workload.length > 0 ? [] : list.ofStartUp(services, searched.survey.sites)),
  ];
  incidents.push(...listUpgrades(scenario, incidents));
  // A dependency may be a cluster too, and both have a rolling restart.
  return incidents.filter(({ name }, i) => incidents.findIndex((other) => other.name === name) === i);
}

/** The names that a built-in incident may have, in which `{target}` stands for the name of any nodes. */
export function listIncidentNames(packs: readonly Pack[]): string[] {
  const ofPacks = packs.flatMap(({ incidents = [] }) => incidents);
  const rows = [...CLUSTER_ROWS, ...DEPENDENCY_ROWS, CONTROLLER_ROW, ...ofPacks, CLIENTS_ROW];
  return [
    STORM_ROW,
    UPGRADE_NAME,
    ...rows.map(({ name }) => name),
    ...MEMBER_NAMES,
    ...SERVICE_NAMES,
    ...SPLIT_NAMES,
    ...Object.values(NAMES),
    ...Object.values(CALL_NAMES),
    ...[...DEPENDENCY_ROWS.map(({ name }) => name), ...Object.values(CALL_NAMES)].map((name) =>
      name.replace("{target}", nameController),
    ),
  ];
}

function nameController(target: string): string {
  return `the controller ${target}`;
}

class IncidentList {
  readonly #limits: Permit;
  readonly #packs: readonly Pack[];

  constructor(limits: Permit, packs: readonly Pack[]) {
    this.#limits = limits;
    this.#packs = packs;
  }

  ofDependency(dependency: Dependency): Incident[] {
    const { program = "", hasConnections, users, sites } = dependency;
    const own = this.#packs.flatMap(({ incidents = [] }) =>
      incidents.filter(({ programs }) => programs.includes(program)),
    );
    const rows: Row<Dependency>[] = [
      ...DEPENDENCY_ROWS.map((row) => {
        const other = own.find(({ kind }) => kind === row.kind);
        return other === undefined ? row : { ...row, ...other, otherRemedies: row.remedies };
      }),
      ...own.filter(({ kind }) => DEPENDENCY_ROWS.every((row) => row.kind !== kind)),
      ...listCallRows(dependency, this.#packs.map(({ callErrors }) => callErrors?.[program]).find(Boolean)),
    ];
    const possible = rows.filter(({ needsConnections }) => hasConnections || needsConnections !== true);
    const aimed = possible.map((row) => ({ aim: "connection" as const, variesLength: true, ...row }));
    return this.create(aimed, dependency, users).map((incident) => ({ ...incident, isUnused: sites.length === 0 }));
  }

  /** That it is part of a cluster is a guess. So if members call it, it also gets the rows of any dependency. */
  ofController(controller: Dependency): Incident[] {
    const { target, users } = controller;
    const plain = users.length === 0 ? [] : this.ofDependency({ ...controller, target: nameController(target) });
    return [...this.create([CONTROLLER_ROW], controller), ...plain.map((incident) => ({ ...incident, target }))];
  }

  ofService(rows: readonly Row<Service>[], service: Service): Incident[] {
    const { isAtHolder, leader, sites } = service;
    const aim = { isAtHolder, ...(leader && { leader }), isUnused: sites.length === 0 };
    return this.create(rows, service).map((incident) => ({ ...incident, ...aim }));
  }

  /** One incident for all services. */
  ofClocks(services: readonly Service[]): Incident[] {
    const readers = services.filter(({ readsClock }) => readsClock);
    const permitted = readers.filter(({ nodes: [node = ""] }) =>
      this.#limits.permits({ family: "clocks", kind: "step", needs: "mayEnd" }, node),
    );
    const [first, ...others] = permitted.length > 0 ? permitted : readers;
    if (first === undefined) return [];
    const names = listWords([first, ...others].map(({ target }) => target));
    const row: Row<Service> = {
      kind: "clock",
      name: NAMES.clock,
      title: `a clock of ${names} is set back by ${formatLength(CLOCK_STEP)} for good`,
      families: ["clocks"],
      length: "none",
      faults: ({ victim }) => [
        {
          kind: "step",
          nodes: [victim, ...others.flatMap(({ nodes }) => nodes.slice(0, 1))],
          by: `-${formatDuration(CLOCK_STEP)}`,
        },
      ],
      position: "last",
      isEarly: true,
      aim: "before-write",
    };
    return this.ofService([row], first).map((incident) => ({ ...incident, target: "" }));
  }

  /** @param recurring  All sites of the survey. */
  ofStartUp(services: readonly Service[], recurring: readonly Site[]): Incident[] {
    const common = { position: "first", isEarly: true, aim: "any-time" } as const;
    // An election begins with a write, which may leave a lock without an expiry. One that is not made again belongs to the set-up.
    const elections = services.flatMap((service) => {
      const site = service.starts[0]?.firstWrites.find((name) => recurring.some((usual) => usual.name === name));
      if (site === undefined || !service.hasRole) return [];
      const row: Row<Service> = {
        ...common,
        kind: "first-election",
        name: NAMES.firstElection,
        families: ["kills"],
        length: "restart",
        // Any of the replicas may win.
        faults: ({ length }, { nodes }) =>
          nodes.map((_, i) => ({ kind: "kill", at: { after: site, nth: i + 1 }, for: length })),
      };
      return this.create([row], service);
    });

    const all = services.flatMap(({ starts }) => starts.flatMap(({ dependencies }) => dependencies));
    const links = all.filter(({ node }) => this.#limits.findPermissions(node).mayStall);
    const [service] = services;
    if (links[0] === undefined || service === undefined) return elections;
    const row: Row<SurveyedSubject> = {
      ...common,
      kind: "first-connection",
      name: NAMES.firstConnection,
      families: ["losses"],
      length: "none",
      faults: () => links.map(({ firstSite }) => ({ kind: "reset", at: { before: firstSite } })),
    };
    const { node } = links[0];
    const connections = this.create([row], { ...service, target: node, nodes: [node] });
    return [...elections, ...connections.map((incident) => ({ ...incident, target: "" }))];
  }

  create<Subject extends SurveyedSubject>(
    rows: readonly Row<Subject>[],
    subject: Subject,
    users: readonly string[] = [],
  ): Incident[] {
    return rows.filter(({ fits }) => fits?.(subject) !== false).map((row) => this.#createOne(row, subject, users));
  }

  #permitsWay(kind: string, node: string): boolean {
    return this.#limits.permits({ family: "losses", kind, needs: "mayStall" }, node);
  }

  #createOne<Subject extends SurveyedSubject>(row: Row<Subject>, subject: Subject, users: readonly string[]): Incident {
    const { kind, name, title = name, remedies, otherRemedies, unless, aim } = row;
    const { position, reconnectResets, isEarly, restartsUsers, timingsMax, hitCalls, namesVictim, surgingGroup } = row;
    const { target } = subject;
    const fill = (text: string): string => text.replaceAll("{target}", target).replaceAll("{victim}", subject.victim);
    const draftFaults: Incident["draftFaults"] = (victim, written, timing = 1) =>
      row.faults(createParts(victim, written, users), subject, timing);
    const length = typeof row.length === "string" ? subject.lengths[row.length] : row.length(subject);
    const kinds = draftFaults("", "1s").map((fault) => fault.kind);
    const permits = (node: string, needs = NEEDS): boolean =>
      row.families.every((family) =>
        kinds.every((fault) => this.#limits.permits({ family, kind: fault, needs: needs[family] ?? "mayStall" }, node)),
      );
    const nodes = subject.nodes.filter((node) => permits(node));
    const obstacle = permits(subject.nodes[0] ?? "", {})
      ? "it would lose data, which needs explore: { allow: [data-loss] }"
      : "the scenario does not permit its fault";
    return {
      id: `${kind} ${target}`,
      name: fill(name),
      replaces: row.replaces?.map(fill),
      target,
      describe: (text) => fill(title.replaceAll("{target}", subject.label ?? target)).replaceAll("{length}", text),
      ...(nodes.length === 0 && { obstacle }),
      nodes,
      sites: aim === "any-time" ? [] : rankSites(row.sites?.(subject) ?? subject.sites, aim),
      strikesBefore: aim === "before-write",
      length,
      lengthMax: row.variesLength === true && length > 0 ? stretch(length) : undefined,
      draftFaults,
      draftPrelude: (timing, written) => row.prelude?.(createParts("", written, users), subject, timing),
      hitCalls,
      ways: row.ways?.filter(({ fault }) => subject.nodes.some((node) => this.#permitsWay(fault.kind, node))),
      watch: row.watch,
      users,
      namesVictim,
      surgingGroup,
      sparesLeader: row.sparesLeader,
      takesTurns: row.takesTurns,
      awaitsReaction: row.awaitsReaction,
      position,
      reconnectResets,
      isEarly,
      restartsUsers,
      timingsMax,
      remedies: [remedies ?? [], otherRemedies ?? []].flat(),
      unless: unless && fill(unless),
    };
  }
}

function createParts(victim: string, length: string, users: readonly string[]): IncidentParts {
  const scale = (factor: number): string =>
    formatDuration(Math.max(1, Math.round((factor * (parseDuration(length) ?? 0)) / 1_000)) * 1_000);
  return { victim, length, scale, users };
}

/** The calls that the user's checks name come first. Writes under a lock follow, then effects, a leader's work, and what is frequent. */
function rankSites(sites: readonly Site[], aim: Row<never>["aim"]): Site[] {
  const listMerits = ({ isChecked, mayWait, permitMs, isEffect, isOfOneNode, count }: Site): number[] => {
    const first = aim === "blocked-call" ? [mayWait, isChecked] : [isChecked, aim === "connection" && mayWait];
    return [...first, permitMs !== undefined, isEffect, isOfOneNode, count].map((merit) => Number(merit ?? 0));
  };
  return sites.toSorted((a, b) => {
    const others = listMerits(a);
    const leads = listMerits(b).map((merit, i) => merit - (others[i] ?? 0));
    return leads.find((lead) => lead !== 0) ?? 0;
  });
}
