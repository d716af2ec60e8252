// Clients follow an operator's changes of membership, as they would a load balancer.
import type { Message } from "../../../ports/transport.ts";
import type { Team } from "./team.ts";

interface MembersOrder {
  readonly groups: readonly { readonly ids: readonly string[]; readonly members: readonly string[] }[];
}

/** The nodes to ask after the order `workload.members`. */
export function listMembers(order: Message, nodes: readonly string[]): readonly string[] {
  return (order as Message & MembersOrder).groups.reduce((asked, { ids, members }) => {
    const isAsked = members.length > 0 && asked.some((node) => ids.includes(node));
    return isAsked ? [...asked.filter((node) => !ids.includes(node)), ...members] : asked;
  }, nodes);
}

/**
 * Takes the order `workload.members`.
 *
 * @param nodes  The nodes that the client asks, which are changed in place.
 * @param team  Its final reads no longer wait for a node that has left.
 */
export function followMembers(order: Message, nodes: string[], team: Team): void {
  const members = listMembers(order, nodes);
  for (const id of nodes.filter((node) => !members.includes(node))) {
    team.servers.delete(id);
    team.responders.delete(id);
  }
  nodes.splice(0, nodes.length, ...members);
}
