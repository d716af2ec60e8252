import type { z } from "zod";
import { LiteFSConfigError } from "../../ports/errors.ts";
import { asTyped } from "./as-typed.ts";
import { parseDuration } from "./durations.ts";
import { nearName } from "../../ports/near-name.ts";
import type { MarkerSemantics } from "./primary-marker.ts";
import { raftSettings, type RaftSettings } from "./raft-settings.ts";
import { SETTINGS_DEFAULTS, settingsSchema, type CheckedSettings } from "./settings-schema.ts";

export interface LiteFSSettings {
  readonly isEnabled: boolean;
  readonly mountPath: string;
  readonly dataPath: string;
  readonly databaseName: string;
  /** `static`: one designated primary that is never replaced. `raft`: elected. */
  readonly leaderElection: "static" | "raft";
  /** Always there when the election is `static`. */
  readonly primaryHostname?: string;
  /** Always there when the election is `raft`. */
  readonly raft?: RaftSettings;
  /** Members of the cluster for any kind of election; present if addresses are given. */
  readonly cluster?: RaftSettings;
  readonly nodeId?: string;
  /** Where the application is reached; litefs-django's tables say "for replication", which has a port of its own. */
  readonly proxyAddress: string;
  /** Time for which transactions are kept for absent replicas, as written. */
  readonly retention: string;
  readonly retentionMs: number;
  readonly proxy?: { readonly address: string; readonly target: string; readonly database: string };
  readonly detectSplitBrain: boolean;
  /** Requests between two checks. */
  readonly splitBrainCheckInterval: number;
  readonly markerSemantics: MarkerSemantics;
  /** When a write is answered, where it was said: `async`, the primary has it; `quorum`, a majority has. */
  readonly durability?: "async" | "quorum";
  /** What the nodes prove to each other. Keep it out of logs. */
  readonly peerSecret?: string;
  /** True if nodes without that secret may connect too. */
  readonly allowUnauthenticatedPeers?: boolean;
  /** True if a cluster may be founded while some of its nodes have not answered. */
  readonly assumeFirstStart?: boolean;
  /** Any value from the application. */
  readonly raftAdapter?: unknown;
}

/**
 * Validates the settings of the replicated database, given as the dictionary `LITEFS` of litefs-django, and fills in
 * their defaults.
 *
 * @param dict    Unknown keys are refused: a misspelt `DETECT_SPLIT_BRAIN` must not be a silent off.
 * @param options `strict`: every required key must be there. Default false: those that have a
 *   default may be left out.
 * @throws {LiteFSConfigError} `LITEFS_MOUNT_PATH` ("LiteFS mount path validation failed"), `LITEFS_MISSING` ("Missing required LiteFS
 *   settings"), `LITEFS_SETTINGS` for what else is wrong. `facts` has the keys.
 * @example
 * getLiteFSSettings({ PRIMARY_HOSTNAME: "node-0" }).mountPath; // "/litefs"
 */
export function getLiteFSSettings(dict: unknown, options: { readonly strict?: boolean } = {}): LiteFSSettings {
  const typed = asTyped(dict);
  const parsed = settingsSchema.safeParse(typed);
  if (!parsed.success) throw explain(parsed.error.issues, typed);
  const given = parsed.data;
  const settings = { ...SETTINGS_DEFAULTS, ...withoutUndefined(given) };
  const cluster = raftSettings(given);
  const missing = missingKeys(given, cluster, { ...settings, isStrict: options.strict === true });
  if (missing.length > 0)
    throw new LiteFSConfigError("LITEFS_MISSING", `Missing required LiteFS settings: ${missing.join(", ")}.`, {
      missing,
    });
  const { PRIMARY_HOSTNAME, PROXY, NODE_ID, DURABILITY, PEER_SECRET, ALLOW_UNAUTHENTICATED_PEERS } = settings;
  const adapter = adapterOf(given);
  return {
    isEnabled: settings.ENABLED,
    mountPath: settings.MOUNT_PATH,
    dataPath: settings.DATA_PATH,
    databaseName: settings.DATABASE_NAME,
    leaderElection: settings.LEADER_ELECTION,
    ...(PRIMARY_HOSTNAME === undefined ? {} : { primaryHostname: PRIMARY_HOSTNAME }),
    ...(cluster === undefined ? {} : { cluster }),
    ...(cluster === undefined || settings.LEADER_ELECTION !== "raft" ? {} : { raft: cluster }),
    ...(NODE_ID === undefined ? {} : { nodeId: NODE_ID }),
    // One of the two settings sets both.
    proxyAddress: given.PROXY_ADDR ?? PROXY?.ADDR ?? settings.PROXY_ADDR,
    retention: settings.RETENTION,
    retentionMs: parseDuration(settings.RETENTION) as number,
    ...(PROXY === undefined ? {} : { proxy: proxyOf(PROXY, settings) }),
    detectSplitBrain: settings.DETECT_SPLIT_BRAIN ?? settings.LEADER_ELECTION === "raft",
    splitBrainCheckInterval: settings.SPLIT_BRAIN_CHECK_INTERVAL ?? 100,
    markerSemantics: settings.MARKER_SEMANTICS ?? "seed",
    ...(DURABILITY === undefined ? {} : { durability: DURABILITY }),
    ...(PEER_SECRET === undefined ? {} : { peerSecret: PEER_SECRET }),
    ...(ALLOW_UNAUTHENTICATED_PEERS === true ? { allowUnauthenticatedPeers: true } : {}),
    ...(settings.ASSUME_FIRST_START === true ? { assumeFirstStart: true } : {}),
    ...(adapter === undefined ? {} : { raftAdapter: adapter }),
  };
}

