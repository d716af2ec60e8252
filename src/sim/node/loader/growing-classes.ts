// Clients often give a class one method for each command of their protocol, in a loop. For the prototype of a class, V8 copies the
// table of all earlier members at each addition: 900 methods take 20 ms and 4 MB, at every boot. Once another object inherits from
// the prototype, V8 keeps it in a hash table until its first use, and the same loop is a hundred times faster.
import type { Program } from "acorn";
import type { Edits } from "./scan.ts";

const COMPUTED_MEMBER = /\.prototype\[[^\]\n]*\] = /;

/** Only packages are changed, so the columns and the coverage of a user's own files stay as they are. */
export function mayHaveGrowingClasses(filename: string, text: string): boolean {
  return filename.includes("node_modules") && COMPUTED_MEMBER.test(text) && /^class /m.test(text);
}

/** Lets a throwaway object inherit from each top-level class whose prototype the file indexes. No program can observe that. */
export function prepareGrowingClasses(edits: Edits, text: string, { body }: Program): void {
  for (const node of body)
    if (node.type === "ClassDeclaration" && text.includes(`${node.id.name}.prototype[`))
      edits.insert(node.end, `({ __proto__: ${node.id.name}.prototype });`);
}
