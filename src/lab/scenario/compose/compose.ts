// The key `compose` of a scenario. Each service of the file becomes an entry of `nodes`:
//
//   db:                                        - name: db
//     image: postgres:17                         image: postgres:17
//     healthcheck: { test: pg_isready }   →      ready: { exec: [/bin/sh, -c, pg_isready], every: 5000ms }
//     volumes: [./init.sql:/init.sql]            files: { /init.sql: ./init.sql }
//
//   compose-file.ts reads the files → keys.ts refuses what cannot be honoured → service-node.ts, mounts.ts and start-order.ts make each entry
import { basename, dirname, resolve } from "node:path";
import { valueAt, type Problem } from "../problems.ts";
import { mayAddToService, withServiceNodes } from "../run-files.ts";
import type { Checked } from "../validate.ts";
import { readCompose, type ComposeProject } from "./compose-file.ts";
import { isExampleEnv } from "./files.ts";
import { checkKeys, listIgnored } from "./keys.ts";
import { createNode, listAliases } from "./service-node.ts";
import { isMapping } from "./service.ts";
import { countReplicas, Services } from "./services.ts";
import { orderStarts } from "./start-order.ts";
import { withEnvMap } from "../variants.ts";

type Entry = Readonly<Record<string, unknown>>;

/** Keys whose entries an entry of `nodes` adds to those of its service. It replaces all others. */
const MERGED = ["env", "files", "config"];

/**
 * Checks a scenario with the nodes of its Compose files. They follow the scenario's own entries, which keep their places.
 *
 * @throws {ScenarioError} `COMPOSE` for a file that Compose would refuse too.
 */
export function checkWithCompose(raw: object, check: (raw: unknown) => Checked): Checked {
  const paths = [valueAt(raw, ["compose"])].flat();
  const own: unknown = valueAt(raw, ["nodes"]) ?? [];
  const arePaths = paths.length > 0 && paths.every((path) => typeof path === "string" && path !== "");
  if (!arePaths || !Array.isArray(own)) return check(raw);
  // Many files mount `${PWD}/conf`, and expect to be started in their own folder.
  const project = readCompose(paths as string[], { defaults: { PWD: dirname(resolve(paths[0] as string)) } });
  const findOwn = (name: string): unknown => own.find((entry) => valueAt(entry, ["name"]) === name);
  const services = new Services(project, (name) => findOwn(name) !== undefined);
  const nodes = createNodes(services, findOwn);
  const problems = [...checkProject(project, services), ...services.problems];
  if (problems.length > 0) return { loaded: undefined, problems };

  const added = [...nodes].filter(([name]) => findOwn(name) === undefined);
  const merged = own.map((entry: unknown) => mergeEntry(nodes.get(valueAt(entry, ["name"]) as string), entry));
  const checked = check(withServiceNodes(raw, [...merged, ...added.map(([, node]) => node)]));
  if (checked.loaded !== undefined) {
    const warnings = [...checked.loaded.warnings, ...listWarnings(project), ...services.warnings];
    return { loaded: { ...checked.loaded, warnings }, problems: [] };
  }
  const place = (problem: Problem): Problem => {
    const name = problem.path[0] === "nodes" ? added[Number(problem.path[1]) - own.length]?.[0] : undefined;
    if (name === undefined) return problem;
    return { ...problem, path: ["compose"], message: `In the node for the service "${name}": ${problem.message}` };
  };
  return { loaded: undefined, problems: checked.problems.map(place) };
}

function createNodes(services: Services, findOwn: (name: string) => unknown): Map<string, Entry> {
  const starts = orderStarts(services);
  const isReplaced = (name: string): boolean => findOwn(name) !== undefined && !mayAddToService(findOwn(name));
  services.warnings.push(...listIgnored([...services.all].filter(([name]) => !isReplaced(name))));
  const nodes = new Map<string, Entry>();
  for (const [name, service] of services.all) {
    const aliases = listAliases(name, services);
    const common = { name, ...(aliases.length > 0 && { aliases }), ...starts.get(name) };
    if (isReplaced(name)) {
      nodes.set(name, common);
      continue;
    }
    checkKeys(name, services);
    if (service.image === undefined && valueAt(findOwn(name), ["image"]) === undefined)
      services.refuse(
        name,
        "has no image, and Faultline builds none",
        `the key image, there or in nodes: [{ name: ${name}, image: … }]`,
      );
    const count = countReplicas(service);
    nodes.set(name, { ...common, ...(count > 1 && { count }), ...createNode(name, services) });
  }
  return nodes;
}

function mergeEntry(node: Entry | undefined, own: unknown): unknown {
  if (node === undefined || !isMapping(own)) return own;
  const merged: Record<string, unknown> = { ...node, ...own };
  const more = withEnvMap(own);
  for (const key of MERGED)
    if (isMapping(node[key]) && isMapping(more[key])) merged[key] = { ...node[key], ...more[key] };
  // The limit belongs to the policy of the service.
  if ("restart" in own && !("maxRestarts" in own)) delete merged["maxRestarts"];
  for (const key of ["aliases", "after"]) if (key in node && key in own) merged[key] = [node[key], own[key]].flat();
  return merged;
}

function checkProject({ required, services: written }: ComposeProject, services: Services): Problem[] {
  const refuse = (message: string, expected: string): Problem[] => [
    { code: "COMPOSE", path: ["compose"], message, expected },
  ];
  if (required.length > 0)
    return refuse(
      `The Compose file demands a value for ${required.join(", ")}.`,
      "a line for each in the .env beside it, since the variables of the shell are not read",
    );
  if (services.all.size > 0) return [];
  if (written.size === 0)
    return refuse("The Compose file is empty, and so starts no service.", 'an entry under "services"');
  return refuse(
    "The Compose file starts no service.",
    "a service without profiles, or COMPOSE_PROFILES in the .env beside it",
  );
}

function listWarnings({ gaps, dotEnv, unknownKeys }: ComposeProject): string[] {
  const isExample = dotEnv !== undefined && isExampleEnv(dotEnv);
  return [
    ...(isExample ? [`The Compose file has no .env, so ${basename(dotEnv)} takes its place.`] : []),
    ...gaps,
    ...unknownKeys,
  ];
}
