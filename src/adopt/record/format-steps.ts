// Writes recorded steps as those of a scenario, with names for the kept values and the users.
import type { Plain } from "../../trace/plain.ts";
import { mapTexts, SOURCE_MARK, type Keys, type RecordedStep, type Source } from "./recorded-step.ts";

/** Steps that are left out, each with an earlier one that did the same. */
export type Aliases = ReadonlyMap<RecordedStep, RecordedStep>;

const RESERVED = ["client", "n", "uuid", "key"];
/** Text that a scenario would read as a placeholder. */
const BRACES = /\{([A-Za-z_][\w.[\]-]*)\}/g;

export function formatSteps(steps: readonly RecordedStep[], aliases: Aliases): Keys[] {
  const taken = new Set(RESERVED);
  const keeps = new Map<RecordedStep, Map<string, string>>();
  const nameSource = ({ step: given, path, noun }: Source): string => {
    const step = aliases.get(given) ?? given;
    const own = keeps.get(step) ?? new Map<string, string>();
    const name = own.get(path) ?? takeName(/^[A-Za-z]/.test(noun) ? noun : "id", taken);
    keeps.set(step, own.set(path, name));
    return name;
  };
  const jars = new Map(
    [...aliases].map(([step, earlier]) => [step.session === undefined ? step.jar : undefined, earlier.jar]),
  );
  const users = new Map<object, string>();
  const nameUser = (given: object): string => {
    const jar = jars.get(given) ?? given;
    return users.set(jar, users.get(jar) ?? `user${users.size + 1}`).get(jar) as string;
  };
  const filled = steps.map(({ keys, sources }) =>
    mapTexts(keys, (text) =>
      text
        .replace(BRACES, "{{$1}}")
        .replace(SOURCE_MARK, (_, index: string) => `{${nameSource(sources[Number(index)] as Source)}}`),
    ),
  );
  return steps.map((step, i): Keys => {
    const kept = [...(keeps.get(step) ?? [])].map(([path, name]): [string, Plain] => [name, path]);
    return {
      ...(filled[i] as Keys),
      ...(step.jar !== undefined && { user: nameUser(step.jar) }),
      ...(step.kind === "request" && { expect: step.status }),
      ...(kept.length > 0 && { keep: Object.fromEntries(kept) }),
    };
  });
}

function takeName(noun: string, taken: Set<string>): string {
  let name = noun;
  for (let number = 2; taken.has(name); number++) name = `${noun}${number}`;
  taken.add(name);
  return name;
}
