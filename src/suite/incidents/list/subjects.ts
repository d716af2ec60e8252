// Finds the subjects of incidents in the survey of a scenario: its services, the nodes that those call, and its clusters.
import { findDefinition, findWorkload } from "../../../lab/pack/lookups.ts";
import type { ProgramDefinition } from "../../../lab/pack/program.ts";
import type { Scenario } from "../../../lab/scenario/model.ts";
import type { NodeGroup } from "../../../lab/scenario/nodes.ts";
import { isProjectProgram } from "../../../lab/scenario/project-program.ts";
import { hasGenerator } from "../../../lab/scenario/timeline.ts";
import { findLoad } from "../../../model/failover.ts";
import { findServiceLead, listLedGroups, listTalkingGroups } from "../../../model/groups.ts";
import { findLossAtEnd } from "../../../model/storage.ts";
import { isAudited } from "../audited-table.ts";
import type { NodeSurvey, ServiceGroup, Site, Survey } from "../../../survey/survey.ts";
import { GRACE } from "../../../sim/faults/process/outage.ts";
import { runSameProgram } from "../../../topology/clusters.ts";
import type { LeaderEvidence } from "../../../topology/leadership.ts";
import type { Micros } from "../../../trace/record.ts";
import type { Permit } from "../../../plans/permit.ts";
import type { SearchedScenario } from "../../../plans/variations.ts";
import { findBriefPause, findLengths, outlastFailover, outlastTakeover, type Lengths } from "./lengths.ts";
import { labelNodes, listReplicas, nameNodes, type Replicas } from "./replicas.ts";
import type { Incident } from "../incident.ts";
import type { Subject } from "./row.ts";
import { planDeployment, type Deployment } from "./deployment.ts";

export interface SurveyedSubject extends Subject {
  /** Its name in a title, if that differs from its target. */
  readonly label?: string | undefined;
  /** Its recurring calls. */
  readonly sites: readonly Site[];
  readonly lengths: Lengths;
  /** True if it is a program of the project that writes files. */
  readonly writesFiles: boolean;
}

export interface Dependency extends SurveyedSubject {
  /** Of a pack. */
  readonly program: string | undefined;
  readonly users: readonly string[];
  /** Those that a deployment may stop, and the longest time that they get for it. */
  readonly stoppableUsers: readonly string[];
  readonly stopGrace: Micros;
  /** False if programs on ports call it, by messages. */
  readonly hasConnections: boolean;
  /** True for a stand-in of another company's service, whose restarts nobody sees. */
  readonly isOutside: boolean;
  readonly mayBeKilled: boolean;
  /** True if a user finds its address by itself. Node.js looks a name up again for each connection. */
  readonly isKnownByAddress: boolean;
  /** Its calls in a protocol between services, such as HTTP. A store answers in order, so it cannot skip one answer. */
  readonly requests: readonly Site[];
}

export interface Service extends SurveyedSubject {
  /** True if one replica leads, holds a lock, or does some work alone. */
  readonly hasRole: boolean;
  readonly isAtHolder: boolean;
  /** Set if only the answers to clients show which replica leads. */
  readonly leader: Incident["leader"];
  readonly dependencies: readonly string[];
  readonly readsClock: boolean;
  /** The dependencies that may decide which replica leads. */
  readonly lockStores: readonly Replicas[];
  readonly hasPeerTraffic: boolean;
  readonly pastTakeover: Micros;
  readonly briefPause: Micros;
  readonly deployment: Deployment;
  /** True if it has connections, and all clients of the scenario can rest. */
  readonly hasRestingLoad: boolean;
  /** See {@link Survey.shutdownCalls}. */
  readonly shutdownCalls: readonly string[];
  /** Of a service: what it did at its start. */
  readonly starts: readonly ServiceGroup[];
}

export interface Cluster extends SurveyedSubject {
  readonly evidence: LeaderEvidence;
  readonly pastFailover: Micros;
  readonly failover: Micros | undefined;
  readonly readsClock: boolean;
}

/** Nodes that talk to each other, with or without a leader, or that share their data through a hub. */
export interface MemberGroup extends SurveyedSubject, Pick<Cluster, "pastFailover" | "readsClock"> {
  readonly hasLeader: boolean;
  /** True if it also has the rows of a service. */
  readonly isService: boolean;
  /** True if an auditor judges its data. */
  readonly isAudited: boolean;
  readonly hasDisk: boolean;
  /** False if its members only send datagrams, or the messages of programs on ports. */
  readonly hasConnections: boolean;
  /** The sites at which its members sync a file. */
  readonly syncs: readonly Site[];
  /** The other nodes of the cluster with which its members talk. */
  readonly controllers: readonly Replicas[];
  /** The programs of the project that its members call, and through which they may share their data. */
  readonly hubs: readonly Replicas[];
  /** The links over which a member shares its data: to each other member, or else to its hubs. */
  readonly listPartners: (member: string) => readonly string[];
}

