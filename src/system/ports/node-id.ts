/** Name of a node: `[a-z][a-z0-9-]{0,31}`, unique in its cluster. Any string can be assigned to it. */
export type NodeId = string & { readonly __brand?: "NodeId" };

/** Returns its argument as a {@link NodeId}. */
export function nodeId(name: string): NodeId {
  return name;
}
