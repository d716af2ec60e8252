// How much one variable says about a failure. The rating reads values and times, and never guesses from a name. It only chooses what to
// show, and can fail no build.
import type { Micros } from "../../trace/record.ts";
import {
  isClock,
  isLabel,
  isSizePath,
  listOddNodes,
  OBJECT_TEXT,
  type VariableChange,
  type VariableValue,
} from "../../trace/variables.ts";
import type { Clues } from "./clues.ts";

/** What each observation adds to a rating. */
const WEIGHTS = {
  /** It has held a value that the failure misses. */
  heldLostValue: 6,
  /** The request after which the failure was seen has changed it. */
  changedByLastRequest: 5,
  /** Two nodes have a value that only one had at a time before the faults, as two leaders do. */
  claimedTwice: 3,
  /** The rule names both of them. */
  claimedByBoth: 5,
  /** A restart has given it an earlier value. */
  lostInRestart: 3,
  /** It has fallen, although it only rose before the faults. */
  fell: 4,
  /** One node that is concerned has another value than the rest, long after the last change. */
  staysOdd: 3,
  hasKey: 2,
  differs: 2,
  /** The nodes agreed on it before the faults. */
  diverged: 1.5,
  /** A node has missed a change that the others have made since the faults. */
  isStale: 1,
  /** A role or a flag says more than a count. */
  isChoice: 1.5,
  isSize: -3,
  /** It belongs to a later call of a function, and so probably to one request. */
  isOfOneCall: -3,
  hasLabels: -3,
  /** For each doubling of its changes beyond a few. */
  isBusy: -0.75,
  /** For each step of its path. */
  isDeep: -0.15,
} as const;
const CHANGES_USUAL = 6;
/** A variable holds the data of clients if they have sent this share of its values. */
const DATA_SHARE = 0.6;
/** A claim of two nodes that is shorter than this is the usual hand-over. */
const HAND_OVER: Micros = 100_000;

/** After this time without a change, a difference is no mere lag. */
const SETTLED: Micros = 10_000_000;

/** The changes of one variable up to the failure. */
export interface History {
  readonly path: string;
  readonly byNode: ReadonlyMap<string, readonly VariableChange[]>;
  /** The change that is in force at the failure, of each node whose process runs. */
  readonly now: ReadonlyMap<string, VariableChange | undefined>;
  readonly ends: Readonly<Record<string, readonly Micros[]>>;
}

export interface Rating {
  readonly score: number;
  /** The nodes whose values stand out. */
  readonly odd: readonly string[];
  /** The changes that explain them. */
  readonly telling: readonly VariableChange[];
}

export function rateVariable(history: History, clues: Clues): Rating {
  const { path, byNode, now } = history;
  const all = [...byNode.values()].flat();
  const recent = all.filter(({ time }) => time >= clues.since);
  const valueOf = (node: string): VariableValue => now.get(node)?.value ?? null;
  const concerned = clues.nodes.filter((node) => now.has(node));
  const compared = concerned.length > 1 ? concerned : [...now.keys()];
  const differs = new Set(compared.map(valueOf)).size > 1;
  const written = all.filter(({ isInitial, value }) => isInitial !== true && value !== null);
  const isData = written.length > 0 && written.filter(({ isSent }) => isSent).length >= DATA_SHARE * written.length;
  const hasKey = path
    .split(/[.>]/)
    .slice(1)
    .some((part) => clues.keys.has(part));

  const isLost = ({ value, isSent }: VariableChange): boolean =>
    isSent === true && clues.expected.has(String(value)) && !clues.observed.has(String(value));
  const lost = isData ? written.findLast(isLost) : undefined;
  const lacking =
    lost === undefined
      ? []
      : compared.filter((node) => valueOf(node) !== lost.value && (byNode.has(node) || concerned.includes(node)));
  const ofRequest = isData ? all.filter(({ time, isSent }) => isSent && time >= (clues.askedAt ?? Infinity)) : [];
  const claimants = listClaimants(history, clues);
  const forgotten = listForgotten(history, clues);
  const falls = isData ? [] : listFalls(history, clues);
  const usual = [...now.keys()].map(
    (node) => byNode.get(node)?.findLast(({ time }) => time < clues.since)?.value ?? null,
  );
  const values = new Set(all.map(({ value }) => value));
  const outliers = listOddNodes(new Map([...now.keys()].map((node) => [node, valueOf(node)])));
  const isSettled = recent.length > 0 && recent.every(({ time }) => time < clues.time - SETTLED);
  const observations: Readonly<Record<keyof typeof WEIGHTS, boolean | number>> = {
    heldLostValue: lacking.length > 0,
    changedByLastRequest: ofRequest.length > 0,
    claimedTwice: claimants.length > 0,
    claimedByBoth: claimants.filter((node) => clues.blamed.includes(node)).length > 1,
    lostInRestart: forgotten.length > 0,
    fell: falls.length > 0,
    staysOdd: isSettled && outliers.some((node) => clues.blamed.includes(node) && byNode.has(node)),
    hasKey,
    differs: (differs || claimants.length > 0) && recent.length > 0,
    diverged: differs && claimants.length === 0 && recent.length > 0 && new Set(usual).size === 1,
    isStale:
      (differs || claimants.length > 0) &&
      recent.length > 0 &&
      compared.some((node) => (now.get(node)?.time ?? 0) < clues.since),
    isChoice: !isData && [...values].every((value) => typeof value !== "number") && values.size <= byNode.size + 3,
    isSize: isSizePath(path),
    isOfOneCall: /\(\d+\)/.test(path) && all.every(({ isInitial }) => isInitial !== true),
    hasLabels: [...values].some(isLabel) || (values.has(OBJECT_TEXT) && values.size <= 2),
    isBusy: isData || isSettled ? 0 : Math.log2(Math.max(1, all.length / byNode.size / CHANGES_USUAL)),
    isDeep: path.split(/[.>]/).length - 1,
  };
  const score = Object.entries(WEIGHTS).reduce(
    (sum, [name, weight]) => sum + weight * Number(observations[name as keyof typeof WEIGHTS]),
    0,
  );
  const setbacks = [...forgotten, ...falls];
  const others = [...now.keys()].filter((node) => !concerned.includes(node));
  const isShared =
    concerned.length > 1 && !differs && others.some((node) => valueOf(node) !== valueOf(concerned[0] ?? ""));
  const odd =
    [claimants, lacking, setbacks.map(({ node }) => node), isShared ? concerned : [], outliers].find(
      ({ length }) => length > 0,
    ) ?? [];
  const latest = [...new Set([...odd, ...compared])].flatMap((node) => now.get(node) ?? []);
  const telling = [
    ...new Set([...(lacking.length > 0 && lost ? [lost] : []), ...setbacks.slice(-1), ...ofRequest, ...latest]),
  ];
  return { score: isClock(all) && !isData ? -Infinity : score, odd, telling };
}

