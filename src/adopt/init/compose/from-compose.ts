// Converts the services of a Compose file into the parts of a stack.
import { basename, dirname, posix, resolve } from "node:path";
import type { ShellContext } from "../commands/shell-context.ts";
import { findMissingProgram } from "../programs/command-nodes.ts";
import { CAN_RUN_COMMANDS } from "../real-node.ts";
import { findMain, hasProcess, type ServiceDraft } from "../processes.ts";
import { ADMIN_PAGE, findRouteInCode } from "../project.ts";
import { createBalancer, findFreeName, OPEN_PROGRAM, type FrontService, type NodeDraft } from "../stack-draft.ts";
import { readCompose, type ComposeProject, type Service } from "../../../lab/scenario/compose/compose-file.ts";
import { parseGoDuration } from "../../../lab/scenario/compose/service-node.ts";
import { readCommandService } from "./command-service.ts";
import { findHealthCommand, findHealthRequest, hasHealthTest } from "./health-check.ts";
import { readImage, type ContainerImage } from "./dockerfile.ts";
import { listOmittedInstructions } from "./dockerfile-gaps.ts";
import { describeContainer } from "./lifecycle.ts";
import { chooseFront, findGateway } from "./front.ts";
import { findGroups, type ServiceGroup } from "./groups.ts";
import { isMailCatcher, readMailService } from "./mail-service.ts";
import { readMongodbService } from "./mongodb-service.ts";
import { readMysqlService } from "./mysql-service.ts";
import {
  listCutCommands,
  listStartWords,
  readNodeService,
  type NodeService,
  type ServiceSource,
} from "./node-service.ts";
import { findOwnServices, findProduct, readExtendedImage, readOwnImage } from "./own-image.ts";
import { readPostgresService } from "./postgres-service.ts";
import { describeOmitted, readRedisService } from "./redis-service.ts";
import { isSentinel, readSentinelService } from "./sentinel-service.ts";
import type { StoreService } from "./store-service.ts";
import { redact } from "./variables.ts";
import { findBuild } from "../preparation.ts";
import { isFile, readPackage } from "../files.ts";

const REDIS = /^(redis|valkey|keydb|dragonfly|redismod|redis-stack|redis-stack-server|(redis|valkey)-sentinel)$/;
const MYSQL = /^(mysql|mysql-server|mariadb|percona|percona-server)$/;
const MONGODB = /^(mongo|mongodb|mongodb-(community|enterprise)-server|mongodb-atlas-local|percona-server-mongodb)$/;
const PROXY = /^(nginx|nginx-unprivileged|nginx-proxy|haproxy|traefik|caddy|envoy)$/;
const POSTGRES = /^(postgres|postgresql|postgis|pgvector|timescaledb|timescaledb-ha)$/;
const POOLER = /^(pgbouncer|pgcat|pgpool)$/;
const OTHER_LANGUAGE =
  /^(python|golang|ruby|php|openjdk|eclipse-temurin|amazoncorretto|rust|elixir|perl|aspnet|bun|deno)$/;
const NODE_PROGRAM = /^(node|npm|npx|yarn|pnpm|next|nuxt)$/;
/** Keys that change what a program sees, and that have no counterpart. The others only concern Docker. */
const UNMODELLED = ["network_mode", "extra_hosts", "post_start", "pre_stop", "external_links", "volumes_from"];
/** A node of the project's own code takes these over, and a store does not. */
const OF_OWN_SERVICE = ["secrets", "configs", "stop_signal"];
const CONTENT_FOLDERS = { secrets: "/run/secrets", configs: "/" };

export type PlacedService = ServiceDraft & { readonly context: ShellContext };

/** A Compose file as parts of a stack, in the order of the file. */
export interface ComposeDraft {
  readonly name: string;
  readonly parts: readonly (NodeDraft | PlacedService)[];
  readonly front: FrontService | undefined;
  readonly dotEnv: string | undefined;
  readonly notes: readonly string[];
  readonly gaps: readonly string[];
}

type Converted = NodeService &
  StoreService & {
    readonly kind: "store" | "proxy" | "pooler" | "node" | "unknown" | "none";
    /** Directives of Redis that are not taken over. */
    readonly omitted?: readonly string[];
    readonly build?: string | undefined;
    readonly image?: ContainerImage;
  };

/**
 * @param options.keepsOpen  Keeps a service whose command cannot be followed, with a file to fill in. Beside other services, it is more
 * likely a front end or a tool, and is left out.
 * @throws {ScenarioError} for a file that Compose would refuse too.
 */
