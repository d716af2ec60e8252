// Every key of a service in the Compose specification, by what becomes of it. Any other key is refused, so a new one is never dropped.
import { nearest } from "../../../text/nearest.ts";
import type { Service } from "./compose-file.ts";
import { isMapping } from "./service.ts";
import type { Services } from "./services.ts";

const HONOURED = [
  [
    "image",
    "build",
    "platform",
    "command",
    "entrypoint",
    "user",
    "group_add",
    "working_dir",
    "environment",
    "env_file",
  ],
  ["hostname", "domainname", "container_name", "networks", "network_mode", "links", "extra_hosts", "sysctls"],
  ["volumes", "tmpfs", "configs", "secrets", "read_only", "stdin_open", "tty"],
  ["depends_on", "healthcheck", "post_start", "restart", "stop_signal", "stop_grace_period"],
  ["scale", "deploy", "profiles", "extends"],
].flat();
/** The reader adds these. */
const OWN = ["folder", "variables", "envFiles", "missingEnvFiles", "isActive"];

const WITHOUT_EFFECT = [
  // Nothing outside the simulation connects to a node, or looks at it.
  ["ports", "expose", "labels", "label_file", "annotations", "logging", "attach", "develop", "mac_address"],
  ["pull_policy", "pull_refresh_after"],
  // Every node has the same machine for itself, whose program is not process 1.
  ["ulimits", "shm_size", "cgroup", "cgroup_parent", "runtime", "isolation", "init"],
  ["cpu_shares", "cpu_period", "cpu_rt_period", "cpu_rt_runtime"],
  ["mem_reservation", "mem_swappiness", "oom_kill_disable", "oom_score_adj"],
  // A call that needs more than Docker's usual rights is refused when it is made.
  ["cap_add", "privileged", "security_opt", "userns_mode", "device_cgroup_rules"],
].flat();

/** Keys that may change what a container does, and that a run does without. Each group has the end of its warning. */
const IGNORED: readonly { readonly keys: readonly string[]; readonly consequence: string }[] = [
  {
    keys: [
      ["mem_limit", "memswap_limit", "pids_limit", "storage_opt", "blkio_config", "deploy.resources.limits"],
      ["cpus", "cpuset", "cpu_count", "cpu_percent", "cpu_quota"],
    ].flat(),
    consequence: "No node is throttled, or killed for its memory.",
  },
  { keys: ["cap_drop"], consequence: "Root keeps Docker's usual capabilities." },
  { keys: ["dns", "dns_opt", "dns_search", "external_links"], consequence: "Only the names of nodes resolve." },
  {
    keys: ["deploy.restart_policy.delay", "deploy.restart_policy.window"],
    consequence: "A restart comes after Docker's usual delay, and each one counts.",
  },
];

/** These need the real machine, the inside of another container, or a further container. */
const REFUSED = [
  ["devices", "gpus", "credential_spec", "use_api_socket", "provider", "models"],
  ["pid", "ipc", "uts", "volumes_from", "pre_start", "pre_stop"],
].flat();

const KNOWN = [...HONOURED, ...WITHOUT_EFFECT, ...IGNORED.flatMap(({ keys }) => keys), ...REFUSED];
/** The simulated machine has a large value for each of these already. */
const LIMITS = /^(?:net\.core\.somaxconn|net\.ipv4\.(?:tcp_max_syn_backlog|ip_unprivileged_port_start)|vm\..*|fs\..*)$/;

export function checkKeys(name: string, services: Services): void {
  const service = services.get(name);
  const refuse = (fact: string, expected = "no such key; an override file can remove it with !reset"): void =>
    services.refuse(name, `has ${fact}, which Faultline cannot honour`, expected);
  for (const key of Object.keys(service)) {
    if (REFUSED.includes(key)) refuse(`the key ${key}`);
    if (KNOWN.includes(key) || OWN.includes(key) || key.startsWith("x-")) continue;
    const fact = `has the key ${key}, which Compose does not know`;
    services.refuse(name, fact, nearest(key, KNOWN) ?? "a key of the Compose specification");
  }
  const { network_mode: mode = "bridge", platform = "linux/amd64", sysctls = {}, networks = {} } = service;
  if (!["bridge", "default"].includes(mode))
    refuse(`network_mode: ${mode}`, "a network of Compose, since each node is a machine with its own address");
  if (!/^(?:linux|(?:linux\/)?(?:amd64|x86_64)(?:\/v\d)?)$/.test(platform))
    refuse(`platform: ${platform}`, "linux/amd64");
  for (const key of Object.keys(sysctls)) if (!LIMITS.test(key)) refuse(`${key} in sysctls`);
  for (const network of Object.values(networks))
    if ("ipv6_address" in network) refuse("an ipv6_address", "only ipv4_address");
  for (const [network, options] of Object.entries(networks))
    for (const key of ["link_local_ips", "interface_name", "driver_opts"])
      if (key in options) services.warn(name, `has ${key} in the network ${network}, which has no effect.`);
  for (const path of service.missingEnvFiles)
    services.refuse(name, `has ${path} in env_file, which was not found`, "a file, or required: false");
}

/** One warning for each group of keys that a run does without, and one for separate networks. */
export function listIgnored(services: readonly (readonly [string, Service])[]): string[] {
  const ofKeys = IGNORED.flatMap(({ keys, consequence }) => {
    const found = keys.flatMap((key) => {
      const names = services.filter(([, service]) => hasKey(service, key.split("."))).map(([name]) => name);
      return names.length === 0 ? [] : `${key} (${names.join(", ")})`;
    });
    return found.length === 0
      ? []
      : `These keys of the Compose file have no effect: ${found.join(", ")}. ${consequence}`;
  });
  return [...ofKeys, ...describeSeparation(services)];
}

function describeSeparation(services: readonly (readonly [string, Service])[]): string[] {
  const listNetworks = ({ networks = {}, network_mode: mode }: Service): string[] =>
    Object.keys(networks).length > 0 ? Object.keys(networks) : [mode === "bridge" ? "the bridge" : "default"];
  for (const [name, service] of services) {
    const own = listNetworks(service);
    const apart = services.find(([, other]) => !listNetworks(other).some((network) => own.includes(network)));
    if (apart !== undefined)
      return [
        `The services "${name}" and "${apart[0]}" share no network in the Compose file, but all nodes are on one network and can reach each other. A fault of kind partition keeps nodes apart.`,
      ];
  }
  return [];
}

function hasKey(value: unknown, [key, ...rest]: readonly string[]): boolean {
  return key === undefined ? value !== undefined : isMapping(value) && hasKey(value[key], rest);
}
