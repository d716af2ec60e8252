import { isRole, parseHolder, parseRole, PRIMARY } from "../../sim/faults/targets.ts";
import type { Scenario } from "./model.ts";
import type { Problem } from "./problems.ts";
import { targetsOf } from "./targets.ts";
import type { KnownStates } from "./state-words.ts";

/** Kinds of faults that cannot act on a program. */
export interface RefusedFaults {
  readonly kinds: readonly string[];
  /** Continues "… cannot act on db, because". */
  readonly reason: string;
  /** Continues "Expected". */
  readonly instead: string;
}

interface Refusing {
  readonly refuses?: RefusedFaults;
  readonly isRealProcess?: boolean;
}

type Programs = ReadonlyMap<string, Refusing & { readonly states?: KnownStates | undefined }>;

const OF_REAL_PROCESSES: RefusedFaults = {
  kinds: ["suspend"],
  reason: "it runs a real process, for which CLOCK_BOOTTIME and the timers of the wall clock would not go on",
  instead: "a node that runs a Node.js file, or a pause with whole: true",
};

export function listRefusals({ refuses, isRealProcess = false }: Refusing = {}): RefusedFaults[] {
  return [...(refuses === undefined ? [] : [refuses]), ...(isRealProcess ? [OF_REAL_PROCESSES] : [])];
}

/** Finds faults that cannot act on a node that they may hit. */
export function checkRefusals(scenario: Scenario, programs: Programs): Problem[] {
  return [...checkRefusedKinds(scenario, programs), ...checkKindsOfPrograms(scenario)];
}

/** A built-in kind for one program needs a node with it. A project's own kind decides by its code which nodes it can act on. */
function checkKindsOfPrograms(scenario: Scenario): Problem[] {
  const { faultKinds } = scenario.catalog;
  const list = scenario.nodeList;
  return scenario.faults.flatMap((fault, i): Problem[] => {
    const program = faultKinds.builtIn.find(({ kind }) => kind === fault.kind)?.program;
    if (program === undefined) return [];
    const able = list.members
      .filter(({ group }) => group.run === undefined && group.program === program)
      .map(({ id }) => id);
    // Any further group names other nodes, such as clients.
    const [targets = []] = targetsOf(fault, faultKinds);
    const named = targets.flatMap((target) => list.findMembers(target));
    const other = named.find((id) => !able.includes(id));
    if (other === undefined && able.length > 0) return [];
    const message = `A fault of kind ${fault.kind} acts only on the program ${program}, which ${other === undefined ? "no node runs" : `${other} does not run`}.`;
    const expected = able.length > 0 ? able.join(" or ") : `a node with program: ${program}`;
    return [{ code: "SCENARIO_FAULT_REFUSED", path: ["faults", i, "kind"], message, expected }];
  });
}

/** Each role may mean any node, but a leader is only a node that can have that role. */
function checkRefusedKinds(scenario: Scenario, programs: Programs): Problem[] {
  const list = scenario.nodeList;
  const observers = list.members.flatMap(({ id, group }) => (group.observe === undefined ? [] : id));
  const isMeant = (target: string, id: string, program: string): boolean => {
    // A kind for a program that the scenario lacks was meant for the program that refuses it.
    if (target.startsWith("program("))
      return (
        target === `program(${program})` || list.members.every(({ group }) => target !== `program(${group.program})`)
      );
    // A server keeps locks, and holds none.
    if (parseHolder(target) !== undefined) return false;
    const { role, cluster } = parseRole(target);
    if (cluster !== undefined) return list.clusterNames.get(cluster)?.includes(id) === true;
    const named = list.findMembers(target);
    if (!isRole(target) && (named.length > 0 || target !== PRIMARY)) return named.includes(id);
    return (
      (role !== "leader" && role !== PRIMARY) ||
      observers.includes(id) ||
      programs.get(program)?.states?.["role"]?.includes(PRIMARY) === true
    );
  };
  return list.members.flatMap(({ id, group: { program, run } }) => {
    const refusals = run === undefined ? listRefusals(programs.get(program)) : [];
    return scenario.faults.flatMap((fault, i): Problem[] => {
      const refuses = refusals.find(({ kinds }) => kinds.includes(fault.kind));
      if (refuses === undefined) return [];
      const target = targetsOf(fault, scenario.catalog.faultKinds)
        .flat()
        .find((one) => isMeant(one, id, program));
      if (target === undefined) return [];
      const who = target === id ? id : `${id}, which "${target}" may mean`;
      const message = `A fault of kind ${fault.kind} cannot act on ${who}, because ${refuses.reason}.`;
      return [{ code: "SCENARIO_FAULT_REFUSED", path: ["faults", i, "kind"], message, expected: refuses.instead }];
    });
  });
}
