// Finds keys that the Compose specification lacks. They only get a warning, because a newer Compose may know a key that these lists lack.
import { nearest } from "../../../text/nearest.ts";
import { isMapping } from "./service.ts";

const HOOK = "command user privileged working_dir environment";
const USE = "source target uid gid mode";
const CONTENT = "name file content environment external labels driver driver_opts template_driver";

/** The keys of the mappings that decide a run, by their paths. `*` is any name, and lists have no part in a path. */
const KEYS: Readonly<Record<string, string>> = {
  "": "version name include services models networks volumes secrets configs",
  include: "path env_file project_directory",
  "configs.*": CONTENT,
  "secrets.*": CONTENT,
  "volumes.*": "name driver driver_opts external labels",
  "networks.*": "name driver driver_opts ipam external internal enable_ipv4 enable_ipv6 attachable labels",
  "services.*.configs": USE,
  "services.*.secrets": USE,
  "services.*.depends_on.*": "condition required restart",
  "services.*.deploy":
    "mode endpoint_mode replicas labels rollback_config update_config resources restart_policy placement",
  "services.*.deploy.resources": "limits reservations",
  "services.*.deploy.restart_policy": "condition delay max_attempts window",
  "services.*.env_file": "path format required",
  "services.*.extends": "service file",
  "services.*.healthcheck": "test disable interval timeout retries start_period start_interval",
  "services.*.networks.*":
    "aliases interface_name ipv4_address ipv6_address link_local_ips mac_address driver_opts priority gw_priority",
  "services.*.post_start": HOOK,
  "services.*.volumes": "type source target read_only consistency bind volume tmpfs image",
  "services.*.volumes.tmpfs": "size mode",
  "services.*.volumes.volume": "labels nocopy subpath",
};

/** @returns a sentence for each unknown key in the data of a file. */
export function listUnknownKeys(data: unknown, file: string): string[] {
  return Object.entries(KEYS).flatMap(([pattern, names]) => {
    const known = names.split(" ");
    return findMappings(data, pattern === "" ? [] : pattern.split("."), "").flatMap(({ prefix, keys }) =>
      keys
        .filter((key) => !known.includes(key) && !key.startsWith("x-"))
        .map((key) => `Compose has no key ${prefix}${key}, so it has no effect in ${file}.${suggest(key, known)}`),
    );
  });
}

/** A further sentence, or nothing. */
function suggest(key: string, known: readonly string[]): string {
  const meant = nearest(key, known);
  return meant === undefined ? "" : ` Did you mean "${meant}"?`;
}

function findMappings(
  value: unknown,
  pattern: readonly string[],
  prefix: string,
): { prefix: string; keys: string[] }[] {
  if (Array.isArray(value)) return value.flatMap((item) => findMappings(item, pattern, prefix));
  if (!isMapping(value)) return [];
  const [wanted, ...rest] = pattern;
  if (wanted === undefined) return [{ prefix, keys: Object.keys(value) }];
  return Object.entries(value).flatMap(([key, inner]) =>
    wanted === "*" || wanted === key ? findMappings(inner, rest, `${prefix}${key}.`) : [],
  );
}
