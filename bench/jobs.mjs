// What a command has done, from its JSON output. The two versions of a pair must agree on it, or their times cannot be compared.
// Digests and the numbers of records or trials are left out, since a release may change them.

export function describeRun({ outcome, verdicts, nodes, faults, endTime }) {
  const failed = verdicts.filter(({ violation }) => violation !== undefined).map(({ checker }) => checker);
  return { outcome, failed, nodes: nodes.length, faults: faults.length, endTime };
}

function describeSuite({ rows }) {
  return rows.map(({ name, verdict, ran }) => ({ name, verdict, ran }));
}

export const DESCRIBE_JOB = {
  run: (result) => (result.suite === undefined ? describeRun(result) : describeSuite(result.suite)),
  explore: ({ tallies }) => tallies.map(({ runs }) => runs),
  sweep: ({ tallies }) => tallies.map(({ runs, outcomes }) => ({ runs, passed: outcomes.holds })),
  shrink: ({ faults, failsAlone, recurs }) => ({ faults, failsAlone, recurs }),
};
