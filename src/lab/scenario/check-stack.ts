// Finds what contradicts itself in the host names, the start order, the files and the end of a stack.
import { existsSync, statSync } from "node:fs";
import type { z } from "zod";
import { formatDuration } from "../../text/units.ts";
import { checkAddresses } from "./check-addresses.ts";
import { readEnvFile } from "./env-file.ts";
import { explainIssues } from "./explain.ts";
import type { Scenario } from "./model.ts";
import { listFirstIds, nameExtra, type NodeList } from "./nodes.ts";
import { pathText, ScenarioError, type Path, type Problem } from "./problems.ts";
import { listRealFiles, type ProcessSpec } from "./process-schema.ts";
import { missingFile } from "./run-files.ts";
import { targetsOf } from "./targets.ts";
import { finallyStart } from "./timeline.ts";
import { unknownName } from "./unknown-name.ts";

type Programs = string | readonly string[];

/** Keys of an entry that a pack defines. */
export interface KnownFields {
  readonly fields?: z.ZodObject | undefined;
  readonly hostsIn?: ((fields: Readonly<Record<string, unknown>>) => readonly NamedHost[]) | undefined;
  /** Of an entry of `finally`: a stricter `fields`, from the keys of the first workload with a URL and the settings of its node. */
  readonly fieldsIn?: ((scenario: { readonly workload?: object; readonly server?: object }) => z.ZodObject) | undefined;
  /** The programs that the node of the key `node` may run. */
  readonly serves?: Programs | undefined;
  readonly isForGroup?: boolean | undefined;
}

/** A place among the keys of an entry that needs a host. Without `host`, it needs the URL in the `target` of a workload. */
export interface NamedHost {
  readonly path: Path;
  readonly host: string | undefined;
}

export function checkStack(scenario: Scenario, finals: ReadonlyMap<string, KnownFields>): Problem[] {
  const list = scenario.nodeList;
  const processes = (["nodes", "workload", "finally"] as const).flatMap((key) =>
    scenario[key].flatMap((spec: ProcessSpec, i) => [
      ...checkFiles(spec, [key, i]),
      ...checkForwards(spec, [key, i], list),
    ]),
  );
  return [
    ...checkHostNames(list),
    ...checkAddresses(list),
    ...checkAfter(list),
    ...checkSurges(list),
    ...checkSurgeFaults(scenario),
    ...processes,
    ...checkFinally(scenario, finals),
  ];
}

/** The fault `surge` starts only extra replicas, so it could have no effect on usual ones. */
function checkSurgeFaults({ faults, nodeList, catalog }: Scenario): Problem[] {
  return faults.flatMap((fault, i): Problem[] => {
    if (fault.kind !== "surge" || fault.optional) return [];
    const targets = targetsOf(fault, catalog.faultKinds).flat();
    const groups = targets.map((target) =>
      nodeList.groups.find((group) => listFirstIds(group).includes(target) || group.label === target),
    );
    const [group] = groups;
    if (group === undefined || groups.includes(undefined)) return [];
    const advice = group.spec.surge === true ? "" : ` Give ${group.label} "surge: true" to have that replica.`;
    return [
      {
        code: "SCENARIO_VALUE",
        path: ["faults", i, "node" in fault ? "node" : "nodes"],
        message: `The fault surge starts the extra replica of a group, and must name that replica.${advice}`,
        expected: JSON.stringify(nameExtra(group)),
        got: JSON.stringify(targets[0]),
      },
    ];
  });
}

/** An extra replica can neither share a fixed address, nor join a group without its operator. */
function checkSurges({ groups }: NodeList): Problem[] {
  return groups.flatMap(({ spec, index }): Problem[] => {
    const key = (["address", "operator"] as const).find((other) => spec[other] !== undefined);
    if (spec.surge !== true || key === undefined) return [];
    const message = `A group with "${key}" cannot have an extra replica.`;
    return [{ code: "SCENARIO_VALUE", path: ["nodes", index, "surge"], message, expected: "false", got: "true" }];
  });
}

/** Checks the keys of an entry that are not common to all, and the hosts that they name. */
export function checkFields(
  scenario: Scenario,
  input: Readonly<Record<string, unknown>>,
  known: KnownFields,
  base: Path,
): Problem[] {
  const problems = checkKeys(input, known, base);
  if (problems.length > 0 || known.hostsIn === undefined) return problems;
  const { memberIds, hostNames } = scenario.nodeList;
  const hosts = [...hostNames.keys(), ...memberIds];
  const hasTarget = base[0] === "workload" || scenario.workload.some(({ target }) => target.includes("://"));
  return known.hostsIn(input).flatMap(({ path: own, host }): Problem[] => {
    const path = [...base, ...own];
    if (host === undefined) {
      const message = `"${pathText(path)}" names no host, and no workload has a URL as its target.`;
      return hasTarget ? [] : [{ code: "SCENARIO_VALUE", path, message, expected: "a whole URL" }];
    }
    if (hosts.some((one) => one.toLowerCase() === host.toLowerCase())) return [];
    return [unknownName("SCENARIO_UNKNOWN_NODE", path, `No node has the host name "${host}".`, host, hosts, [])];
  });
}

