// A power loss of a simulated disk: it lists the unsynced changes of the image, and applies their fates.
import type { RngStream } from "../../kernel/rng.ts";
import type { NameTable, UnsyncedOperation } from "../name-table.ts";
import type { Mutation, SimFile } from "../sim-file.ts";
import type { ChangeCounter, Stamp } from "./change-counter.ts";
import type { Change, Fate } from "./changes.ts";
import { describeAbandoned, listLosses, type Loss } from "./losses.ts";
import { chooseSurvivors, type Survival } from "./survivors.ts";

interface Unsynced {
  readonly number: number;
  readonly change: Change;
  readonly source: Mutation | UnsyncedOperation;
}

export function loseUnsynced(
  { names, counter }: { readonly names: NameTable; readonly counter: ChangeCounter },
  rules: Survival,
  random: RngStream,
): Loss[] {
  const files = names.listKnownFiles();
  const unsynced = listUnsynced(names.unsynced, files, counter);
  const changes = unsynced.map(({ change }) => change);
  const fates = chooseSurvivors(changes, rules, random);
  const fateOf = new Map(unsynced.map(({ source }, index) => [source, fates[index] as Fate]));

  const lostNames = new Set(names.unsynced.filter((operation) => fateOf.get(operation) === "lost"));
  names.powerLoss(lostNames);
  const losses = listLosses(changes, fates);
  for (const [file, path] of files) {
    const { abandonedBytes } = file.powerLoss((mutations) =>
      mutations.flatMap((mutation) => applyFate(mutation, fateOf.get(mutation) ?? "kept")),
    );
    if (abandonedBytes > 0 && file.links > 0) losses.push(describeAbandoned(path, abandonedBytes));
  }
  return losses;
}

function listUnsynced(
  operations: readonly UnsyncedOperation[],
  files: ReadonlyMap<SimFile, string>,
  counter: ChangeCounter,
): Unsynced[] {
  const all: Unsynced[] = [];
  const date = ({ number, atUs }: Stamp) => ({ ageUs: counter.now() - atUs, precedesSync: number <= counter.covered });
  for (const source of operations) {
    const { file, path, stamp, replaced } = source;
    const kind = source.kind === "move" ? "rename" : source.kind;
    const from = "from" in source ? source.from : undefined;
    const isFolder = file.attributes?.kind === "directory";
    all.push({
      number: stamp.number,
      source,
      change: { kind, file, path, from, replaced, isFolder, isSynced: false, ...date(stamp) },
    });
  }
  for (const [file, path] of files)
    for (const source of file.listUnsynced()) {
      const { stamp, sizeBefore, closedAt, isSynced, flushIgnoredFor } = source;
      const common = { file, path, sizeBefore, closedAt, ...date(stamp) };
      // A file grows without data by an empty write at its new end.
      const change: Change =
        source.kind === "truncate" || source.bytes.length === 0
          ? { kind: "resize", size: source.kind === "truncate" ? source.length : source.offset, ...common }
          : { kind: "write", offset: source.offset, length: source.bytes.length, isSynced, flushIgnoredFor, ...common };
      all.push({ number: stamp.number, source, change });
    }
  return all.sort((a, b) => a.number - b.number);
}

function applyFate(mutation: Mutation, fate: Fate): Mutation[] {
  if (fate === "lost") return [];
  if (fate === "kept" || mutation.kind !== "append") return [mutation];
  const { offset, bytes } = mutation;
  return [...fate.extents, [fate.size, fate.size] as const].map(([start, end]) => ({
    kind: "append",
    offset: start,
    bytes: bytes.subarray(start - offset, end - offset),
  }));
}