export function draftFromCompose(paths: readonly string[], project: string, { keepsOpen = false } = {}): ComposeDraft {
  const { name, services, dotEnv, contents, gaps: fileGaps } = readCompose(paths, { mask: redact });
  const exact = readCompose(paths).services;
  const readNode = (key: string, image: ContainerImage): Converted => {
    const service = services.get(key) as Service;
    const source = { service, exactVariables: exact.get(key)?.variables ?? {}, image, dotEnv };
    const found = { ...readOwnService(source, project), image };
    if (found.open === undefined) return { ...found, kind: found.process === undefined ? "none" : "node" };
    const { reason, unbuilt } = found.open;
    if (!keepsOpen) return { kind: "none", gaps: [`left out, because ${reason}; add a node with run: FILE.`] };
    return {
      ...found,
      kind: "node",
      gaps: [...found.gaps, `${reason}.`],
      build: unbuilt && findBuild(project, unbuilt),
    };
  };
  const converted = new Map(
    [...services].map(([key, service]) => [
      key,
      convert(service, (image) => readNode(key, readExtendedImage(service, project) ?? image)),
    ]),
  );
  const notes: string[] = [];
  const unknown = new Map([...services].filter(([key]) => converted.get(key)?.kind === "unknown"));
  for (const key of findOwnServices(unknown, project, ![...converted.values()].some(({ kind }) => kind === "node"))) {
    const image = readOwnImage(project);
    const own = readNode(key, image);
    // Without a Dockerfile, nothing but a name suggests that the image is this project's.
    if (image.base === "" && (own.kind !== "node" || own.open !== undefined || own.process?.start !== undefined))
      continue;
    converted.set(key, own);
    if (own.kind !== "node") continue;
    notes.push(`${key}: the code of this repository runs in place of the image "${services.get(key)?.image ?? ""}".`);
  }
  const hasNodeService = [...converted.values()].some(({ process }) => findMain(process?.actions ?? []) !== undefined);
  const hasNodeStart = hasNodeService || readPackage(project).scripts?.["start"] !== undefined;
  for (const [key, own] of converted) {
    const reason = hasNodeStart ? findReasonToOmit(own, hasNodeService) : undefined;
    if (reason !== undefined) converted.set(key, { kind: "none", gaps: [`left out, because ${reason}.`] });
  }
  const stack = new ComposeStack({ services, contents }, converted);
  const parts = [...services.keys()].flatMap((key) => stack.createPart(key) ?? []);
  const gaps = [...services.keys()].flatMap((key) => stack.listGaps(key).map((gap) => `${key}: ${gap}`));
  const folder = basename(dirname(resolve(paths[0] ?? ".")));
  const isInside = resolve(paths[0] ?? ".").startsWith(project);
  return {
    name: name ?? (isInside ? basename(project) : folder),
    parts,
    front: stack.front,
    dotEnv,
    notes: [...notes, ...stack.notes],
    gaps: [...fileGaps, ...gaps],
  };
}

/** A command that leads to no Node.js file is a program in another language, unless its image or its first word is that of Node.js. */
export function readOwnService(source: ServiceSource, project: string): NodeService {
  const { service, image } = source;
  const product = findProduct(image.base);
  if (OTHER_LANGUAGE.test(product)) return readCommandService(source, project);
  const found = readNodeService(source);
  const [program] = listStartWords(service, image);
  const isNode =
    product.startsWith("node") ||
    (program === undefined
      ? isFile(resolve(image.context ?? project, "package.json"))
      : NODE_PROGRAM.test(posix.basename(program)));
  return found.open === undefined || isNode ? found : readCommandService(source, project);
}

/**
 * A side program that cannot start here must not keep a Node.js service from its first run.
 *
 * @param isBeside  True if that service is in the Compose file. Otherwise `npm start` may as well be a front end.
 */
function findReasonToOmit({ process }: Converted, isBeside: boolean): string | undefined {
  const start = process?.start;
  if (start === undefined) return undefined;
  if (start.first.words[0] === OPEN_PROGRAM) return "only its base image knows its command";
  if (!isBeside) return undefined;
  if (!CAN_RUN_COMMANDS) return "a program in another language than Node.js needs Linux on x86-64";
  const { text, commands, advice = `run ${commands?.join(" && ") ?? ""}` } = findMissingProgram(start) ?? {};
  return text && `${text.replace(/^The/, "the")} To add it, ${advice}, delete the scenario and run init again`;
}

