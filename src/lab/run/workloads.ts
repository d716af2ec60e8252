import type { PlainConfig, Scenario } from "../scenario/model.ts";
import { programConfig } from "../scenario/program-config.ts";
import type { AnyProgram } from "../pack/program.ts";
import type { ClientConfig } from "../pack/workload.ts";
import { findWorkload } from "../catalog/catalog.ts";
import { resolveNodes } from "../scenario/nodes.ts";

/** A client of a scenario: its id, its program and what that is started with. */
export interface ClientSpec {
  readonly id: string;
  readonly program: AnyProgram;
  readonly config: Readonly<Record<string, PlainConfig>>;
}

/** Every client of a scenario, in order. */
export function clientsOf(scenario: Scenario): ClientSpec[] {
  const clients: ClientSpec[] = [];
  for (const { spec: workload, ids } of resolveNodes(scenario).workloads) {
    const { program, serves, history } = findWorkload(scenario, workload.kind);
    const nodes = serversOf(scenario, serves);
    const until = workload.until ?? lastMoment(scenario.duration);
    const { count, per } = workload.rate;
    ids.forEach((id, client) => {
      const own: ClientConfig = {
        client,
        clients: workload.clients,
        nodes,
        target: workload.target,
        intervalMs: Math.max(1, Math.floor((per * workload.clients) / count / 1_000)),
        keys: workload.keys ?? 10,
        fromMs: Math.floor(workload.from / 1_000),
        untilMs: Math.floor(until / 1_000),
        ...(history === undefined ? {} : { history }),
      };
      clients.push({ id, program, config: { ...programConfig(workload.config), ...own } });
    });
  }
  return clients;
}

/** Clients rest at the end, so that what they wrote can reach every node before the run is judged. */
function lastMoment(duration: number): number {
  return duration >= 10_000_000 ? duration - 2_000_000 : duration;
}

/** The nodes of a program; every node when none runs it. */
function serversOf(scenario: Scenario, program: string | undefined): string[] {
  const members = resolveNodes(scenario).members;
  const serving = members.filter(({ group }) => group.program === program);
  return (serving.length > 0 ? serving : members).map(({ id }) => id);
}
