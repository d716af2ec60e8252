// The lines that tell a user what the rules take for protected, such as `POST /invoices is protected by the fence of w`.
import { findGroup } from "../../../lab/checkers/views/calls-view.ts";
import { textOf } from "../../../lab/checkers/views/fields.ts";
import { maskKey } from "../../../service/leases.ts";
import type { LeaseFamily } from "../../../service/profile.ts";
import type { Site } from "../../../service/sites.ts";
import { listWords } from "../../../text/words.ts";
import { isGuardStatement } from "./activity.ts";
import type { Baseline } from "./baseline.ts";
import { nameBreakerFamily } from "./breaker-log.ts";
import type { Service } from "./service.ts";
import { describeComponent, formatKind } from "./words.ts";

const NAMES_SHOWN = 4;

export function describeProtectedWrites({ activity, actions, work }: Service, { profile }: Baseline): string[] {
  const sites = profile.writes.flatMap(({ protection, ...site }) =>
    protection === undefined || ["partial", "unopposed"].includes(protection.evidence)
      ? []
      : { ...site, leases: protection.leases },
  );
  const known = new Set(sites.flatMap(({ leases }) => leases.map(({ family }) => family)));
  const guarded = new Set(actions.flatMap(({ node, guard }) => (guard === undefined ? [] : node)));
  // The fence of an election stands for its lock.
  const fenced = new Set(
    work.leases.flatMap(({ node, kind, token = "" }) => (kind === "fence" ? `${node} ${token}` : [])),
  );
  for (const { node, kind, token = "", family } of work.leases)
    if (kind === "lock" && fenced.has(`${node} ${token}`)) known.add(family);
  const preferFences = (leases: readonly LeaseFamily[]): readonly LeaseFamily[] =>
    leases.some(({ kind }) => kind === "fence") ? leases.filter(({ kind }) => kind === "fence") : leases;
  const idle = work.leases
    .filter(
      ({ evidence, kind, family, node }) =>
        evidence === "announced" && kind !== "leader" && !known.has(family) && !guarded.has(node),
    )
    .map(
      ({ kind, key, node }) =>
        `${describeComponent({ kind, key: maskKey({ kind, key }) })} of ${findGroup(activity.run, node)}`,
    );
  const shown = sites.filter((site) => !isGuardStatement(site));
  return [...describeSites(shown, ({ leases }) => preferFences(leases).map(describeComponent)), ...describeIdle(idle)];
}

export function describeGuardedCalls({ activity: { announcements, run } }: Service, { calls }: Baseline): string[] {
  const describe = (key: string): string => describeComponent({ kind: "breaker", key });
  const sites = calls.filter(({ breakers }) => breakers.length > 0);
  const known = new Set(sites.flatMap(({ breakers }) => breakers));
  const idle = announcements.flatMap(({ node, name, fields }) => {
    const family = nameBreakerFamily(textOf(fields["name"]));
    return name !== "breaker.config" || known.has(family) ? [] : `${describe(family)} of ${findGroup(run, node)}`;
  });
  return [...describeSites(sites, ({ breakers }) => breakers.map(describe)), ...describeIdle(idle)];
}

function describeSites<Known extends Site>(
  sites: readonly Known[],
  listComponents: (site: Known) => string[],
): string[] {
  const kinds = [...Map.groupBy(sites, ({ from, to, kind }) => `${from} ${to} ${kind}`).values()];
  const describeOwner = (own: readonly Known[]): string =>
    `${listSorted(own.flatMap(listComponents)).slice(0, NAMES_SHOWN).join(" or ")} of ${own[0]?.from ?? ""}`;
  return [...Map.groupBy(kinds, describeOwner)].map(([owner, own]) => {
    const names = listSorted(own.flat().map(formatKind));
    const shown = names.length > NAMES_SHOWN ? names.slice(0, NAMES_SHOWN - 1) : names;
    const more = shown === names ? [] : [`${names.length - shown.length} more kinds of call`];
    return `${listWords([...shown, ...more])} ${names.length > 1 ? "are" : "is"} protected by ${owner}`;
  });
}

function describeIdle(components: readonly string[]): string[] {
  const shown = listSorted(components).slice(0, NAMES_SHOWN);
  return shown.length === 0 ? [] : [`${listWords(shown)} protected no call that was seen without faults`];
}

/** The runs of a search meet the same calls in different orders, and must give one line. */
function listSorted(names: readonly string[]): string[] {
  return [...new Set(names)].sort();
}