function checkKeys(input: object, { fields: schema }: KnownFields, base: Path): Problem[] {
  if (schema === undefined)
    return Object.keys(input).map((key) => ({
      code: "SCENARIO_UNKNOWN_KEY",
      path: [...base, key],
      message: `"${pathText(base)}" has an unknown key "${key}".`,
      expected: "only the keys of its own kind",
    }));
  const strict = schema.strict();
  const issues = strict.safeParse(input).error?.issues ?? [];
  const nameOf = (path: Path): string => `"${pathText([...base, ...path])}"`;
  return explainIssues(issues, { input, schema: strict, nameOf }).map((one) => ({
    ...one,
    path: [...base, ...one.path],
  }));
}

function checkFiles(
  spec: ProcessSpec & { readonly image?: unknown; readonly command?: unknown },
  path: Path,
): Problem[] {
  const { run, image, command, envFile = [], files = {} } = spec;
  const inFiles = envFile.flatMap((file) => {
    try {
      readEnvFile(file);
      return [];
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      return error.problems.map(({ file: own, line, col: _, ...problem }) => ({
        ...problem,
        path: [...path, "envFile"],
        message: own === undefined ? problem.message : `${own}:${line ?? 1}: ${problem.message}`,
      }));
    }
  });
  const missing = listRealFiles({ files })
    .filter(([, source]) => !existsSync(source) || ((image ?? command) === undefined && !statSync(source).isFile()))
    .map(([key, source]) => ({
      code: "SCENARIO_RUN_FILE",
      path: [...path, "files", key],
      message: existsSync(source) ? `${source} is a folder.` : `File ${source} not found.`,
      expected: "a file, relative to the scenario file",
    }));
  return [...(run === undefined ? [] : missingFile(run, [...path, "run"])), ...inFiles, ...missing];
}

function checkForwards({ localhost = {} }: ProcessSpec, path: Path, { hostNames, memberIds }: NodeList): Problem[] {
  const hosts = [...hostNames.keys(), ...memberIds];
  return Object.entries(localhost).flatMap(([port, to]) => {
    const [host = ""] = to.split(":");
    if (hosts.some((one) => one.toLowerCase() === host.toLowerCase())) return [];
    const message = `No node has the host name "${host}".`;
    return unknownName("SCENARIO_UNKNOWN_NODE", [...path, "localhost", port], message, host, hosts, []);
  });
}

/** DNS ignores the case of letters. Several groups may share an alias, as in Compose. */
function checkHostNames({ groups, memberIds, clientIds }: NodeList): Problem[] {
  const ids = [...memberIds, ...clientIds].map((id) => id.toLowerCase());
  const names = groups.map(({ spec }) => spec.name?.toLowerCase());
  return groups.flatMap(({ spec: { name, aliases = [] }, index, ids: own }) => {
    const others = [...names.toSpliced(index, 1), ...ids.filter((id) => !own.some((one) => one.toLowerCase() === id))];
    return [...(name === undefined ? [] : [name]), ...aliases]
      .filter((one) => others.includes(one.toLowerCase()))
      .map((one) => ({
        code: "SCENARIO_DUPLICATE_NODE",
        path: ["nodes", index, one === name ? "name" : "aliases"],
        message: `The host name "${one}" is already used by another node.`,
        expected: "unique names",
      }));
  });
}

function checkAfter(list: NodeList): Problem[] {
  const entries = [
    ...list.groups.map(({ spec, index }) => ({ after: spec.after, path: ["nodes", index, "after"] })),
    ...list.workloads.map(({ spec, index }) => ({ after: spec.after, path: ["workload", index, "after"] })),
  ];
  const known = list.groups.map(({ label }) => label);
  const unknown = entries.flatMap(({ after = [], path }) =>
    after
      .filter((name) => list.findMembers(name).length === 0)
      .map((name) => unknownName("SCENARIO_UNKNOWN_NODE", path, `Unknown node or group "${name}".`, name, known, [])),
  );
  return unknown.length > 0 ? unknown : checkCycle(list);
}

function checkCycle(list: NodeList): Problem[] {
  type Group = NodeList["groups"][number];
  const needs = ({ spec }: Group): Group[] => {
    const ids = (spec.after ?? []).flatMap((name) => list.findMembers(name));
    return list.groups.filter((other) => other.ids.some((id) => ids.includes(id)));
  };
  const done = new Set<Group>();
  const search = (group: Group, way: readonly Group[]): readonly Group[] => {
    if (way.includes(group)) return [...way.slice(way.indexOf(group)), group];
    if (done.has(group)) return [];
    for (const next of needs(group)) {
      const cycle = search(next, [...way, group]);
      if (cycle.length > 0) return cycle;
    }
    done.add(group);
    return [];
  };
  for (const group of list.groups) {
    const cycle = search(group, []);
    if (cycle[0] === undefined) continue;
    const message = `The start order has a cycle: ${cycle.map(({ label }) => label).join(" after ")}.`;
    const path = ["nodes", cycle[0].index, "after"];
    return [{ code: "SCENARIO_CONTRADICTION", path, message, expected: "a group that waits for none of the others" }];
  }
  return [];
}

