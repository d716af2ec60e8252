// Where does each node keep data? That one fact decides which nodes a storm may end together, which nodes get a power loss, and which
// data must survive a restart.
//
//   two replicas and a hub, without files   all `memory`: a storm ends one at a time, and a restart need not keep data
//   an API in front of PostgreSQL           `none` and `disk`: a storm may end all replicas of the API, and the data must stay
import type { DataPlace } from "../history/promises/learn.ts";
import { findDefinition } from "../lab/pack/lookups.ts";
import type { ProgramDefinition } from "../lab/pack/program.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import type { NodeGroup } from "../lab/scenario/nodes.ts";
import type { SessionSurvey } from "./sessions.ts";
import { readsWhatItWrites } from "./audit.ts";

export type Storage = "disk" | "memory" | "none";
export type StorageByNode = Readonly<Record<string, Storage>>;

/** What a run without faults has shown. */
export interface StorageSigns {
  /** The nodes that have changed a file. */
  readonly writing: ReadonlySet<string>;
  /** The members of a cluster under test, which has a state even if no step reads it. */
  readonly peers?: readonly string[];
  /** The jobs that have ended by themselves. */
  readonly oneOffs?: readonly string[];
}

export function inferStorage(scenario: Scenario, { writing, peers = [], oneOffs = [] }: StorageSigns): StorageByNode {
  const known = scenario.nodeList.members.map(({ id, group }): [string, Storage | undefined] => {
    if (oneOffs.includes(id)) return [id, "none"];
    return [id, findStorageOfPack(scenario, group) ?? (writing.has(id) ? "disk" : undefined)];
  });
  const hasStore = known.some(([, storage]) => storage === "disk" || storage === "memory");
  const hasData = readsWhatItWrites(scenario);
  const inferOwn = (node: string): Storage => (!hasStore && (hasData || peers.includes(node)) ? "memory" : "none");
  return Object.fromEntries(known.map(([node, storage]) => [node, storage ?? inferOwn(node)]));
}

export function listNodesWith(storage: StorageByNode | undefined, wanted: Storage): string[] {
  return Object.entries(storage ?? {}).flatMap(([node, own]) => (own === wanted ? node : []));
}

/** The nodes whose restart may lose any data, because no node has a disk. */
export function listForgetful(storage: StorageByNode | undefined): string[] {
  return listNodesWith(storage, "disk").length > 0 ? [] : listNodesWith(storage, "memory");
}

/** What the promises need to know of that. A cluster without any store keeps its data by copies, so no single restart excuses a loss. */
export function placeData(scenario: Scenario, writing: ReadonlySet<string>): Omit<DataPlace, "usesFiles"> {
  const storage = inferStorage(scenario, { writing });
  const isServer = (node: string): boolean =>
    scenario.nodeList.members.some(({ id, group }) => id === node && findStorageOfPack(scenario, group) !== undefined);
  const forgetful = listForgetful(storage).filter(isServer);
  return { forgetful, hasStore: forgetful.length + listNodesWith(storage, "disk").length > 0 };
}

/** See {@link ProgramDefinition.atEnd}. */
export type LossAtEnd = ReturnType<NonNullable<ProgramDefinition["atEnd"]>>;

/** What the end of this node alone does to the data of the system. A member of a cluster recovers from its peers. */
export function findLossAtEnd(scenario: Scenario, node: string, sessions?: SessionSurvey): LossAtEnd {
  const group = scenario.nodeList.members.find(({ id }) => id === node)?.group;
  const declared = (group && askPack(scenario, group)) ?? "recovers";
  const isOnlyCopy = findStores(scenario).includes(node) || sessions?.onlyCopies.includes(node) === true;
  return isOnlyCopy && declared !== "is-outside" ? "forgets" : declared;
}

/** Nodes that may not forget, as the packs know them. */
export function findStores(scenario: Scenario): readonly string[] {
  return scenario.catalog.packs.flatMap(({ draws }) => draws?.stores?.(scenario) ?? []);
}

/** A pack knows its servers by their settings. @returns `undefined` for any other program. */
function askPack(scenario: Scenario, { run, command, program, config }: NodeGroup): LossAtEnd | undefined {
  const definition = (run ?? command) === undefined ? findDefinition(scenario, program) : undefined;
  return definition?.atEnd?.(config) ?? (definition?.isRealProcess === true ? "recovers" : undefined);
}

function findStorageOfPack(scenario: Scenario, group: NodeGroup): Storage | undefined {
  const atEnd = askPack(scenario, group);
  if (atEnd === undefined) return undefined;
  if (atEnd === "is-outside") return "none";
  return atEnd === "recovers" ? "disk" : "memory";
}
