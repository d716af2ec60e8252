import type { FaultFacts } from "../../../src/lab/checkers/facts.ts";
import { faultFacts } from "../../../src/lab/run/checks.ts";
import type { Program } from "../../../src/ports/node.ts";
import { haNode } from "../../../src/programs/ha-node/ha-node.ts";
import { posAdapter } from "../../../src/programs/pos-adapter/pos-adapter.ts";
import { rywProxy } from "../../../src/programs/ryw-proxy/ryw-proxy.ts";
import type { Plain } from "../../../src/data/plain.ts";
import { BUILT_IN_FAULTS } from "../../../src/catalog/all-packs.ts";
import { createCatalog } from "../../../src/catalog/catalog.ts";

const PROGRAMS: readonly Program<never>[] = [haNode, rywProxy, posAdapter];

/** The settings of a node as a run stores them: with every default of its program. */
export function storedConfig(program: string, config: Plain): Plain {
  const known = PROGRAMS.find(({ name }) => name === program);
  return JSON.parse(JSON.stringify(known?.resolve?.(config as never) ?? config)) as Plain;
}

/** The components that a built-in program declares, as a part of a node's facts. */
export function declaredBy(program: string) {
  const components = createCatalog().programs.find(({ name }) => name === program)?.components;
  return components === undefined ? {} : { components };
}

/** The facts about a fault that checkers get; hand-written runs may omit its fields. */
export function factsOf(id: string, kind: string, written: object = {}): FaultFacts {
  const known = BUILT_IN_FAULTS.find(kind);
  const parsed = known?.schema.safeParse({ kind, id, at: "1s", ...written });
  if (parsed?.success === true) return faultFacts(parsed.data, createCatalog());
  return {
    id,
    kind,
    spec: {},
    ...(known === undefined ? {} : { family: known.family, disturbs: known.disturbs({} as never) }),
  };
}
