// Chooses the entries of a gate: those that always run, one slice of all others, and as many tests of the changes as then fit.
import { predictSeconds } from "./batches.mjs";
import { listChangedEntries } from "./changes.mjs";

/** A gate may take 20 minutes. It is planned for about 16, since a slower machine needs a fifth more than these times. */
export const BUDGET_SECONDS = 980;
/** So many gates in turn run every entry. */
export const GATES_MAX = 20;
/** Of the time beside the entries that always run, a slice leaves at least this share to the changes. */
const CHANGES_SHARE_MIN = 0.15;
const SLICE_STEP_SECONDS = 10;

/** The entries that take turns, in the order of their names, from `next` on and then from the start. */
function orderTurns(entries, next) {
  const sorted = entries.filter(({ isAlways }) => !isAlways).sort((a, b) => (a.name < b.name ? -1 : 1));
  return [...sorted.filter(({ name }) => name >= next), ...sorted.filter(({ name }) => name < next)];
}

/** An entry that is too long for a slice gets one for itself. */
function cutSlices(entries, seconds) {
  const slices = [[]];
  for (const entry of entries) {
    const last = slices.at(-1);
    if (last.length === 0 || predictSeconds([...last, entry]) <= seconds) last.push(entry);
    else slices.push([entry]);
  }
  return slices;
}

/**
 * The slices of the coming gates, until every entry has run. They are as short as GATES_MAX allows, which leaves the most time to the
 * changes. Their length does not depend on `next`, so a later gate cuts the same slices.
 */
export function planSlices(entries, { next, budgetSeconds }) {
  const freeSeconds = budgetSeconds - predictSeconds(entries.filter(({ isAlways }) => isAlways));
  const secondsMax = freeSeconds * (1 - CHANGES_SHARE_MIN);
  const fromStart = orderTurns(entries, "");
  let seconds = Math.min(secondsMax, predictSeconds(fromStart) / GATES_MAX);
  // A round that begins in the middle of a slice needs one gate more.
  while (seconds < secondsMax && cutSlices(fromStart, seconds).length > GATES_MAX - 1)
    seconds = Math.min(secondsMax, seconds + SLICE_STEP_SECONDS);
  return { slices: cutSlices(orderTurns(entries, next), seconds), secondsMax };
}

/** `waiting` are the tests of changes for which there is no time. */
export function selectEntries(entries, { ledger, hashes, budgetSeconds }) {
  const always = entries.filter(({ isAlways }) => isAlways);
  const [slice] = planSlices(entries, { next: ledger.next, budgetSeconds }).slices;
  const others = entries.filter((entry) => !entry.isAlways && !slice.includes(entry));
  const changed = [];
  const waiting = [];
  for (const entry of listChangedEntries(others, ledger, hashes)) {
    const fits = predictSeconds([...always, ...slice, ...changed, entry]) <= budgetSeconds;
    (fits ? changed : waiting).push(entry);
  }
  return { always, changed, slice, waiting };
}

/** Why the times break a promise of the gate. */
export function listOverruns(entries, { next, budgetSeconds }) {
  const { slices, secondsMax } = planSlices(entries, { next, budgetSeconds });
  const overruns = slices
    .filter((slice) => predictSeconds(slice) > secondsMax)
    .map(([{ name }]) => `${name} is longer than a slice of ${Math.floor(secondsMax)} s. Split it, or shorten it.`);
  if (slices.length > GATES_MAX)
    overruns.push(`All tests need ${slices.length} gates; expected at most ${GATES_MAX}. Shorten the longest ones.`);
  return overruns;
}
