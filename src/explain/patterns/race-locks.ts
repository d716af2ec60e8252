// The locks that the two sides of a race held, which show why those did not keep them apart.
import type { Leases } from "../../service/leases.ts";
import type { HeldLease } from "../../trace/tasks/lease.ts";
import { listWords } from "../../text/words.ts";
import type { DataAccess } from "../accesses.ts";
import { requestOf, type Wording } from "../diagnosis.ts";
import type { CallStep } from "../request-log.ts";
import { listCalls } from "../requests.ts";
import type { Race } from "./find-races.ts";

/** Of each side, the last ones are named. */
const LOCKS_MAX = 2;

interface Grant {
  readonly step: CallStep;
  readonly lease: HeldLease;
}

export interface RaceLocks {
  /** The calls that got them. */
  readonly steps: readonly CallStep[];
  /** One sentence, or none if neither side is known to have taken a lock. */
  describe(wording: Wording): string[];
}

export function findRaceLocks(race: Race, leases: Leases): RaceLocks {
  return findTakeover(race, leases) ?? findHeldLocks(race, leases);
}

/** The locks that a request got before one of its accesses. */
function listGrants(access: DataAccess, leases: Leases): Grant[] {
  return listCalls(requestOf(access)).flatMap((step) => {
    const lease = leases.findGrant(step.call);
    return lease !== undefined && step.record < access.step.record ? { step, lease } : [];
  });
}

/** Both requests got one lock, and the first had lost it by its write. */
function findTakeover({ read, missed, write }: Race, leases: Leases): RaceLocks | undefined {
  const others = listGrants(missed, leases);
  for (const { step, lease } of listGrants(read, leases)) {
    const other = others.find(
      ({ lease: { server, key, granted } }) =>
        server === lease.server && key === lease.key && granted.record > lease.granted.record,
    );
    const { ended, released } = leases.findAnnounced(lease) ?? lease;
    if (other === undefined || (released?.record ?? Infinity) < write.step.record) continue;
    const isExpired =
      ended?.reason === "expired" ||
      other.lease.granted.time - (lease.renewed ?? lease.granted).time >= (lease.ttl ?? Infinity);
    return {
      steps: [step, other.step],
      describe: (wording) => [
        `The lock that ${wording.who(step)} took${wording.at(step)} ${isExpired ? "expired" : "was lost"} before its write, and ${wording.who(other.step)} took it.`,
      ],
    };
  }
  return undefined;
}

function findHeldLocks({ read, missed, write, otherRead }: Race, leases: Leases): RaceLocks {
  const sides = [
    { read, write },
    { read: otherRead ?? missed, write: missed },
  ].map((side) => {
    const grants = listGrants(side.write, leases).filter(({ lease }) => leases.isUsedAsLock(lease));
    return { ...side, grants: grants.slice(-LOCKS_MAX) };
  });
  const steps = sides.flatMap(({ grants }) => grants.map(({ step }) => step));
  const describeSide = (side: (typeof sides)[number], wording: Wording): string => {
    const clauses = side.grants.map(({ step, lease }) => {
      const lock = wording.lock(lease.key);
      const { ended } = leases.findAnnounced(lease) ?? lease;
      if (step.record > side.read.step.record) return `got ${lock} only after its read`;
      if (ended === undefined || ended.record > side.write.at) return `held ${lock}`;
      return `had ${ended.reason === "released" ? "released" : "lost"} ${lock} before its write`;
    });
    return `${wording.who(side.write.step)} ${listWords([...new Set(clauses)]) || "took no such lock"}`;
  };
  return {
    steps,
    describe(wording) {
      const holdersFirst = sides.toSorted((a, b) => b.grants.length - a.grants.length);
      return steps.length === 0 ? [] : [`${holdersFirst.map((side) => describeSide(side, wording)).join(", and ")}.`];
    },
  };
}
