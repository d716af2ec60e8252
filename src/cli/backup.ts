import { backUpNode, type BackupSource } from "../live/database-node/backup.ts";
import { reportOutcome, settingsOf } from "./database-verb.ts";
import type { BACKUP, FlagsOf } from "./flags.ts";
import { UsageError } from "./usage.ts";

/** Writes the database of a running node to a single file. */
export function run({ file, from, data, settings }: FlagsOf<typeof BACKUP>): Promise<number> {
  // An argument would show the secret in the list of processes.
  const secret = process.env["LITEFS_PEER_SECRET"]?.trim() || undefined;
  let source: BackupSource = settingsOf(settings);
  if (from !== undefined) source = { ...parseNode(from), secret };
  else if (data !== undefined) source = { dataDir: data, secret };
  return reportOutcome(async () => {
    const { bytes, position } = await backUpNode(file, source);
    return `Wrote ${file}: ${bytes} bytes, up to transaction ${BigInt(`0x${position.slice(0, 16)}`)}.`;
  });
}

function parseNode(text: string): { readonly id: string; readonly address: string } {
  const [, id, address] = /^([a-z][a-z\d-]*)=(.+:\d+)$/.exec(text) ?? [];
  if (id === undefined || address === undefined)
    throw new UsageError(`Invalid --from "${text}"; expected NAME=HOST:PORT, such as node-1=10.0.0.2:4321.`);
  return { id, address };
}
