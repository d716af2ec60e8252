import { z } from "zod";
import { scenarioSchemaOf, type Catalog } from "../lab/scenario/model.ts";
import { packKeys } from "../lab/scenario/validate.ts";
import { createCatalog } from "./catalog.ts";
import { WORKLOAD_DEFAULTS } from "../lab/scenario/workload-defaults.ts";

/** JSON Schema (draft 2020-12) of scenario files; it has every fault, program, workload and rule of the catalog. */
export function scenarioJsonSchema(
  { faultKinds: kinds, names: known }: Catalog = createCatalog(),
): Record<string, unknown> {
  const { programs, workloads, checks } = known;
  const names = { program: programs, workload: workloads, check: checks };
  const schema = z.toJSONSchema(scenarioSchemaOf(kinds, packKeys(known)), {
    io: "input",
    // Editors offer examples, and accept names that a file in `use` adds.
    override({ jsonSchema }) {
      if (jsonSchema["listsKeyDefaults"] === true) {
        delete jsonSchema["listsKeyDefaults"];
        jsonSchema.description = `${jsonSchema.description ?? ""} ${describeKeyDefaults(workloads)}`;
      }
      const kind = jsonSchema["offers"] as keyof typeof names | undefined;
      if (kind === undefined) return;
      delete jsonSchema["offers"];
      jsonSchema.examples = [...names[kind].keys()];
    },
  });
  // The loader supplies the name of the file, and the nodes of a Compose file or of an extended scenario.
  const required = schema.required?.filter((key) => key !== "name" && key !== "nodes");
  return {
    ...schema,
    required,
    anyOf: [{ required: ["nodes"] }, { required: ["compose"] }, { required: ["extends"] }],
  };
}

type KeyFacts = { readonly keys: number } | undefined;

/** The default of `keys` for each kind of workload, as in "It is 3 for register; 8 for set, counter; …". */
export function describeKeyDefaults(
  workloads: ReadonlyMap<string, { readonly client?: KeyFacts; readonly builtInClient?: KeyFacts }>,
): string {
  const kindsByKeys = new Map<number, string[]>();
  for (const [name, { client, builtInClient }] of workloads) {
    const keys = (client ?? builtInClient)?.keys;
    if (keys !== undefined) kindsByKeys.set(keys, [...(kindsByKeys.get(keys) ?? []), `\`${name}\``]);
  }
  const parts = [...kindsByKeys].map(([keys, kinds]) => `${keys} for ${kinds.join(", ")}`);
  return `It is ${parts.join("; ")}; and ${WORKLOAD_DEFAULTS.keys} for any other kind. A client whose functions take no key uses one.`;
}