function convert(service: Service, readNode: (image: ContainerImage) => Converted): Converted {
  const omit = (reason: string): Converted => ({ kind: "none", gaps: [`left out, because ${reason}.`] });
  if (!service.isActive) return omit(`it belongs to the profile ${service.profiles?.join(", ") ?? ""}`);
  if ((service.deploy?.replicas ?? service.scale) === 0) return omit("it has no replicas");
  const image = readImage(service);
  const product = findProduct(image.base);
  const toStore = (store: StoreService): Converted => ({
    kind: store.server === undefined ? "none" : "store",
    ...store,
  });
  if (REDIS.test(product) && isSentinel(service, image)) return toStore(readSentinelService(service, image));
  if (REDIS.test(product)) return { kind: "store", gaps: [], ...readRedisService(service, image) };
  if (MYSQL.test(product)) return toStore(readMysqlService(service, image));
  if (MONGODB.test(product)) return toStore(readMongodbService(service, image));
  if (POSTGRES.test(product)) return { kind: "store", ...readPostgresService(service, image) };
  if (isMailCatcher(product, image)) return { kind: "store", ...readMailService(service, image) };
  if (PROXY.test(product)) return { kind: "proxy", gaps: [] };
  if (POOLER.test(product)) return { kind: "pooler", gaps: [] };
  if (image.context !== undefined || product === "node" || OTHER_LANGUAGE.test(product)) return readNode(image);
  return { ...omit(`the image "${image.base}" is not simulated`), kind: "unknown" };
}

/** The converted services, with the relations between them. */
class ComposeStack {
  readonly front: FrontService | undefined;
  readonly #services: ReadonlyMap<string, Service>;
  readonly #contents: ComposeProject["contents"];
  readonly #converted: ReadonlyMap<string, Converted>;
  readonly #groups: readonly ServiceGroup[];
  readonly #balancer: string | undefined;
  /** The replicas of the front service, and the name that they share. */
  readonly #twins: { readonly keys: readonly string[]; readonly alias: string };