function proxyOf(
  { ADDR, TARGET, DB }: NonNullable<CheckedSettings["PROXY"]>,
  settings: { readonly PROXY_ADDR: string; readonly DATABASE_NAME: string },
): NonNullable<LiteFSSettings["proxy"]> {
  return { address: ADDR ?? settings.PROXY_ADDR, target: TARGET, database: DB ?? settings.DATABASE_NAME };
}

function missingKeys(
  given: CheckedSettings,
  cluster: RaftSettings | undefined,
  settings: { readonly LEADER_ELECTION: "static" | "raft"; readonly ENABLED: boolean; readonly isStrict: boolean },
): string[] {
  const always = settings.isStrict ? (Object.keys(SETTINGS_DEFAULTS) as (keyof CheckedSettings)[]) : [];
  const forElection: Record<"static" | "raft", (keyof CheckedSettings)[]> = {
    static: ["PRIMARY_HOSTNAME"],
    raft: cluster === undefined ? ["RAFT_SELF_ADDR", "RAFT_PEERS"] : [],
  };
  // A disabled cluster needs no election.
  const needed = settings.ENABLED ? [...always, ...forElection[settings.LEADER_ELECTION]] : always;
  return needed.filter((key) => given[key] === undefined);
}

/** litefs-django writes one key in lower case in a dictionary of upper-case ones; either will do, two different ones will not. */
function adapterOf({ raft_adapter: lower, RAFT_ADAPTER: upper }: CheckedSettings): unknown {
  if (lower !== undefined && upper !== undefined && lower !== upper)
    throw new LiteFSConfigError("LITEFS_SETTINGS", "raft_adapter and RAFT_ADAPTER are the same setting, and differ.", {
      keys: ["raft_adapter", "RAFT_ADAPTER"],
    });
  return (upper ?? lower) === null ? undefined : (upper ?? lower);
}

function explain(issues: readonly z.core.$ZodIssue[], given: unknown): LiteFSConfigError {
  const told = issues.map((issue) => {
    const at = issue.path.join(".");
    const got = at === "PEER_SECRET" ? undefined : valueAt(given, issue.path);
    const message = issue.code === "unrecognized_keys" ? unknownKeys(issue.keys, issue.path) : issue.message;
    const text = got === undefined ? message : `${message.replace(/\.$/, "")}; got ${got}.`;
    return at === "" ? text : `${at}: ${text}`;
  });
  const keys = issues.flatMap((issue) => (issue.code === "unrecognized_keys" ? issue.keys : [issue.path.join(".")]));
  const facts = { keys, problems: told };
  // A wrong mount path has its own error code and message.
  if (keys.includes("MOUNT_PATH"))
    return new LiteFSConfigError("LITEFS_MOUNT_PATH", `LiteFS mount path validation failed: ${told.join(" ")}`, facts);
  return new LiteFSConfigError("LITEFS_SETTINGS", `LiteFS settings are wrong: ${told.join(" ")}`, facts);
}

/** Short text for the value at a path; `undefined` for an object with keys. */
function valueAt(given: unknown, path: readonly PropertyKey[]): string | undefined {
  let value = given;
  for (const key of path) value = (value as Readonly<Record<PropertyKey, unknown>> | undefined)?.[key];
  if (value !== null && typeof value === "object") return undefined;
  if (typeof value !== "string") return String(value);
  // Shows invisible characters as codes, so that the user can find them.
  const code = (letter: string): string => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(value).replace(/\p{Cf}/gu, code);
}

/** Keys that the dictionary does not have, each with the one that was probably meant. */
function unknownKeys(keys: readonly string[], path: readonly PropertyKey[]): string {
  if (keys.includes("LITEFS")) return 'Expected the value of "LITEFS", not what has it.';
  const known = path.length === 0 ? Object.keys(settingsSchema.shape) : ["ADDR", "TARGET", "DB"];
  return keys
    .map((key) => {
      const near = nearName(key, known);
      return `Unknown key "${key}".${near === undefined ? "" : ` Did you mean "${near}"?`}`;
    })
    .join(" ");
}

function withoutUndefined<T extends object>(value: T): { [Key in keyof T]: Exclude<T[Key], undefined> } {
  return Object.fromEntries(Object.entries(value).filter(([, one]) => one !== undefined)) as never;
}
