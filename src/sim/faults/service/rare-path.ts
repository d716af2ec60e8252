import { z } from "zod";
import { defineFault } from "../define-fault.ts";

const PPM = 1_000_000;

export const rarePath = defineFault({
  kind: "rare-path",
  family: "services",
  about: "Makes the calls of `rarely` with one name true now and then, on any node.",
  touches: "A call of `rarely` that was true.",
  examples: ["{ kind: rare-path, name: take a snapshot early, oneIn: 10, at: 1s, for: 30s }"],
  on: "own-fields",
  fields: {
    name: z.string().min(1).describe("The argument of `rarely`."),
    oneIn: z.int().min(1).max(PPM).default(1).describe("One call in so many is true, on average."),
  },
  start: ({ cluster: { assertions }, spec, stream, touch }) => {
    const streams = new Map<string, ReturnType<typeof stream>>();
    const choose = (node: string, name: string): boolean => {
      const isTrue =
        name === spec.name && streams.getOrInsertComputed(node, stream).chance(Math.round(PPM / spec.oneIn));
      if (isTrue) touch();
      return isTrue;
    };
    assertions.rareChoices.add(choose);
    return () => void assertions.rareChoices.delete(choose);
  },
  disturbs: "nobody",
  begins: ({ spec }) => `The programs begin to take their rare path "${String(spec["name"])}".`,
  ends: () => "",
  draws: "Storms take its names from the programs.",
});
