import { expect, it } from "vitest";
import type { ClusterRun } from "../../src/explain/cluster/cluster-run.ts";
import { choosePrintedLines } from "../../src/explain/cluster/printed-lines.ts";

const ROLES = ["leader", "follower", "candidate", "primary", "master", "leading"].map(
  (role) => `now ${role} in term 2`,
);

it.each(["AssertionError", "raft.c:12: Assertion `index > applied' failed."])(
  "shows %s among many changes of roles",
  (broken) => {
    const lines = [...ROLES, broken].map((text, id) => ({ id, time: id, node: "n1", fields: { text } }));
    const run = { printedBy: () => lines } as unknown as ClusterRun;
    const period = { from: { time: 0, record: 0 }, to: { time: 9, record: 9 } };
    expect(choosePrintedLines(run, ["n1"], period).at(-1)?.text).toContain(broken.slice(-12));
  },
);
