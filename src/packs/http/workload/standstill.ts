// A client stays at its node whatever that answers, so after a fault all clients may sit at standbys. A run that goes on to see whether
// the work resumes must not take that for a stuck cluster.

/** Notices that no client of a workload gets a step served. A single broken replica is no such case, and keeps its clients. */
export class Standstill {
  /** By the request of a step: the clients at which it has failed since its last success. */
  readonly #failing = new Map<string, Set<number>>();
  readonly #clients: number;

  constructor(clients: number) {
    this.#clients = clients;
  }

  /** @returns true if the step has now failed at every client. */
  note(request: string, { client, isServed }: { readonly client: number; readonly isServed: boolean }): boolean {
    const failing = this.#failing.getOrInsertComputed(request, () => new Set());
    if (isServed) failing.clear();
    else failing.add(client);
    return failing.size === this.#clients;
  }
}
