// Finds the services of a stack, and the dependencies that each connects to.
import type { Scenario } from "../lab/scenario/model.ts";
import type { Step } from "../trace/calls/step.ts";
import type { Micros } from "../trace/record.ts";
import type { RunResult } from "../results/result.ts";
import { labelWarning, listWarnings } from "../results/warnings.ts";
import type { ServiceGroup, ServiceSurvey } from "./survey.ts";
import { isService } from "../lab/scenario/services.ts";

const FIRST_WRITES_MAX = 6;
/** Loading a package costs about as much as this many records. */
const PACKAGE_COST = 300;
/** A start-up that costs fewer records than this is not worth saving. */
const START_UP_COST_MIN = 30_000;

interface Traffic {
  /** By the first node of each dependency: the site of the first step towards it. */
  readonly dependencies: Map<string, string>;
  readonly writes: Set<string>;
}

export class ServiceSurveyor {
  /** The first node of each member's group. */
  readonly #heads: ReadonlyMap<string, string>;
  readonly #files: ReadonlySet<string>;
  readonly #services: ReadonlySet<string>;
  readonly #clients: ReadonlySet<string>;
  readonly #traffic = new Map<string, Traffic>();
  readonly #intervals = new Set<Micros>();

  constructor({ nodeList: { groups, members, clientIds } }: Scenario) {
    this.#heads = new Map(groups.flatMap(({ ids }) => ids.map((id) => [id, ids[0] as string])));
    this.#files = new Set(members.flatMap(({ id, group }) => (group.run === undefined ? [] : id)));
    this.#services = new Set(members.flatMap(({ id, group }) => (isService(group) ? id : [])));
    this.#clients = new Set(clientIds);
  }

  onStep({ from, to, connection, request }: Step, site: string): void {
    if (connection === undefined) return;
    const [client, server] = connection.isFromClient ? [from, to] : [to, from];
    // A balancer or a proxy stands for the clients behind it. A command in front of a Node.js file may be one, such as nginx.
    const callers = this.#files.has(server) ? this.#files : this.#services;
    const isOfClients = this.#clients.has(client) || (this.#heads.has(client) && !callers.has(client));
    if (isOfClients && this.#services.has(server)) this.#open(server);
    const dependency = this.#heads.get(server);
    if (!this.#services.has(client) || dependency === undefined || dependency === this.#heads.get(client)) return;
    const { dependencies, writes } = this.#open(client);
    if (!dependencies.has(dependency)) dependencies.set(dependency, site);
    const isWrite = request !== undefined && request.isHandshake !== true && request.isRead !== true;
    if (isWrite && request.control === undefined && writes.size < FIRST_WRITES_MAX) writes.add(site);
  }

  onInterval(periodMs: number): void {
    this.#intervals.add(Math.ceil(periodMs / 1_000) * 1_000_000);
  }

  /** @param startUpRecords  The records before the stack was at work. @returns `undefined` without a service. */
  finish(result: RunResult, oneOffs: ReadonlySet<string>, startUpRecords: number): ServiceSurvey | undefined {
    const groups = [...this.#traffic].flatMap(([node, { dependencies, writes }]): ServiceGroup[] => {
      const own = [...dependencies].map(([server, firstSite]) => ({ node: server, firstSite }));
      return oneOffs.has(node) ? [] : [{ node, dependencies: own, firstWrites: [...writes] }];
    });
    if (groups.length === 0) return undefined;
    const { files = {}, counts, outcome } = result;
    const packages = Object.keys(files).filter((path) => path.includes("node_modules/")).length;
    const startUpCost = startUpRecords + PACKAGE_COST * packages;
    return {
      groups,
      files,
      isMostlyStartUp: startUpCost >= Math.max(START_UP_COST_MIN, counts.records - startUpRecords),
      ...(this.#intervals.size > 0 && { intervals: [...this.#intervals].sort((a, b) => a - b) }),
      hasFailed: outcome === "violated",
      hasFailedRequests: counts.fail + counts.info > 0,
      warnings: [...new Set(listWarnings(result).map(labelWarning))],
    };
  }

  #open(node: string): Traffic {
    const head = this.#heads.get(node) ?? node;
    return this.#traffic.getOrInsertComputed(head, () => ({ dependencies: new Map(), writes: new Set() }));
  }
}
