// Words for the site of a violation, which must be the same in every run with that bug.
import { maskVariableWords } from "../../text/variable-words.ts";
import { maskSecrets } from "../../text/secrets/masks.ts";
import type { RunFacts } from "./facts.ts";
import { findGroup } from "./views/calls-view.ts";

/** The first line of a program's own words, without its secrets and numbers. */
export function generalize(text: string, { mask }: Pick<RunFacts, "mask">): string {
  const [line = ""] = maskSecrets(mask?.(text) ?? text).split("\n");
  return maskVariableWords(line);
}

/** `worker -> bank GET /rates` */
export function nameCallSite(
  run: RunFacts,
  { from, to }: { readonly from: string; readonly to: string },
  kind: string,
): string {
  return `${findGroup(run, from)} -> ${findGroup(run, to)} ${kind}`;
}
