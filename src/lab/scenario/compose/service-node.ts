// The keys of the node for one service.
import { relative, resolve } from "node:path";
import { splitWords } from "../../../text/shell-words.ts";
import { quotePlaceholders } from "../../../sim/node/loader/environment.ts";
import { isImagePath } from "../image-reference.ts";
import { limitInterval, readHealthTest } from "../ready-schema.ts";
import { asWritten } from "../run-files.ts";
import type { Service } from "./compose-file.ts";
import { listMounts } from "./mounts.ts";
import { isTrue } from "./service.ts";
import { countReplicas, type Services } from "./services.ts";

const RESTARTS: Readonly<Record<string, string>> = {
  always: "always",
  "unless-stopped": "always",
  any: "always",
  "on-failure": "on-failure",
};
/** The units of Go's durations, in ms. */
const UNITS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
};
const DURATION_PART = /(\d+\.?\d*|\.\d+)(ns|us|µs|ms|s|m|h)/g;

export function createNode(name: string, services: Services): Record<string, unknown> {
  const service = services.get(name);
  const { image, user, working_dir: cwd, stop_signal: stopSignal, variables } = service;
  const split = (key: string, written: Service["command"]): string[] | undefined => {
    const given = written ?? undefined;
    const words = typeof given === "string" ? splitWords(given) : given;
    if (typeof given === "string" && words === undefined)
      services.refuse(
        name,
        `has a ${key} with an open quote, or with one of ; & | < > outside quotes`,
        'a list of words, or sh -c "…"',
      );
    return words?.[0] === "" ? [] : words?.map(quotePlaceholders);
  };
  const command = split("command", service.command);
  const { files, ...mounts } = listMounts(name, services);
  const postStart = service.post_start?.map((hook) =>
    withoutEmpty({
      exec: split("command in post_start", hook.command),
      user: hook.user || undefined,
      cwd: hook.working_dir || undefined,
      env: quoteVariables(hook.environment ?? {}),
    }),
  );
  const graceMs = readDuration(service.stop_grace_period, { name, key: "stop_grace_period" }, services);
  return withoutEmpty(
    {
      image:
        image !== undefined && isImagePath(image) ? asWritten(relative(".", resolve(service.folder, image))) : image,
      command: command?.length === 0 ? undefined : command,
      user: user || undefined,
      cwd,
      env: quoteVariables(variables),
      files,
      address: findAddress(name, services),
      ready: isJob(name, services) ? { exit: true } : findHealthCheck(name, services),
      postStart,
      ...findRestart(name, services),
      stopGrace: graceMs === undefined ? undefined : `${graceMs}ms`,
      config: withoutEmpty({
        hostname: findHostName(service),
        stopSignal,
        ...mounts,
        keepModes: Object.values(files).some((source) => typeof source === "string") || undefined,
        groups: service.group_add,
        // A read from a terminal waits too.
        openStdin: isTrue(service.stdin_open) || isTrue(service.tty) || undefined,
      }),
    },
    { entrypoint: split("entrypoint", service.entrypoint) },
  );
}

function quoteVariables(variables: Readonly<Record<string, string | null>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(variables).flatMap(([key, value]) => (value === null ? [] : [[key, quotePlaceholders(value)]])),
  );
}

function findRestart(name: string, services: Services): { restart?: string; maxRestarts?: number | undefined } {
  const { restart: written = "no", deploy } = services.get(name);
  const policy = deploy?.restart_policy;
  const condition = policy === undefined ? written.replace(/:.*/, "") : (policy.condition ?? "any");
  const limit = policy === undefined ? written.split(":")[1] : policy.max_attempts;
  const restart = Object.hasOwn(RESTARTS, condition) ? RESTARTS[condition] : undefined;
  if (restart !== undefined) return { restart, maxRestarts: Number(limit) || undefined };
  if (!["no", "none", "false"].includes(condition))
    services.warn(
      name,
      `has the restart condition "${condition}", and is never restarted; expected none, on-failure or any.`,
    );
  return {};
}

/** Reads a duration of Go, such as `1m30s`, to whole ms. An invalid one gets a warning, and the default applies. */
function readDuration(
  text: string | null | undefined,
  { name, key }: { name: string; key: string },
  services: Services,
): number | undefined {
  if (!text) return undefined;
  const ms = parseGoDuration(text);
  if (ms === undefined)
    services.warn(name, `has "${text}" in ${key}, which has no effect; expected a duration, such as 1m30s.`);
  return ms;
}