/** Nodes that call others. */
interface Caller extends Replicas, Pick<Service, "starts" | "dependencies"> {}

export class Subjects {
  /** Those with a leader. */
  readonly clusters: readonly Cluster[];
  readonly groups: readonly MemberGroup[];
  /** Those of the groups' controllers that are no dependency of a service. Their users are the members that call them. */
  readonly controllers: readonly Dependency[];
  /** Those with a leader or a lock come first. */
  readonly services: readonly Service[];
  /** The services whose work another process could take over, including those that are clusters. */
  readonly contenders: readonly Service[];
  /** A service, if the scenario has clients that can abandon requests. */
  readonly abandoned: Service | undefined;
  readonly dependencies: readonly Dependency[];
  /** Servers without any traffic. A pool connects at its first query, so a load that makes none never shows its database. */
  readonly unconnected: readonly Dependency[];
  readonly #searched: SearchedScenario;
  readonly #scenario: Scenario;
  readonly #survey: Survey;
  readonly #limits: Permit;
  readonly #replicas: readonly Replicas[];
  readonly #callers: readonly Caller[];

  constructor(searched: SearchedScenario, limits: Permit) {
    this.#searched = searched;
    this.#scenario = searched.template.scenario;
    this.#survey = searched.survey;
    this.#limits = limits;
    this.#replicas = listReplicas(this.#scenario, this.#survey);
    // A search has recipes of its own for clusters and for programs on ports, so their tables must be asked for.
    const isAskedFor = this.#scenario.incidents !== undefined;
    const talking = isAskedFor ? listTalkingGroups(this.#scenario, this.#survey) : [];
    this.clusters = this.#listClusters(talking);
    const { others, members } = this.#listNodeCallers(isAskedFor, talking.flat());
    const callers = [...others, ...(isAskedFor ? this.#listCallersOnPorts() : [])];
    const services = callers.map((caller) => ({ caller, service: this.#describeService(caller) }));
    services.sort((a, b) => Number(b.service.hasRole) - Number(a.service.hasRole));
    this.#callers = services.map(({ caller }) => caller);
    const isInCluster = (node: string): boolean => this.clusters.some(({ nodes }) => nodes.includes(node));
    this.services = services.flatMap(({ service }) => (service.nodes.every(isInCluster) ? [] : service));
    this.contenders = services.map(({ service }) => service).filter((service) => this.#hasRival(service));
    this.abandoned = this.#canLoadAbandon() ? this.services[0] : undefined;

    const all = this.#replicas.map((replicas) => this.#describeDependency(replicas, this.#callers));
    this.dependencies = all.filter(({ users }) => users.length > 0);
    this.unconnected = callers.length === 0 ? [] : all.filter((dependency) => this.#isUnconnected(dependency));

    const behindHubs = isAskedFor ? this.#listBehindHubs(talking.flat()) : [];
    this.groups = [
      ...talking.map((nodes) => this.#describeGroup(nodes, [])),
      ...behindHubs.map(({ nodes, hubs }) => this.#describeGroup(nodes, hubs)),
    ];
    const isOnlyController = ({ target, users }: Dependency): boolean =>
      users.length === 0 && this.groups.some(({ controllers }) => controllers.some(({ name }) => name === target));
    this.controllers = all
      .filter(isOnlyController)
      .map(({ target, nodes }) => this.#describeDependency({ name: target, nodes }, members));
  }

  /** Replicas whose data is judged, and that call another program of the project in place of each other. */
  #listBehindHubs(talking: readonly string[]): Pick<MemberGroup, "nodes" | "hubs">[] {
    if (!isAudited(this.#searched)) return [];
    return this.services.flatMap(({ nodes, dependencies }) => {
      const hubs = this.#replicas.filter(
        ({ nodes: [first = ""] }) => dependencies.includes(first) && this.#isOwn(first),
      );
      const isAsked = findLoad(this.#survey.loads, nodes) !== undefined;
      return isAsked && hubs.length > 0 && !nodes.some((node) => talking.includes(node)) ? { nodes, hubs } : [];
    });
  }

  #describeGroup(nodes: readonly string[], hubs: readonly Replicas[]): MemberGroup {
    const { cluster, sites, storage } = this.#survey;
    const isLinked = (others: readonly string[]): boolean =>
      sites.some(
        ({ from, to }) =>
          (nodes.includes(from) && others.includes(to)) || (nodes.includes(to) && others.includes(from)),
      );
    const isController = ({ nodes: others }: Replicas): boolean =>
      others.every((node) => !nodes.includes(node) && cluster?.peers.includes(node)) && isLinked(others);
    const onDisk = sites.filter(({ type, from }) => type === "disk" && nodes.includes(from));
    const isThis = ({ nodes: own }: Subject): boolean => own.every((node) => nodes.includes(node));
    return {
      ...this.#describe({ name: nameNodes(this.#scenario, nodes), nodes }, []),
      pastFailover: outlastFailover(this.#searched),
      readsClock: this.#readsClock(nodes),
      hasLeader: this.clusters.some(isThis),
      isService: this.services.some(isThis),
      isAudited: isAudited(this.#searched),
      hasDisk: nodes.some((node) => storage?.[node] === "disk"),
      syncs: onDisk.filter(({ name, count }) => count > 1 && / disk sync\b/.test(name)),
      controllers: hubs.length > 0 ? [] : this.#replicas.filter(isController),
      hasConnections: sites.some(({ type, from }) => nodes.includes(from) && (type === "call" || type === "write")),
      hubs,
      listPartners: (member) =>
        hubs.length > 0 ? hubs.flatMap((hub) => hub.nodes) : nodes.filter((node) => node !== member),
    };
  }

  #listClusters(talking: readonly string[][]): Cluster[] {
    const { cluster } = this.#survey;
    return listLedGroups(talking, this.#survey).map(({ nodes, evidence }) => {
      const target = nameNodes(this.#scenario, nodes);
      return {
        ...this.#describe({ name: target, nodes }, []),
        evidence,
        pastFailover: outlastFailover(this.#searched),
        failover: cluster?.failover,
        readsClock: this.#readsClock(nodes),
      };
    });
  }

  /**
   * @param talking  The nodes that have the rows of members.
   * @returns as `members` those that only talk within their cluster, with the other programs that they call there.
   */
  #listNodeCallers(isAskedFor: boolean, talking: readonly string[]): Record<"others" | "members", Caller[]> {
    const { service, cluster } = this.#survey;
    const members = cluster?.role === "under-test" ? [...cluster.peers, ...cluster.gateways] : [];
    if (members.length > 0 && cluster?.operations === "history" && !isAskedFor) return { others: [], members: [] };
    // One file may be a server and its client, in two entries of `nodes`. Without a leader, they are a service and its dependency.
    const isPeer = (caller: string, id: string): boolean =>
      members.includes(id) && (!isAskedFor || this.clusters.length > 0 || this.#haveSameArguments(caller, id));
    // A gateway, or an API with a protocol of its own to its backends, has no rows as a member. So it keeps those of a service.
    const isMember = (node: string): boolean => (isAskedFor ? talking : members).includes(node);
    const isOnlyMember = ({ node, dependencies }: ServiceGroup): boolean =>
      members.includes(node) && isMember(node) && dependencies.every((dependency) => isPeer(node, dependency.node));
    const groups = service?.groups ?? [];
    const withOtherPrograms = (group: ServiceGroup): ServiceGroup => ({
      ...group,
      dependencies: group.dependencies.filter(({ node }) => !this.#runSameProgram(group.node, node)),
    });
    return {
      others: this.#listCallers(groups.filter((group) => !isOnlyMember(group))),
      members: isAskedFor ? this.#listCallers(groups.filter(isOnlyMember).map(withOtherPrograms)) : [],
    };
  }

  #listCallers(groups: readonly ServiceGroup[]): Caller[] {
    const own = new Set(groups.flatMap(({ node }) => this.#replicas.filter(({ nodes }) => nodes.includes(node))));
    return [...own].map((replicas) => {
      const starts = groups.filter(({ node }) => replicas.nodes.includes(node));
      const called = starts.flatMap(({ dependencies }) => dependencies.map(({ node }) => node));
      return { ...replicas, starts, dependencies: this.#withReplicas(called, replicas) };
    });
  }

  /** Programs that send messages to a server of a pack, as `pos-adapter` does to its Redis. */
  #listCallersOnPorts(): Caller[] {
    const isServer = (node: string): boolean => this.#findDefinition(node)?.isServer === true;
    const calls = this.#survey.sites.filter(
      ({ type, from, to }) => type === "message" && !isServer(from) && isServer(to),
    );
    return this.#replicas.flatMap((replicas) => {
      const called = calls.flatMap(({ from, to }) => (replicas.nodes.includes(from) ? to : []));
      const isFile = this.#findGroup(replicas.nodes[0])?.run !== undefined;
      return isFile || called.length === 0
        ? []
        : { ...replicas, starts: [], dependencies: this.#withReplicas(called, replicas) };
    });
  }

  #describeService({ starts, dependencies, ...replicas }: Caller): Service {
    const { name, nodes } = replicas;
    const own = this.#listSites(({ from }) => nodes.includes(from));
    const sites = own.length > 0 ? own : this.#listSites(({ to }) => nodes.includes(to));
    const lead = findServiceLead(nodes, { ...this.#survey, sites });
    const role = lead && (lead === "lock" ? "the lock holder" : "the leader");
    const hasOneWriter = findLoad(this.#survey.loads, nodes)?.writers.value === "one";
    const hasPeerTraffic = own.some(({ to }) => nodes.includes(to));
    return {
      ...this.#describe(replicas, sites),
      victim: nodes.length > 1 ? `${role ?? "one replica"} of ${name}` : name,
      hasRole: lead !== undefined,
      isAtHolder: lead !== undefined && lead !== "work",
      leader: lead === "acknowledgements" ? { nodes, evidence: "acknowledgements", failover: undefined } : undefined,
      dependencies,
      readsClock: this.#readsClock(nodes),
      lockStores: this.#listLockStores({
        dependencies,
        sites,
        hasRole: role !== undefined || hasOneWriter || hasPeerTraffic,
      }),
      hasPeerTraffic,
      pastTakeover: outlastTakeover(this.#searched),
      briefPause: findBriefPause(this.#searched, nodes),
      deployment: planDeployment(this.#searched, nodes),
      hasRestingLoad: starts.length > 0 && this.#canLoadRest(),
      shutdownCalls: this.#survey.shutdownCalls?.[nodes[0] ?? ""] ?? [],
      starts,
    };
  }

  #describeDependency(replicas: Replicas, candidates: readonly Caller[]): Dependency {
    const { nodes } = replicas;
    const [first = ""] = nodes;
    const callers = candidates.filter(({ dependencies }) => dependencies.includes(first));
    const users = callers.flatMap((caller) => caller.nodes);
    const isBetween = ({ from, to }: Site): boolean =>
      (users.includes(from) && nodes.includes(to)) || (users.includes(to) && nodes.includes(from));
    const stoppableUsers = users.filter((user) =>
      this.#limits.permits({ family: "deployments", kind: "stop", needs: "mayStop" }, user),
    );
    const definition = this.#findDefinition(first);
    return {
      ...this.#describe(replicas, this.#listSites(isBetween)),
      program: definition?.name,
      users,
      stoppableUsers,
      stopGrace: Math.max(0, ...stoppableUsers.map((user) => this.#findGroup(user)?.stopGrace ?? GRACE)),
      hasConnections: callers.length === 0 || callers.some(({ starts }) => starts.length > 0),
      isOutside: this.#isOutside(first),
      isKnownByAddress: this.#listSurveys(nodes).some(({ knownByAddressTo = [] }) =>
        knownByAddressTo.some((node) => users.includes(node)),
      ),
      requests: this.#listSites((site) => isBetween(site) && nodes.includes(site.to) && this.#isRequest(site)),
      mayBeKilled: this.#limits.permits({ family: "kills", kind: "kill", needs: "mayEnd" }, first),
    };
  }

  #describe({ name, nodes }: Replicas, sites: readonly Site[]): SurveyedSubject {
    const victim = nodes.length > 1 ? `one node of ${name}` : name;
    const label = labelNodes(this.#scenario, { name, nodes });
    const writesFiles = nodes.some((node) => this.#isOwn(node) && this.#survey.storage?.[node] === "disk");
    return {
      target: name,
      label,
      victim,
      nodes,
      sites,
      writesFiles,
      lengths: findLengths(this.#searched, nodes, sites),
    };
  }

  /**
   * A single replica with a lock may have a standby that runs another file. And two consumers that run one file may have
   * different calls only because they have divided the work.
   */
  #hasRival({ target, nodes, dependencies, isAtHolder }: Service): boolean {
    const [first = ""] = nodes;
    const isRival = ({ name, nodes: [other = ""], dependencies: used }: Caller): boolean =>
      name !== target &&
      used.some((node) => dependencies.includes(node)) &&
      (isAtHolder || (this.#runSameProgram(first, other) && this.#haveSameArguments(first, other)));
    return dependencies.length > 0 && (nodes.length > 1 || this.#callers.some(isRival));
  }

  /** A lease may be a row, or a key in a protocol that no pack decodes. Only a stub certainly holds no lease. */
  #listLockStores({ dependencies, sites, hasRole }: Pick<Service, "dependencies" | "sites" | "hasRole">): Replicas[] {
    const used = this.#replicas.filter(({ nodes: [first = ""] }) => dependencies.includes(first));
    const stores = used.filter(({ nodes: [first = ""] }) => !this.#isOutside(first));
    if (hasRole || sites.some(({ isOfOneNode }) => isOfOneNode)) return stores;
    // Without a leader, each job may still have a lease. Its loss matters only if the job has an effect elsewhere.
    const claims = sites.filter(({ type, contested }) => type !== "call" || contested === "write");
    return used.length < 2 ? [] : stores.filter(({ nodes }) => claims.some(({ to }) => nodes.includes(to)));
  }

  #runSameProgram(one: string, other: string): boolean {
    const [first, second] = [one, other].map((node) => ({ spec: this.#findGroup(node) as NodeGroup }));
    return first !== undefined && second !== undefined && runSameProgram(first, second);
  }

  #haveSameArguments(one: string, other: string): boolean {
    const [first, second] = [one, other].map((node) => JSON.stringify(this.#findGroup(node)?.args));
    return first === second;
  }

  #isOwn(node: string): boolean {
    return isProjectProgram(this.#scenario, this.#findGroup(node) as NodeGroup);
  }

  #isOutside(node: string): boolean {
    return findLossAtEnd(this.#scenario, node) === "is-outside";
  }

  #isRequest({ type, protocol }: Site): boolean {
    const { decoders } = this.#scenario.catalog;
    return type === "call" && decoders.some((decoder) => decoder.protocol === protocol && decoder.isForServices);
  }

  #canLoadAbandon(): boolean {
    const builtIn = this.#scenario.workload.filter((spec) => spec.run === undefined && !hasGenerator(spec));
    return builtIn.some(({ kind, fields }) => findWorkload(this.#scenario, kind).canAbandon?.(fields));
  }

  #isUnconnected({ nodes, users }: Dependency): boolean {
    const [first = ""] = nodes;
    const hasTraffic = this.#survey.sites.some(({ from, to }) => nodes.includes(from) !== nodes.includes(to));
    const isServer = this.#findGroup(first)?.run === undefined && this.#limits.findPermissions(first).mayStall;
    return (
      isServer && !hasTraffic && users.length === 0 && !this.clusters.some((cluster) => cluster.nodes.includes(first))
    );
  }

  /** An incident must never wait for a call that came only at the start. */
  #listSites(isWanted: (site: Site) => boolean): Site[] {
    return this.#survey.sites.filter(
      (site) => site.from !== site.to && site.count > 1 && site.isOfStartUp !== true && isWanted(site),
    );
  }

  #withReplicas(called: readonly string[], caller: Replicas): string[] {
    const others = this.#replicas.filter(({ name }) => name !== caller.name);
    return others.flatMap(({ nodes }) => (nodes.some((node) => called.includes(node)) ? nodes : []));
  }

  #canLoadRest(): boolean {
    const { workload } = this.#scenario;
    return (
      workload.length > 0 &&
      workload.every(
        (spec) =>
          spec.run === undefined && !hasGenerator(spec) && findWorkload(this.#scenario, spec.kind).canRest === true,
      )
    );
  }

  #readsClock(nodes: readonly string[]): boolean {
    return this.#listSurveys(nodes).some(({ gaps }) => "clock" in gaps);
  }

  #listSurveys(nodes: readonly string[]): NodeSurvey[] {
    return this.#survey.nodes.filter(({ id }) => nodes.includes(id));
  }

  #findGroup(node: string | undefined): NodeGroup | undefined {
    return this.#scenario.nodeList.members.find(({ id }) => id === node)?.group;
  }

  #findDefinition(node: string): ProgramDefinition | undefined {
    const group = this.#findGroup(node);
    return group === undefined || group.run !== undefined ? undefined : findDefinition(this.#scenario, group.program);
  }
}
