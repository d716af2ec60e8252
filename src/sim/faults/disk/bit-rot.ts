import { z } from "zod";
import { chooseFile, namesFile } from "../../disk/choose-file.ts";
import { defineFault } from "../define-fault.ts";
import { STOPS_PROGRAMS } from "./disks.ts";

export const bitRot = defineFault({
  kind: "bit-rot",
  family: "disks",
  about:
    "Inverts random bits of a node's files, or of one file, in durable data and page cache. Programs receive no error. It ends at once, and the damage remains.",
  touches: "An inverted bit.",
  examples: ["{ kind: bit-rot, node: n2, path: data/log, bits: 3, at: 10s }"],
  fields: {
    bits: z.int().min(1).max(1_000_000).default(1).describe("Number of random bits to invert on each node."),
    path: z
      .string()
      .min(1)
      .optional()
      .describe(
        "The file to damage, such as data/log; default all files. With a * in it, one file is chosen as for damage.",
      ),
  },
  endsItself: true,
  mayLeaveDown: true,
  start: ({ cluster, nodes, spec, touch, stream, after, finish }) => {
    for (const id of nodes) {
      const { disk } = cluster.node(id);
      const random = stream(id);
      const chosen = spec.path?.includes("*") === true ? chooseFile(disk.files, spec.path, random) : undefined;
      touch(disk.rot({ bits: spec.bits, path: chosen?.path ?? spec.path, random }));
    }
    after(0, finish);
  },
  disturbs: "nobody",
  begins: ({ who, spec, field }) =>
    `Bits rot ${namesFile(spec["path"]) ? `in ${field("path")} ` : ""}on the disk of ${who}.`,
  ends: () => "",
  draws: { fields: ({ fc }) => ({ bits: fc.integer({ min: 1, max: 8 }) }), onlyNamed: STOPS_PROGRAMS },
});