/** The nodes that an entry of `finally` may mean: those of a program with this name, or without a name all of them. */
export function findServers(scenario: Scenario, name: unknown, programs: Programs): NodeList["members"] {
  const list = scenario.nodeList;
  const all = list.members.filter(({ group }) => group.run === undefined && [programs].flat().includes(group.program));
  return typeof name === "string" ? all.filter(({ id }) => list.findMembers(name).includes(id)) : all;
}

/** The workload whose `target` the entries of `finally` use. */
export function findUrlWorkload(scenario: Scenario): NodeList["workloads"][number] | undefined {
  const known = scenario.catalog.names.workloads;
  return scenario.nodeList.workloads.find(({ spec }) => spec.run === undefined && known.get(spec.kind)?.hostOf);
}

function checkFinalNames({ finally: finals }: Scenario): Problem[] {
  return finals.flatMap(({ name, sameAs }, i): Problem[] => {
    const earlier = finals.slice(0, i).flatMap((entry) => entry.name ?? []);
    if (name !== undefined && earlier.includes(name)) {
      const message = `Two entries of finally have the name "${name}".`;
      return [{ code: "SCENARIO_VALUE", path: ["finally", i, "name"], message, expected: "unique names" }];
    }
    if (sameAs === undefined || earlier.includes(sameAs)) return [];
    const message = `No earlier entry of finally has the name "${sameAs}".`;
    return [unknownName("SCENARIO_VALUE", ["finally", i, "sameAs"], message, sameAs, earlier, [])];
  });
}

function checkServer(scenario: Scenario, name: unknown, programs: Programs, base: Path): Problem[] {
  if (findServers(scenario, name, programs).length === 1) return [];
  const ids = findServers(scenario, undefined, programs).map(({ id }) => id);
  const names = [programs].flat();
  const message = `"${pathText(base)}" needs exactly one node with the program ${names.join(" or ")}.`;
  const expected =
    ids.length === 0 ? `{ name: db, program: ${names[0]} } among the nodes` : `node: ${ids.join(" or ")}`;
  const named = typeof name === "string" ? { path: [...base, "node"], got: `"${name}"` } : { path: base };
  return [{ code: "SCENARIO_UNKNOWN_NODE", message, expected, ...named }];
}

function checkFinally(scenario: Scenario, finals: ReadonlyMap<string, KnownFields>): Problem[] {
  const entries = scenario.finally.flatMap(({ run, exec, fields }, i): Problem[] => {
    const path = ["finally", i];
    const { node: _node, ...besideNode } = fields;
    if (exec !== undefined && run === undefined) return checkKeys(besideNode, {}, path);
    const keys = [
      ...(run === undefined ? [] : ["run"]),
      ...(exec === undefined ? [] : ["exec"]),
      ...[...finals.keys()].filter((key) => key in fields),
    ];
    if (keys.length === 1) {
      const kind = finals.get(keys[0] as string) ?? {};
      const servers = kind.serves === undefined ? [] : findServers(scenario, fields["node"], kind.serves);
      const [server, other] = servers;
      const workload = findUrlWorkload(scenario)?.spec.fields;
      const around = { ...(workload && { workload }), ...(server && !other && { server: server.group.config }) };
      const problems = checkFields(scenario, fields, { ...kind, fields: kind.fieldsIn?.(around) ?? kind.fields }, path);
      const isOneGroup = kind.isForGroup === true && new Set(servers.map(({ group }) => group)).size === 1;
      return problems.length > 0 || kind.serves === undefined || isOneGroup
        ? problems
        : checkServer(scenario, fields["node"], kind.serves, path);
    }
    const expected = `exactly one of ${["run", "exec", ...finals.keys()].join(", ")}`;
    const got = keys.join(" and ") || "none";
    return [{ code: "SCENARIO_VALUE", path, message: `"${pathText(path)}" is invalid.`, expected, got }];
  });
  entries.push(...checkFinalNames(scenario));
  const start = finallyStart(scenario);
  if (scenario.finally.length === 0 || start < scenario.duration) return entries;
  const tooShort = {
    code: "SCENARIO_CONTRADICTION",
    path: ["duration"],
    message: `The run ends before finally, which begins at ${formatDuration(start)} at the earliest.`,
    expected: "no duration, a longer one, or a shorter wait",
    got: formatDuration(scenario.duration),
  };
  return [...entries, tooShort];
}
