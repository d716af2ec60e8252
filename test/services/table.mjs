// The table of `npm run bench:verdicts`, and the lists that say which services are behind its figures.
import { KNOWN_CASES } from "./generate.mjs";

const OUTCOMES = ["fail", "warn", "inconclusive", "pass"];

const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);
const countOutcome = (runs, wanted) => runs.filter(({ outcome }) => outcome === wanted).length;

function formatTable(rows) {
  const widths = rows[0].map((_, column) => Math.max(...rows.map((row) => String(row[column]).length)));
  const rule = widths.map((width) => "-".repeat(width));
  const format = (row) => `| ${row.map((cell, column) => String(cell).padEnd(widths[column])).join(" | ")} |`;
  return [rows[0], rule, ...rows.slice(1)].map(format).join("\n");
}

function createRow(label, runs, timed = []) {
  const cells = OUTCOMES.map((outcome) => {
    const count = countOutcome(runs, outcome);
    return count === 0 ? "0" : `${count} (${Math.round((100 * count) / runs.length)} %)`;
  });
  const cpu = timed.length === 0 ? "" : Math.round(sum(timed.map(({ cpuSeconds }) => cpuSeconds)));
  return runs.length === 0 ? [] : [[label, runs.length, ...cells, cpu]];
}

/** The runs of correct services, each with the name of its service. Mistakes with the same fault share a run, which counts once. */
function listCorrectRuns({ plans, aimed, searchedServices }) {
  const underFault = aimed.map(({ service, faults, correct }) => [
    JSON.stringify([service, faults, correct.seed]),
    { ...correct, service },
  ]);
  return {
    planned: plans.flatMap(({ name, runs }) => runs.map((run) => ({ ...run, service: name }))),
    underFault: [...new Map(underFault).values()],
    searched: searchedServices.map((search) => ({ ...search, service: search.name })),
  };
}

/** For each rule, the runs of correct services that it failed or warned of. */
function describeAlarms(runs) {
  const alarms = new Map();
  for (const { service, outcome, failures, warnings } of runs) {
    const labels = [
      ...Object.keys(failures).map((rule) => `${rule} fails`),
      ...Object.keys(warnings).map((rule) => `${rule} warns`),
      ...(outcome === "inconclusive" ? ["inconclusive"] : []),
    ];
    for (const label of labels) alarms.set(label, [...(alarms.get(label) ?? []), service]);
  }
  return [...alarms.keys()].sort().map((label) => {
    const services = alarms.get(label);
    const percent = ((100 * services.length) / runs.length).toFixed(1);
    return `${label} in ${services.length} of ${runs.length} (${percent} %): ${[...new Set(services)].join(", ")}`;
  });
}

function describeKnownCases(aimed, correctRuns) {
  return KNOWN_CASES.flatMap(({ name, mistake, isAboutCorrectForm }, index) => {
    const isOfCase = ({ service }) => Number.parseInt(service) === index + 1;
    if (isAboutCorrectForm) {
      const runs = correctRuns.filter(isOfCase);
      const failed = countOutcome(runs, "fail");
      return runs.length === 0 ? [] : `${name}: the correct ${runs[0].service} fails ${failed} of ${runs.length} runs`;
    }
    const found = aimed.find((result) => isOfCase(result) && result.words.includes(mistake));
    return found === undefined ? [] : `${name}: the verdict on ${found.name} is "${found.outcome}"`;
  });
}

function describeUnproven({ name, wrong, correct, calm }) {
  const harms = (run) => run?.harms.join(" and ") || "no harm";
  return `${name}: ${harms(wrong)}; the correct form: ${harms(correct)}; without the fault: ${harms(calm)}`;
}

export function formatResults(results) {
  const { plans, aimed, searchedServices, searchedMistakes } = results;
  const proven = aimed.filter(({ isProven }) => isProven);
  const having = (word) => proven.filter(({ words }) => words.includes(word));
  const { planned, underFault, searched } = listCorrectRuns(results);
  const table = formatTable([
    ["", "count", ...OUTCOMES, "CPU s"],
    ...createRow(`random plans of ${plans.length} correct services`, planned, plans),
    ...createRow("aimed faults on correct services", underFault),
    ...createRow("searches of correct services", searched, searched),
    ...createRow("mistakes under their aimed faults", proven, aimed),
    ...createRow("– misuses of our locks, fences and breakers", having("misuse")),
    ...createRow("– work stopped or doubled for good", having("for-good")),
    ...createRow("searches of reported mistakes", searchedMistakes, searchedMistakes),
  ]);
  const listMissed = (mistakes) =>
    mistakes
      .filter(({ outcome }) => outcome !== "fail")
      .map(({ name, outcome }) => `${outcome}: ${name}`)
      .sort();
  const lists = {
    "Known cases": describeKnownCases(proven, [...planned, ...underFault]),
    "Runs of correct services, by rule": describeAlarms([...planned, ...underFault]),
    "Searches of correct services, by rule": describeAlarms(searched),
    "Mistakes that their aimed run does not fail": listMissed(proven),
    "Mistakes that their search does not fail": listMissed(searchedMistakes),
    "Mistakes that are not counted, because the audit does not prove their harm": aimed
      .filter(({ isProven }) => !isProven)
      .map(describeUnproven),
  };
  const sections = Object.entries(lists)
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => [`${title}:`, ...lines].join("\n  "));
  const seconds = sum([...plans, ...aimed, ...searchedServices, ...searchedMistakes].map((part) => part.cpuSeconds));
  return [table, ...sections, `${(seconds / 60).toFixed(1)} CPU minutes in all.`].join("\n\n");
}