/** @returns whole ms, or `undefined` for an invalid text. */
export function parseGoDuration(text: string): number | undefined {
  if (text !== "0" && (text === "" || text.replace(DURATION_PART, "") !== "")) return undefined;
  const parts = [...text.matchAll(DURATION_PART)];
  return Math.ceil(parts.reduce((sum, [, number, unit = ""]) => sum + Number(number) * (UNITS[unit] ?? 0), 0));
}

/** The names under which other containers find a service, beside its own. */
export function listAliases(name: string, services: Services): string[] {
  const service = services.get(name);
  const networks = Object.values(service.networks ?? {});
  const names = [
    service.container_name ?? nameContainer(name, services),
    findHostName(service),
    ...networks.flatMap(({ aliases }) => aliases),
  ];
  for (const { links = [], extra_hosts: hosts = {} } of services.all.values()) {
    for (const [target, alias] of links.map((link) => link.split(":"))) if (target === name) names.push(alias);
    for (const [host, address] of Object.entries(hosts)) if (hasAddress(service, address)) names.push(host);
  }
  return [...new Set(names)].filter(
    (one): one is string => one !== undefined && one.toLowerCase() !== name.toLowerCase(),
  );
}

/** The name that Compose gives a container, unless the file uses it for something else. */
function nameContainer(name: string, services: Services): string | undefined {
  const { projectName } = services.project;
  const given = `${projectName}-${name}-${countReplicas(services.get(name)) > 1 ? "{index}" : 1}`;
  return projectName === "" || services.all.has(given) ? undefined : given;
}

function hasAddress({ networks = {} }: Service, address: string): boolean {
  return Object.values(networks).some((network) => network.ipv4_address === address);
}

function findHostName({ hostname, domainname }: Service): string | undefined {
  return hostname && domainname ? `${hostname}.${domainname}` : hostname || undefined;
}

function findAddress(name: string, services: Services): string | undefined {
  const { networks = {}, extra_hosts: hosts = {} } = services.get(name);
  // `host-gateway` names the machine of Docker, which is not simulated. A look-up of that name fails, and the run notes it.
  for (const [host, address] of Object.entries(hosts))
    if (address !== "host-gateway" && ![...services.all.values()].some((other) => hasAddress(other, address)))
      services.refuse(
        name,
        `has ${host}=${address} in extra_hosts, which leads to no service`,
        "the ipv4_address of a service",
      );
  const addresses = Object.values(networks).flatMap((network) => network.ipv4_address || []);
  if (addresses.length > 1)
    services.refuse(name, "has an ipv4_address in several networks", "one, since a node has one address");
  return addresses[0];
}

/** True if another service waits for its end. */
function isJob(name: string, services: Services): boolean {
  const conditions = [...services.all.values()].map(({ depends_on: needs }) => needs?.[name]?.condition);
  if (!conditions.includes("service_completed_successfully")) return false;
  if (conditions.includes("service_healthy"))
    services.warn(name, "is awaited both as healthy and as completed. All those services wait for its end.");
  return true;
}

function findHealthCheck(name: string, services: Services): object | undefined {
  const check = services.get(name).healthcheck ?? {};
  const { test } = check;
  if (isTrue(check.disable)) return { exec: [] };
  const exec = test === undefined ? undefined : readHealthTest(typeof test === "string" ? ["CMD-SHELL", test] : test);
  if (test !== undefined && exec === undefined)
    services.refuse(name, "has an invalid healthcheck.test", "a list that begins with CMD, CMD-SHELL or NONE");
  // Zero stands for the default.
  const readMs = (key: "interval" | "timeout" | "start_period" | "start_interval"): number | undefined =>
    readDuration(check[key], { name, key: `healthcheck.${key}` }, services) || undefined;
  const intervalMs = (readMs("start_period") && readMs("start_interval")) ?? readMs("interval");
  const timeoutMs = readMs("timeout");
  // Without a test, the times change those of the image's check.
  const every = (exec ?? intervalMs) === undefined ? undefined : `${limitInterval(intervalMs ?? 0)}ms`;
  return withoutEmpty({ every, timeout: timeoutMs && `${timeoutMs}ms` }, { exec });
}

/** @param kept  Keys for which an empty list has a meaning. */
function withoutEmpty(keys: Record<string, unknown>, kept: Record<string, unknown> = {}): Record<string, unknown> {
  const isEmpty = (value: unknown): boolean => typeof value === "object" && Object.keys(value ?? {}).length === 0;
  const entries = [...Object.entries(keys).filter(([, value]) => !isEmpty(value)), ...Object.entries(kept)];
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}