/** A node that names itself makes the same claim as another that does. */
function readClaim({ node, value }: VariableChange): VariableValue {
  return typeof value === "string" && new RegExp(`^(\\w+://)?${node}(:\\d+)?$`).test(value) ? "self" : value;
}

function listClaimants({ byNode, now }: History, { since, nodes, blamed }: Clues): string[] {
  const claims = Map.groupBy(
    [...now.values()].flatMap((change) => change ?? []),
    readClaim,
  );
  const wasSole = (claim: VariableValue): boolean => {
    const periods = [...byNode.values()]
      .flatMap((own) => own.map((change, i) => ({ change, to: Math.min(since, own[i + 1]?.time ?? since) })))
      .filter(({ change }) => readClaim(change) === claim && change.time < since)
      .sort((a, b) => a.change.time - b.change.time);
    return periods.length > 0 && periods.every(({ change }, i) => (periods[i - 1]?.to ?? 0) - change.time < HAND_OVER);
  };
  const [, twice = []] =
    [...claims].find(
      ([claim, holders]) =>
        (claim === true || (typeof claim === "string" && !isLabel(claim) && claim !== OBJECT_TEXT)) &&
        holders.length > 1 &&
        (holders.length < now.size || now.size === 2) &&
        (claim === "self"
          ? holders.every(({ node }) => blamed.includes(node))
          : holders.some(({ node }) => nodes.includes(node))) &&
        holders.some(({ time }) => time < since) &&
        wasSole(claim),
    ) ?? [];
  return twice.map(({ node }) => node);
}

/** The values with which a restart has left a node that is concerned, if the node had already replaced them. */
function listForgotten({ byNode, ends }: History, { nodes, time }: Clues): VariableChange[] {
  return nodes.flatMap((node) => {
    const own = byNode.get(node) ?? [];
    const end = ends[node]?.findLast((endedAt) => endedAt <= time) ?? -1;
    const earlier = own.filter((change) => change.time <= end);
    const restored = own.findLast((change) => change.time > end && change.isInitial === true);
    const last = earlier.at(-1);
    const isOld = earlier.some(({ value }) => value === restored?.value) && last?.value !== restored?.value;
    return restored !== undefined && isOld && last?.isInitial !== true ? restored : [];
  });
}

function listFalls({ byNode }: History, { since, nodes }: Clues): VariableChange[] {
  const steps = [...byNode.values()].flatMap((own) =>
    own.flatMap((change, i) => {
      const before = own[i - 1]?.value;
      const isStep = typeof before === "number" && typeof change.value === "number" && change.isInitial !== true;
      return isStep ? { change, isFall: change.value < before } : [];
    }),
  );
  const falls = steps.filter(({ isFall }) => isFall).map(({ change }) => change);
  const isRising = falls.every(({ time }) => time >= since) && falls.length * 3 <= steps.length;
  return isRising ? falls.filter(({ node }) => nodes.includes(node)) : [];
}
