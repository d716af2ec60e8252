import { Rng } from "../../kernel/rng.ts";
import { ENGINE_FAULTS, faultSchema, type FaultKinds, type FaultSpec } from "../registry.ts";
import { parseReference } from "../relations.ts";
import { formatConnectivity, connectivityMatrix } from "./shapes.ts";
import { resolveTargets, type NodeId, type TargetNode, type TargetWorld } from "../targets.ts";

/** A node for an example: its name, and the program it runs. */
export interface ExampleNode {
  readonly id: string;
  readonly program: string;
  /** It serves the other nodes, as a database does, and so neither leads nor follows them. */
  readonly isServer?: boolean;
}

/** Connections that work during a partition. */
export interface Connectivity {
  /** One line for each receiver; `x` where it receives from the sender of the column. */
  readonly matrix: string;
  /** Nodes for each role, as an example. In a run, roles are resolved when the fault starts. */
  readonly roles: Readonly<Record<string, readonly string[]>>;
}

/**
 * Working connections among the members of a cluster while a fault cuts links. The first node that is no server is
 * assumed to lead, and the other such nodes to follow. If all nodes are servers, they have those roles themselves.
 *
 * @returns `undefined` for faults that are no partition, and for shapes that need more nodes.
 */
export function describeConnectivity(
  fault: FaultSpec,
  nodes: readonly ExampleNode[],
  kinds: FaultKinds = ENGINE_FAULTS,
): Connectivity | undefined {
  const ids = nodes.map(({ id }) => id);
  const shape = kinds.of(fault).cuts?.(fault);
  // The victims of another fault are known only in the run.
  if (
    shape === undefined ||
    shape.groups.flat().some((target) => parseReference(target) !== undefined && !ids.includes(target))
  )
    return undefined;
  const targets = resolveTargets(shape.groups, exampleWorld(nodes), new Rng("example").stream("faults"));
  if (targets.groups === undefined) return undefined;
  const matrix = connectivityMatrix({ ...shape, groups: targets.groups }, ids);
  return { matrix: formatConnectivity(matrix, ids), roles: targets.roles };
}

/** The matrix of a fault as it is written, in a cluster of n1 … n5; for the reference. */
export function exampleConnectivity(written: unknown): string | undefined {
  const nodes = ["n1", "n2", "n3", "n4", "n5"].map((id) => ({ id, program: "" }));
  return describeConnectivity(faultSchema.parse(written), nodes)?.matrix;
}

function exampleWorld(nodes: readonly ExampleNode[]): TargetWorld {
  const all = nodes.map(({ id, program }): TargetNode => ({ id: id as NodeId, role: "node", state: "up", program }));
  // A named client keeps all its links, because partitions cut only members.
  const other = (id: string): TargetNode => ({ id: id, role: "client", state: "up", program: "" });
  const hasOnlyServers = nodes.every(({ isServer }) => isServer === true);
  const peers = nodes.filter(({ isServer }) => hasOnlyServers || isServer !== true).map(({ id }) => id);
  const [leader] = peers;
  return {
    nodes: all,
    node: (id) => all.find((node) => node.id === id) ?? other(id),
    findHolder: () => leader,
    board: {
      get: (node, key) => {
        if (key !== "role" || !peers.includes(node)) return undefined;
        return { value: node === leader ? "leader" : "follower", fields: {} };
      },
    },
  };
}
