// Clients follow an operator's changes of membership, as they would a load balancer.
import type { Message } from "../../../system/ports/transport.ts";
import type { Team } from "./team.ts";

interface MembersOrder {
  readonly groups: readonly { readonly ids: readonly string[]; readonly members: readonly string[] }[];
}

/**
 * Takes the order `workload.members`.
 *
 * @param nodes  The nodes that the client asks, which are changed in place.
 * @param team  Its final reads no longer wait for a node that has left.
 */
export function followMembers(order: Message, nodes: string[], team: Team): void {
  for (const { ids, members } of (order as Message & MembersOrder).groups) {
    if (members.length === 0 || !nodes.some((node) => ids.includes(node))) continue;
    nodes.splice(0, nodes.length, ...nodes.filter((node) => !ids.includes(node)), ...members);
    for (const id of ids.filter((node) => !members.includes(node))) {
      team.servers.delete(id);
      team.responders.delete(id);
    }
  }
}
