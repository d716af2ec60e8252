import { basename, dirname, relative, resolve } from "node:path";
import { findRouteInCode } from "../project.ts";
import { createBalancer, toScenarioName, type Front, type NodeDraft, type StackDraft } from "../stack-draft.ts";
import { readCompose, type Service } from "./compose-file.ts";
import { readImage, readNodeService, type NodeService } from "./node-service.ts";
import { readRedisService } from "./redis-service.ts";
import { readPostgresService, type PostgresService } from "./postgres-service.ts";

const REDIS = /^(redis|valkey|redis-stack|redis-stack-server)$/;
const PROXY = /^(nginx|nginx-unprivileged|nginx-proxy|haproxy|traefik|caddy|envoy)$/;
const POSTGRES = /^(postgres|postgresql|postgis|pgvector|timescaledb|timescaledb-ha)$/;
const OTHER_LANGUAGE = /^(python|golang|ruby|php|openjdk|eclipse-temurin|rust|bun|deno)$/;
/** Keys that change what a program sees, and that have no counterpart. The others only concern Docker. */
const UNMODELLED = [
  "network_mode",
  "extra_hosts",
  "secrets",
  "configs",
  "stop_signal",
  "external_links",
  "volumes_from",
];

type Converted = NodeService &
  Partial<PostgresService> & { readonly kind: "redis" | "postgres" | "proxy" | "node" | "none" };

/**
 * Converts the services of a Compose file into groups of nodes.
 *
 * @throws {ScenarioError} for a file that Compose would refuse too.
 */
export function draftFromCompose(path: string, project: string): StackDraft {
  const { name, services, dotEnv, gaps: fileGaps } = readCompose(path);
  const converted = new Map([...services].map(([key, service]) => [key, convert(service, dotEnv)]));
  const front = findFront(services, converted);
  const balancer = front && [...converted].find(([, { kind }]) => kind === "proxy")?.[0];
  const isKept = (key: string): boolean =>
    key === balancer || ["redis", "postgres", "node"].includes(converted.get(key)?.kind ?? "");
  const nodes: NodeDraft[] = [];
  const gaps = [...fileGaps];
  for (const [key, service] of services) {
    const { kind, process, server, port, gaps: found } = converted.get(key) as Converted;
    const own = [...found];
    const common = { name: key, aliases: findAliases(key, services) };
    if (kind === "redis" || kind === "postgres") nodes.push({ ...common, ...server });
    else if (front !== undefined && key === balancer) {
      nodes.push({ ...createBalancer(key, front), ...common });
      own.push(`a load balancer for ${front.name} stands in for it; its own configuration is not read.`);
    } else if (kind === "proxy") own.push("left out, because a proxy is only simulated in front of one HTTP service.");
    else if (kind === "node") {
      const after = Object.keys(listDependencies(service)).filter((other) => isKept(other) && other !== balancer);
      const conditions = [...services.values()].flatMap((other) => listDependencies(other)[key] ?? []);
      // A worker never listens, and Compose only waits for its start.
      const isWorker =
        port === undefined && conditions.length > 0 && !conditions.includes("service_completed_successfully");
      const count = service.deploy?.replicas ?? service.scale;
      nodes.push({
        ...common,
        ...process,
        count,
        after,
        ready: isWorker ? "1s" : undefined,
        restart: findRestart(service),
      });
    }
    if (isKept(key)) own.push(...UNMODELLED.filter((one) => one in service).map((one) => `"${one}" is not simulated.`));
    gaps.push(...own.map((gap) => `${key}: ${gap}`));
  }
  const origin = relative(project, resolve(path)).replaceAll("\\", "/");
  return { name: toScenarioName(name ?? basename(dirname(resolve(path)))), origin, nodes, front, gaps };
}

function convert(service: Service, dotEnv: string): Converted {
  const omit = (reason: string): Converted => ({ kind: "none", gaps: [`left out, because ${reason}.`] });
  if (service.profiles !== undefined && service.profiles.length > 0)
    return omit(`it belongs to the profile ${service.profiles.join(", ")}`);
  if ((service.deploy?.replicas ?? service.scale) === 0) return omit("it has no replicas");
  const image = readImage(service);
  const product = image.base.replace(/@.*/, "").split("/").at(-1)?.split(":")[0] ?? "";
  if (REDIS.test(product)) return { kind: "redis", ...readRedisService(service, image) };
  if (PROXY.test(product)) return { kind: "proxy", gaps: [] };
  if (POSTGRES.test(product)) return { kind: "postgres", ...readPostgresService(service, image) };
  if (OTHER_LANGUAGE.test(product)) return omit(`only Node.js programs run, and this is ${product}`);
  if (image.context === undefined && product !== "node") return omit(`the image "${image.base}" is not simulated`);
  const found = readNodeService(service, image, dotEnv);
  return { ...found, kind: found.process === undefined ? "none" : "node" };
}

/** Conditions of `depends_on` and `links`, by service. */
function listDependencies({ depends_on: given, links = [] }: Service): Record<string, string> {
  const entries = Array.isArray(given) ? given.map((name) => [name, null] as const) : Object.entries(given ?? {});
  const linked = links.map((link) => [link.split(":")[0] ?? "", null] as const);
  return Object.fromEntries(
    [...linked, ...entries].map(([name, options]) => [name, options?.condition ?? "service_started"]),
  );
}

function findAliases(name: string, services: ReadonlyMap<string, Service>): string[] {
  const { container_name: container, hostname, networks } = services.get(name) as Service;
  const inNetworks = Array.isArray(networks) ? [] : Object.values(networks ?? {}).flatMap((one) => one?.aliases ?? []);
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

/** The HTTP service that a proxy depends on, else the first one with a published port, else the first one. */
function findFront(
  services: ReadonlyMap<string, Service>,
  converted: ReadonlyMap<string, Converted>,
): Front | undefined {
  const servers = [...services].filter(([key]) => converted.get(key)?.port !== undefined);
  const proxied = [...services].flatMap(([key, one]) =>
    converted.get(key)?.kind === "proxy" ? Object.keys(listDependencies(one)) : [],
  );
  const [name, service] =
    servers.find(([key]) => proxied.includes(key)) ??
    servers.find(([, { ports }]) => (ports ?? []).length > 0) ??
    servers[0] ??
    [];
  if (name === undefined || service === undefined) return undefined;
  const test = [service.healthcheck?.test ?? []].flat().join(" ");
  const health = /(?:localhost|127\.0\.0\.1|0\.0\.0\.0)(?::[^\s/]*)?(\/[\w./-]*)/.exec(test)?.[1];
  const grace = /^\d+(ms|s|m)$/.exec(service.stop_grace_period ?? "")?.[0];
  const { port, process } = converted.get(name) as Converted;
  return { name, port: port as number, health, route: findRouteInCode(process?.run ?? ""), grace };
}
