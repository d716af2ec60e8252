import { z } from "zod";
import { chooseFile, namesFile } from "../../disk/choose-file.ts";
import type { StoredFile } from "../../disk/node-files.ts";
import type { SimDisk } from "../../disk/sim-disk.ts";
import type { RngStream } from "../../kernel/rng.ts";
import { defineFault } from "../define-fault.ts";
import { endAll } from "../fault.ts";

const HOWS = ["truncate", "remove", "restore", "unreadable"] as const;
type How = (typeof HOWS)[number];

const HALF_PPM = 500_000;
/** Half of all random truncations cut at most this much, which a program may take for a torn write. */
const TAIL_BYTES = 4_096;

const VERBS: Readonly<Partial<Record<How, string>>> = {
  truncate: "is cut short",
  remove: "is removed",
  restore: "is copied, to be put back later",
  unreadable: "can no longer be read",
};

export const damage = defineFault({
  kind: "damage",
  family: "disks",
  about:
    "Damages one file of each node, whether it was synced or not. truncate and remove act at the start, and the damage remains. restore copies the file at the start, and puts that older copy back at the end. unreadable makes its reads fail (EIO) while the fault lasts.",
  touches: "A damaged file, or a failed read.",
  examples: [
    "{ kind: damage, node: n2, how: truncate, path: data/log, bytes: 100, at: 10s }",
    "{ kind: damage, node: n2, how: restore, at: 10s, for: 5s }",
  ],
  fields: {
    how: z.enum(HOWS).describe("The kind of damage."),
    path: z
      .string()
      .min(1)
      .optional()
      .describe(
        "The file, such as data/log, where * stands for any text. The seed chooses among those that match, and prefers files that the node has read since its last start.",
      ),
    bytes: z.int().min(1).optional().describe("For truncate: number of bytes to cut off; default a random part."),
  },
  check: (spec, context) => {
    if (spec.bytes !== undefined && spec.how !== "truncate")
      context.addIssue({ code: "custom", message: "the key bytes only with how: truncate", path: ["bytes"] });
    if (spec.how === "restore" && spec.for === undefined && spec.until === undefined)
      context.addIssue({
        code: "custom",
        message: "for or until with how: restore, since the copy is put back at the end",
        path: ["how"],
      });
  },
  mayLeaveDown: true,
  start: ({ id: fault, cluster, nodes, spec, touch, stream, after, finish }) => {
    const { how } = spec;
    if (how === "truncate" || how === "remove") after(0, finish);
    return endAll(
      nodes.flatMap((id) => {
        const { disk } = cluster.node(id);
        const random = stream(id);
        const file = chooseFile(disk.files, spec.path, random);
        if (file === undefined) return [];
        const { path } = file;
        if (how === "unreadable") return disk.addEffect({ fault, touch, unreadable: path });
        if (how === "restore") return copyFile(disk, path, touch);
        const bytes = how === "remove" ? file.size : Math.min(file.size, spec.bytes ?? drawCut(file, random));
        if (how === "remove") disk.files.remove(path);
        else disk.files.truncate(path, file.size - bytes);
        disk.recordDamage({ path, how, bytes });
        touch();
        return [];
      }),
    );
  },
  disturbs: "nobody",
  begins: ({ who, spec, field }) =>
    `${namesFile(spec["path"]) ? `The file ${field("path")}` : "A file"} on the disk of ${who} ${VERBS[field("how") as How] ?? "is damaged"}.`,
  ends: ({ who, field }) => {
    if (field("how") === "restore") return `The older copy replaces that file on the disk of ${who}.`;
    return field("how") === "unreadable" ? `The disk of ${who} can be read again.` : "";
  },
  draws: "no program promises to keep what its only disk has lost",
});

function drawCut({ size }: StoredFile, random: RngStream): number {
  return size === 0 ? 0 : random.integer(1, random.chance(HALF_PPM) ? Math.min(size, TAIL_BYTES) : size);
}

/** @returns a function that puts the copy back, if the file still exists and has changed. */
function copyFile(disk: SimDisk, path: string, touch: () => void): () => void {
  const copy = disk.files.read(path);
  return () => {
    const { files } = disk;
    if (!files.list().some((file) => file.path === path) || Buffer.compare(files.read(path), copy) === 0) return;
    files.replace(path, copy);
    disk.recordDamage({ path, how: "restore", bytes: copy.length });
    touch();
  };
}
