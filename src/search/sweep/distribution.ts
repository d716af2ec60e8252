// The values of one metric in many runs. Its size is bounded, and it does not depend on the order in which runs are added, so shards
// and a resumed sweep give the same figures.
import type { Measurement, MetricDefinition } from "../../results/metrics.ts";
import type { RunNumber } from "../../examine/failure/failure.ts";

/** Above this many samples, neighbouring values are joined. */
export const SAMPLES_MAX = 200;
const BITS_MAX = 24;
const BITS_MIN = 2;

/** Runs with the same value and verdict. */
export interface Sample {
  readonly value: number;
  readonly runs: number;
  /** The first of them. */
  readonly place: RunNumber;
  /** The event never came, so the value is a lower bound. */
  readonly isOpen?: true;
  readonly isFailed?: true;
}

export interface Distribution extends MetricDefinition {
  /** Its position among the metrics in a report. */
  readonly order: number;
  /** By value. A run in which there was nothing to measure has none. */
  readonly samples: readonly Sample[];
  /** The first run with the largest value, which is never rounded. */
  readonly worst?: Sample;
  /** Set once values are rounded up: to this many binary digits. */
  readonly bits?: number;
}

export type Distributions = Readonly<Record<string, Distribution>>;

export function createDistribution(
  { value: exact, unit, isOpen, isIdle }: Measurement,
  { place, isFailed, title, order }: { place: RunNumber; isFailed: boolean; title: string; order: number },
): Distribution {
  if (isIdle === true) return { unit, title, order, samples: [] };
  // A short overlap of two writers must not become 0.
  const value = unit === "us" && exact > 0 ? Math.max(1, Math.round(exact / 1_000)) * 1_000 : exact;
  const sample = { value, runs: 1, place, ...(isOpen && { isOpen }), ...(isFailed && { isFailed }) };
  return { unit, title, order, samples: [sample], worst: sample };
}

/** Associative and commutative. */
export function addDistributions(a: Distributions = {}, b: Distributions = {}): Distributions {
  const sum = new Map(Object.entries(a));
  for (const [name, other] of Object.entries(b)) {
    const known = sum.get(name);
    sum.set(name, known === undefined ? other : add(known, other));
  }
  return Object.fromEntries(sum);
}

/**
 * Rounding twice gives the same as rounding once to fewer digits, and a part of the runs never has more samples than the whole. So every
 * order of additions ends at the most digits with which the whole fits.
 */
function add(a: Distribution, b: Distribution): Distribution {
  let bits = Math.min(a.bits ?? Infinity, b.bits ?? Infinity);
  const scale = a.unit === "us" ? 1_000 : 1;
  const round = (samples: readonly Sample[]): Sample[] =>
    samples.map((sample) => ({ ...sample, value: roundUpToBits(sample.value / scale, bits) * scale }));
  let samples = join([a, b].flatMap((part) => ((part.bits ?? Infinity) > bits ? round(part.samples) : part.samples)));
  while (samples.length > SAMPLES_MAX && bits > BITS_MIN) {
    bits = Math.min(bits - 1, BITS_MAX);
    samples = join(round(samples));
  }
  const [worst] = [a.worst ?? [], b.worst ?? []].flat().sort((x, y) => y.value - x.value || x.place - y.place);
  return { ...a, samples, ...(worst && { worst }), ...(bits < Infinity && { bits }) };
}

/** Multiplying by two is exact, so every machine gets the same result. */
function roundUpToBits(value: number, bits: number): number {
  if (value === 0) return 0;
  let step = 1;
  while (value / step >= 1 << bits) step *= 2;
  while (value / step < 1 << (bits - 1)) step /= 2;
  return Math.ceil(value / step) * step;
}

function join(samples: Sample[]): Sample[] {
  const joined: Sample[] = [];
  for (const next of samples.sort(compareSamples)) {
    const last = joined.at(-1);
    if (last === undefined || compareSamples(last, next) !== 0) joined.push(next);
    else joined[joined.length - 1] = { ...last, runs: last.runs + next.runs, place: Math.min(last.place, next.place) };
  }
  return joined;
}

function compareSamples(a: Sample, b: Sample): number {
  const rank = ({ isOpen, isFailed }: Sample): number => (isOpen ? 2 : 0) + (isFailed ? 1 : 0);
  return a.value - b.value || rank(a) - rank(b);
}

export function countSampledRuns(samples: readonly Sample[]): number {
  return samples.reduce((sum, { runs }) => sum + runs, 0);
}

/**
 * The smallest value that this share of the measured runs does not exceed. A run whose event never came counts with its lower bound, and
 * makes every quantile from there on a lower bound too.
 *
 * @returns `undefined` if no run has a value.
 */
export function findQuantile({ samples, worst }: Distribution, share: number): Sample | undefined {
  let left = Math.max(1, Math.ceil(share * countSampledRuns(samples)));
  const index = samples.findIndex(({ runs }) => (left -= runs) <= 0);
  const found = samples[index];
  if (found === undefined || worst === undefined) return undefined;
  const sample = share === 1 || found.value > worst.value ? worst : found;
  return samples.slice(0, index + 1).some(({ isOpen }) => isOpen) ? { ...sample, isOpen: true } : sample;
}
