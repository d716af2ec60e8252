import { z } from "zod";
import { scenarioSchemaOf } from "../scenario/model.ts";
import { knownNames } from "./known-names.ts";
import { packKeys } from "../scenario/validate.ts";
import { knownFaultKinds } from "../../sim/faults/registry.ts";

/** JSON Schema (draft 2020-12) of scenario files; default with every fault, program, workload and rule that is known now. */
export function scenarioJsonSchema(kinds = knownFaultKinds(), known = knownNames()): Record<string, unknown> {
  const { programs, workloads, checks } = known;
  const names = { program: programs, workload: workloads, check: checks };
  return z.toJSONSchema(scenarioSchemaOf(kinds, packKeys(known)), {
    io: "input",
    // Editors offer examples, and accept names that a file in `use` adds.
    override({ jsonSchema }) {
      const kind = jsonSchema["offers"] as keyof typeof names | undefined;
      if (kind === undefined) return;
      delete jsonSchema["offers"];
      jsonSchema.examples = [...names[kind].keys()];
    },
  });
}
