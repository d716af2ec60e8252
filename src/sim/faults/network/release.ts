import { defineFault } from "../define-fault.ts";
import { mayStartBefore } from "../fault.ts";
import { releaseLink } from "./hold.ts";
import { linksOf } from "./links.ts";

export const release = defineFault({
  kind: "release",
  live: true,
  family: "network",
  harm: "delays",
  about: "Frees its links from every hold, and delivers the held messages. A hold ends when all its links are freed.",
  touches: "A link that was freed of a hold.",
  examples: [
    "{ kind: hold, nodes: [n2, n3], at: 5s, for: 10s }",
    "{ kind: release, links: [[n1, n2]], both: true, at: 8s }",
  ],
  on: "links",
  endsItself: true,
  problems: (spec, others) =>
    others.some(({ spec: other }) => other.kind === "hold" && mayStartBefore(other, spec))
      ? []
      : [
          {
            path: ["at"],
            message: `Fault "${spec.id ?? spec.kind}" has no earlier hold to release.`,
            expected: "an earlier hold",
          },
        ],
  start: (fault) => {
    const { cluster, touch, after, finish } = fault;
    for (const [from, to] of linksOf(fault)) touch(releaseLink(cluster, from, to));
    after(0, finish);
  },
  disturbs: "nobody",
  begins: ({ ofWhom }) => `Messages ${ofWhom} that were held back arrive.`,
  ends: () => "",
  draws: "It only ends a hold, as the end of the hold does.",
});
