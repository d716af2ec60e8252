import { restoreNode } from "../live/database-node/restore.ts";
import { reportOutcome, settingsOf } from "./database-verb.ts";
import type { FlagsOf, RESTORE } from "./flags.ts";

/** Puts a file in the place of a stopped node's database, as the next state of its cluster. */
export function run({ file, data, database, settings }: FlagsOf<typeof RESTORE>): Promise<number> {
  return reportOutcome(async () => {
    const target = data === undefined || database === undefined ? settingsOf(settings) : { dataDir: data, database };
    const { database: path, kept, notes = [] } = await restoreNode(file, target);
    const former = kept === undefined ? "" : ` The former file is kept as ${kept}.`;
    return `Restored ${path} from ${file}.${former}\n${notes.map((note) => `${note}\n`).join("")}Start this node first, then the others: all of them take this state.`;
  });
}
