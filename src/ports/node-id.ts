/** Name of a node: `[a-z][a-z0-9-]{0,31}`, unique in its cluster. Any string can be assigned to it. */
export type NodeId = string & { readonly __brand?: "NodeId" };

/** Casts a string to the branded type {@link NodeId}, without checking it. */
export function nodeId(name: string): NodeId {
  return name;
}
