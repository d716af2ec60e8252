import { LiteFSConfigError } from "../../ports/errors.ts";
import type { NodeIdResolverPort } from "../../ports/split-brain.ts";
import { nearName } from "../../ports/near-name.ts";
import { settingsSchema } from "./settings-schema.ts";

export const ENVIRONMENT_PREFIX = "LITEFS_";

/** Variables of keys inside `PROXY`. `LITEFS_PROXY_ADDR` is `PROXY_ADDR`, which `PROXY.ADDR` goes by. */
const OF_PROXY: Readonly<Record<string, string>> = { PROXY_TARGET: "TARGET", PROXY_DB: "DB" };

/** Keys whose value is no text, so that no variable can hold it. */
const NO_TEXT: readonly string[] = ["PROXY", "raft_adapter", "RAFT_ADAPTER"];

/** Not ours: what Kubernetes sets for a service called `litefs`, and a variable of LiteFS itself. */
const OF_OTHERS = /^(SERVICE_(HOST|PORT(_\w+)?)|PORT(_\d+_\w+)?|CLOUD_TOKEN)$/;

/**
 * Builds the dictionary `LITEFS` from environment variables: `LITEFS_RAFT_PEERS` sets `RAFT_PEERS`, and
 * `LITEFS_PROXY_TARGET` sets `PROXY.TARGET`. Empty variables count as not set, and those without the prefix `LITEFS_`
 * are ignored.
 *
 * @throws {LiteFSConfigError} `LITEFS_SETTINGS` for a variable that is no setting.
 * @example
 * getLiteFSSettings(settingsFromEnvironment(process.env));
 */
export function settingsFromEnvironment(environment: Environment): Record<string, unknown> {
  const keys = [...Object.keys(settingsSchema.shape).filter((key) => !NO_TEXT.includes(key)), ...Object.keys(OF_PROXY)];
  const settings: Record<string, unknown> = {};
  const proxy: Record<string, string> = {};
  const unknown: string[] = [];
  for (const [name, value] of Object.entries(environment)) {
    if (!name.startsWith(ENVIRONMENT_PREFIX) || value === undefined || value.trim() === "") continue;
    const key = name.slice(ENVIRONMENT_PREFIX.length);
    const ofProxy = OF_PROXY[key];
    if (ofProxy !== undefined) proxy[ofProxy] = value;
    else if (keys.includes(key)) settings[key] = value;
    else if (!OF_OTHERS.test(key)) unknown.push(name);
  }
  if (unknown.length > 0) throw refusal(unknown, keys);
  return Object.keys(proxy).length === 0 ? settings : { ...settings, PROXY: proxy };
}

function refusal(names: readonly string[], keys: readonly string[]): LiteFSConfigError {
  const told = names.map((name) => {
    const near = nearName(name.slice(ENVIRONMENT_PREFIX.length), keys);
    const hint = near === undefined ? "" : ` Did you mean "${ENVIRONMENT_PREFIX}${near}"?`;
    return `Unknown environment variable "${name}".${hint}`;
  });
  return new LiteFSConfigError("LITEFS_SETTINGS", `LiteFS settings are wrong: ${told.join(" ")}`, { keys: names });
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** Reads this node's id from `LITEFS_NODE_ID`, which has to be unique in the cluster. */
export class EnvironmentNodeIdResolver implements NodeIdResolverPort {
  readonly #environment: Environment;

  /** @param environment Usually `process.env`; a component reads no global. */
  constructor(environment: Environment) {
    this.#environment = environment;
  }

  /** @throws {LiteFSConfigError} `LITEFS_NODE_ID` when it is not set, or empty. */
  resolveNodeId(): string {
    const id = this.#environment["LITEFS_NODE_ID"]?.trim() ?? "";
    if (id !== "") return id;
    throw new LiteFSConfigError(
      "LITEFS_NODE_ID",
      "The environment variable LITEFS_NODE_ID is not set. Give each node an id of its own: export LITEFS_NODE_ID=node-0.",
    );
  }
}