  constructor(
    { services, contents }: Pick<ComposeProject, "services" | "contents">,
    converted: ReadonlyMap<string, Converted>,
  ) {
    this.#contents = contents;
    this.#services = services;
    this.#converted = converted;
    this.#groups = findGroups(services, converted, (key) => [key, ...findAliases(key, services)]);
    const servers = [...services].filter(([key]) => converted.get(key)?.port !== undefined);
    const proxies = [...services].filter(([key]) => converted.get(key)?.kind === "proxy");
    const gateway = findGateway(proxies, servers);
    const [name, service] = chooseFront(servers, gateway) ?? [];
    const front =
      name === undefined ? undefined : createFront(name, service as Service, converted.get(name) as Converted);
    this.#balancer = front && gateway?.name;
    const describe = (key: string): string => {
      const { process, port } = converted.get(key) as Converted;
      const { command, variables } = services.get(key) as Service;
      // One file may also be two services. Without a balancer, only like settings show that they are replicas.
      const settings = gateway === undefined ? [command, Object.keys(variables).sort()] : [];
      return JSON.stringify([findMain(process?.actions ?? [])?.file ?? key, port, settings, ADMIN_PAGE.test(key)]);
    };
    const keys = front ? [...services.keys()].filter((key) => describe(key) === describe(front.name)) : [];
    const taken = [...services.keys()].map((name) => ({ name }));
    this.#twins = { keys: keys.length > 1 ? keys : [], alias: findFreeName(["servers"], taken) };
    this.front = front && keys.length > 1 ? { ...front, host: this.#twins.alias } : front;
  }

  createPart(key: string): NodeDraft | PlacedService | undefined {
    const service = this.#services.get(key) as Service;
    const { kind, process, server, port, build, image } = this.#converted.get(key) as Converted;
    const group = this.#findGroup(key);
    if (group !== undefined) return group.keys[0] === key ? this.#createGroup(group) : undefined;
    if (server?.program === "redis-sentinel") return undefined;
    const poolers = [...this.#services.keys()].filter((other) => other !== key && this.#findPooled(other) === key);
    const aliases = [key, ...poolers].flatMap((one) => [
      ...(one === key ? [] : [one]),
      ...findAliases(one, this.#services),
    ]);
    const common = { name: key, aliases: this.#twins.keys.includes(key) ? [...aliases, this.#twins.alias] : aliases };
    if (kind === "store") {
      const ports = [key, ...poolers].flatMap((one) => this.#services.get(one)?.ports ?? []);
      return { ...common, published: ports.flatMap(({ published }) => published ?? []), ...server };
    }
    if (this.front !== undefined && key === this.#balancer) return { ...createBalancer(key, this.front), ...common };
    if (process === undefined) return undefined;
    const conditions = [...this.#services.values()].flatMap((other) => listDependencies(other)[key] ?? []);
    const isSetUp = conditions.includes("service_completed_successfully");
    // A worker never listens, and Compose only waits for its start.
    const ready = this.#findReady(key) ?? (port === undefined && conditions.length > 0 && !isSetUp ? "1s" : undefined);
    const count = service.deploy?.replicas ?? service.scale;
    const volumes = (service.volumes ?? []).flatMap(({ source = "", target }) => (isFile(source) ? [] : target));
    const lifecycle = {
      restart: findRestart(service),
      stopGrace: findStopGrace(service),
      ...(image && describeContainer(service, image)),
    };
    const files = Object.fromEntries(
      this.#listContents(key).flatMap(({ path, file }) => (file === undefined ? [] : [[path, file]])),
    );
    return {
      ...process,
      node: {
        ...common,
        count,
        after: this.#listAwaited(key, []),
        ready,
        ...lifecycle,
        isSetUp,
        volumes,
        build,
        files,
      },
    };
  }

  listGaps(key: string): string[] {
    const { kind, gaps, server, omitted = [], process, image } = this.#converted.get(key) as Converted;
    const group = this.#findGroup(key);
    if (server?.program === "redis-sentinel" && group === undefined)
      return ["left out, because the Redis that it monitors is not in this file."];
    const pooled = this.#findPooled(key);
    if (key === this.#balancer) {
      const servers = this.#twins.keys.join(" and ") || this.front?.name;
      return [`a load balancer for ${servers ?? ""} stands in for it; its own configuration is not read.`];
    }
    if (kind === "proxy") return ["left out, because a proxy is only simulated in front of one HTTP service."];
    if (kind === "pooler" && pooled === undefined) return ["left out, because its PostgreSQL is not in this file."];
    if (kind === "pooler")
      return [`a pooler is not simulated, so its name leads straight to ${pooled ?? ""}; sessions are never shared.`];
    const service = this.#services.get(key) as Service;
    const keys = { store: [...UNMODELLED, ...OF_OWN_SERVICE], node: UNMODELLED }[kind as string] ?? [];
    const unmodelled = keys.filter((one) => one in service);
    const unsupplied = kind === "node" ? this.#listContents(key).filter(({ file }) => file === undefined) : [];
    const isUnchecked =
      process?.start !== undefined &&
      image !== undefined &&
      hasHealthTest(service, image) &&
      this.#findReady(key) === undefined;
    return [
      ...gaps,
      ...(kind === "node" ? listCutCommands(service) : []),
      ...(kind === "store" && server?.program !== "smtp-stub"
        ? listOmittedInstructions(readImage(service), () => false)
        : []),
      ...unsupplied.map(({ path }) => `no file of the project has the content of ${path}; supply one under files.`),
      ...(isUnchecked ? ["its health check is left out, because only its image has that program."] : []),
      ...describeOmitted(omitted, group !== undefined),
      ...unmodelled.map((one) => `"${one}" is not simulated.`),
    ];
  }

  get notes(): string[] {
    return this.#groups
      .filter(({ keys }) => keys.length > 1)
      .map(
        ({ name, keys }) =>
          `${name}: one group of nodes stands for ${keys.join(", ")}, with the settings of the first.`,
      );
  }

  /** The secrets and configs of a service. One without a file stays out of the scenario, which would have to copy its text. */
  #listContents(key: string): { path: string; file: string | undefined }[] {
    return (["secrets", "configs"] as const).flatMap((kind) =>
      (this.#services.get(key)?.[kind] ?? []).map(({ source, target = source }) => ({
        path: posix.resolve(CONTENT_FOLDERS[kind], target),
        file: [this.#contents.get(`${kind}/${source}`)?.file ?? ""].find(isFile),
      })),
    );
  }

  /** The health check. Only a command node can run one that is no HTTP request. */
  #findReady(key: string): NodeDraft["ready"] {
    const service = this.#services.get(key) as Service;
    const { process, image, port } = this.#converted.get(key) as Converted;
    if (image === undefined) return undefined;
    const request = findHealthRequest(service, image);
    // A worker inherits the HEALTHCHECK of its server's image.
    const isInherited = service.healthcheck?.test === undefined && service.command !== undefined && !service.ports;
    if (isInherited) return undefined;
    if (request !== undefined) return port === undefined ? undefined : { request: `GET ${request.path}` };
    const exec = process?.start && findHealthCommand(service, image);
    return exec && exec.length > 0 ? { exec } : undefined;
  }

  #findGroup(key: string): ServiceGroup | undefined {
    return this.#groups.find(({ keys }) => keys.includes(key));
  }

  #createGroup({ name, keys, count, server }: ServiceGroup): NodeDraft {
    const own = [name, ...(count > 1 ? Array.from({ length: count }, (_, i) => `${name}${i + 1}`) : [])];
    const names = keys.flatMap((key) => [key, ...findAliases(key, this.#services)]);
    const ports = keys.flatMap((key) => this.#services.get(key)?.ports ?? []);
    const published = ports.flatMap((port) => port.published ?? []);
    return { name, count, aliases: names.filter((alias) => !own.includes(alias)), published, ...server };
  }

  /** The nodes that a service waits for. One that is left out passes its own on. */
  #listAwaited(key: string, chain: readonly string[]): string[] {
    const names = Object.keys(listDependencies(this.#services.get(key) ?? {})).filter(
      (other) => !chain.includes(other),
    );
    const awaited = names.flatMap((other) => {
      const { kind, process, group } = this.#converted.get(other) ?? {};
      const joined = this.#findGroup(other);
      if (joined !== undefined || group !== undefined) return joined?.name ?? [];
      if (kind === "store" || (process !== undefined && hasProcess(process))) return other;
      return kind === "proxy" ? [] : (this.#findPooled(other) ?? this.#listAwaited(other, [...chain, key]));
    });
    return [...new Set(awaited)].filter((other) => other !== key);
  }

  /** The PostgreSQL behind a pooler. */
  #findPooled(key: string): string | undefined {
    const service = this.#services.get(key);
    if (service === undefined || this.#converted.get(key)?.kind !== "pooler") return undefined;
    const servers = [...this.#converted]
      .filter(([, { server }]) => server?.program === "postgres")
      .map(([name]) => name);
    const named = [
      ...Object.values(service.variables).flatMap((value) => value.split(/[^\w.-]/)),
      ...Object.keys(listDependencies(service)),
    ];
    return servers.find((name) => named.includes(name)) ?? servers[0];
  }
}

/** Conditions of `depends_on` and `links`, by service. */
function listDependencies({ depends_on: given = {}, links = [] }: Partial<Service>): Record<string, string> {
  const linked = links.map((link) => [link.split(":")[0] ?? "", undefined] as const);
  return Object.fromEntries(
    [...linked, ...Object.entries(given)].map(([name, options]) => [name, options?.condition ?? "service_started"]),
  );
}

function findAliases(name: string, services: ReadonlyMap<string, Service>): string[] {
  const { container_name: container, hostname, networks = {} } = services.get(name) as Service;
  const inNetworks = Object.values(networks).flatMap((one) => one.aliases ?? []);
  const linked = [...services.values()].flatMap(({ links = [] }) =>
    links.flatMap((link) => (link.startsWith(`${name}:`) ? link.slice(name.length + 1) : [])),
  );
  const all = [container ?? [], hostname ?? [], ...inNetworks, ...linked].flat();
  return [...new Set(all)].filter((alias) => !services.has(alias) && /^(?!localhost$)\w[\w.-]*$/.test(alias));
}

function findRestart({ restart, deploy }: Service): string | undefined {
  const policy = restart ?? (deploy?.restart_policy === undefined ? "no" : (deploy.restart_policy.condition ?? "any"));
  if (policy.startsWith("on-failure")) return "on-failure";
  return ["always", "unless-stopped", "any"].includes(policy) ? "always" : undefined;
}

function createFront(name: string, service: Service, { port, process, image }: Converted): FrontService {
  const health = image && findHealthRequest(service, image)?.path;
  return {
    name,
    port: port as number,
    health,
    route: findRouteInCode(findMain(process?.actions ?? [])?.file ?? ""),
    grace: findStopGrace(service),
  };
}

function findStopGrace({ stop_grace_period: text }: Service): string | undefined {
  const ms = parseGoDuration(text ?? "");
  if (ms === undefined) return undefined;
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`;
}
