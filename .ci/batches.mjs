// Groups entries into batches, which run one after the other, and predicts their wall time on two idle cores.
// A batch is one step, or the test files that one Vitest runs side by side.

/** What the tests get of two cores: the whole project `real` needs 57 CPU minutes in 34 minutes. */
const BUSY_CORES = 1.7;
/** Those of the project `live` in vitest.config.ts. */
const LIVE_WORKERS = 3;
const VITEST_START_SECONDS = 3;
/** The start of a worker, which the time of its file does not include. */
const FILE_START_SECONDS = 0.5;

const PROJECTS = ["unit", "slow", "real", "live", "timed"];

const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);

function titleBatch({ name, file, project, variant, isAlone }) {
  if (file === undefined) return name;
  return `${variant === undefined ? "" : `${variant}: `}${project} tests${isAlone ? ", one file at a time" : ""}`;
}

/** The steps keep their order, and come first. */
export function groupBatches(entries) {
  const ordered = entries.toSorted((a, b) => PROJECTS.indexOf(a.project) - PROJECTS.indexOf(b.project));
  return [...Map.groupBy(ordered, titleBatch)].map(([title, members]) => ({ title, entries: members }));
}

const mostlyWaits = ({ file, project }) => file === undefined || project === "live" || project === "timed";

/** The seconds of an entry when nothing runs beside it. CPU time stands for them where it can, since load hardly changes it. */
export const secondsOf = (entry) => (mostlyWaits(entry) ? entry.wall : entry.cpu);

/** The entries of each file of a batch, with the longest file first. */
export function groupFiles(entries) {
  return [...Map.groupBy(entries, ({ file }) => file)]
    .map(([file, members]) => ({ file, entries: members, seconds: FILE_START_SECONDS + sum(members.map(secondsOf)) }))
    .sort((a, b) => b.seconds - a.seconds);
}

function predictBatch({ entries }) {
  const [first] = entries;
  if (first.file === undefined) return first.wall;
  const files = groupFiles(entries).map(({ seconds }) => seconds);
  const total = sum(files);
  if (first.isAlone) return VITEST_START_SECONDS + total;
  if (mostlyWaits(first)) {
    const cpu = sum(entries.map((entry) => entry.cpu));
    return VITEST_START_SECONDS + Math.max(files[0], total / LIVE_WORKERS, cpu / BUSY_CORES);
  }
  // While three workers share two cores, the longest file loses a second for every four that the others work.
  const longest = files[0] + (total - files[0]) / 4;
  return VITEST_START_SECONDS + Math.max(longest, total / BUSY_CORES);
}

export const predictSeconds = (entries) => sum(groupBatches(entries).map(predictBatch));
