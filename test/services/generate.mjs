// Generated services, on which `npm run bench:verdicts` measures whether our verdicts are right.
//
// Every service issues numbered invoices for the orders of some accounts. A *service* is one value of each choice below, such as
//
//   07-worker-redlock   worker · redlock · minute · twenty · sql · backlog · cache · standby
//
// Its code is put together from `parts` by `folder.mjs`, and `scenario.mjs` has its nodes and times. A *mistake* of `mistakes.mjs` is a small
// edit of that code, with one *aimed* fault that makes it harmful. Whether it did harm is decided by `parts/audit.mjs`, from the data
// of the store and never from a rule. `measure.mjs` makes the runs, and `table.mjs` compares their verdicts with that truth.
//
// To add a kind of lock, write its part in `parts/locks`, list it here, and name its server in `scenario.mjs`.
import seedrandom from "seedrandom";
import { MISTAKES } from "./mistakes.mjs";

const QUEUES = ["bullmq", "pg-boss"];
/** With `ours-fenced`, the store also checks the fencing tokens of our lock or election. */
const OURS = ["ours", "ours-fenced"];

export const CHOICES = {
  shape: ["requests", "leader", "worker", "subscriber"],
  coordination: [...OURS, "redlock", "redis-semaphore", "set-nx", "advisory", "lease-row", ...QUEUES, "none"],
  timing: ["second", "minute", "long-lease"],
  concurrency: ["one", "twenty"],
  effect: ["sql", "redis", "http", "http-breaker"],
  demand: ["endless", "clients", "backlog"],
  surroundings: ["migration", "metrics", "cache", "standby", "final-check", "supervisor"],
};

/**
 * What production adds. A correct service has each of those that fit it with a chance of two in three. Mistakes are planted without them, since
 * their aimed faults depend on the times and the routes.
 */
export const EXTRAS = {
  balancer: (has) => has("requests", "clients"),
  "several-routes": (has) => has("requests", "clients"),
  opossum: (has) => has("requests", "clients"),
  "long-timeouts": () => true,
};

/** The pairs of values that make no service. */
export const INVALID_PAIRS = [
  // What a queue runs is a worker or a scheduled job.
  ...QUEUES.flatMap((queue) => [
    ["requests", queue],
    ["subscriber", queue],
  ]),
  // Requests and messages do not wait for the service to start.
  ["requests", "backlog"],
  ["subscriber", "backlog"],
  // A second replica needs coordination.
  ["none", "standby"],
];

/** Cases on which 0.8.0 was seen to be wrong. They need more than a pair of values, so every seed has them, and chooses the rest. */
export const KNOWN_CASES = [
  {
    name: "an idle job",
    values: ["leader", "ours", "minute", "one", "redis", "clients", "cache", "migration"],
    isAboutCorrectForm: true,
  },
  {
    name: "a busy worker",
    values: ["worker", "ours", "second", "twenty", "endless", "metrics", "cache"],
    mistake: "works-without-lock",
    isAboutCorrectForm: true,
  },
  {
    name: "a stall before a final check",
    values: ["worker", "ours", "second", "one", "http", "endless", "final-check"],
    mistake: "lock-leak",
  },
  {
    name: "late writes beside other jobs",
    values: ["worker", "ours", "second", "twenty", "endless", "http"],
    mistake: "ignores-lost-lock",
    seriesNames: "letters",
  },
];

const SERVICES_MIN = 40;
/** How many candidates compete for each further service. */
const CANDIDATES = 60;

export function shuffle(list, random) {
  return list
    .map((item) => ({ item, rank: random() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
}

function listPairs(values) {
  return values.flatMap((first, index) => values.slice(index + 1).map((second) => [first, second]));
}

function isValid(values) {
  return !INVALID_PAIRS.some(([first, second]) => values.includes(first) && values.includes(second));
}

function listValidPairs() {
  const isOfOneChoice = (pair) =>
    Object.values(CHOICES).some((values) => pair.every((value) => values.includes(value)));
  const pairs = listPairs(Object.values(CHOICES).flat()).filter((pair) => isValid(pair) && !isOfOneChoice(pair));
  return [...pairs, ...listPairs(CHOICES.surroundings)];
}

/** Every valid list of values. Each has two surroundings, so that those meet each other too. */
function listCombinations() {
  const { surroundings, ...others } = CHOICES;
  const options = [...Object.values(others).map((values) => values.map((value) => [value])), listPairs(surroundings)];
  return options
    .reduce((lists, next) => lists.flatMap((list) => next.map((values) => [...list, ...values])), [[]])
    .filter(isValid);
}

/** Chooses lists of values, greedily, until every valid pair is in one of them and every mistake fits one. The first ones are the known cases. */
function chooseCombinations(random) {
  const combinations = listCombinations();
  const uncovered = new Set(shuffle(listValidPairs(), random).map((pair) => pair.join()));
  const countNew = (values) => listPairs(values).filter((pair) => uncovered.has(pair.join())).length;

  // Twenty tasks cost several times as much as one, so they must cover more.
  const score = (values) => countNew(values) - (values.includes("twenty") ? 2.5 : 0);

  const chosen = [];
  while (uncovered.size > 0 || chosen.length < SERVICES_MIN) {
    const wanted = KNOWN_CASES[chosen.length]?.values ?? uncovered.values().next().value?.split(",") ?? [];
    const fitting = combinations.filter((values) => wanted.every((value) => values.includes(value)));
    const candidates = Array.from({ length: CANDIDATES }, () => fitting[Math.floor(random() * fitting.length)]);
    const best = candidates.reduce((best, values) => (score(values) > score(best) ? values : best));
    for (const pair of listPairs(best)) uncovered.delete(pair.join());
    chosen.push(best);
  }
  // Some mistakes need three values or more.
  for (const { fits } of MISTAKES) {
    const isFit = (values) => fits(createService("", values));
    if (!chosen.some(isFit)) chosen.push(shuffle(combinations, random).find(isFit));
  }
  return chosen;
}

/** Words for what follows from the values. The parts, the mistakes and the filter use them like values. */
export const TRAITS = {
  queue: (has) => QUEUES.some(has),
  lock: (has) => !QUEUES.some(has),
  components: (has) => OURS.some(has),
  fenced: (has) => has("ours-fenced"),
  unchecked: (has) => !has("ours-fenced") && !QUEUES.some(has),
  routed: (has) => has("balancer") || has("several-routes"),
  ledger: (has) => has("http") || has("http-breaker"),
  "lock-for-each-account": (has) => !QUEUES.some(has) && !has("leader"),
  "job-for-each-order": (has) => QUEUES.some(has) && has("worker"),
};

/**
 * @param values  One value of each choice, in their order, and any surroundings and extras.
 * @param seriesNames  `ids` if a write has the id that is also in the key of its lock, or `letters` if it has another name for the account.
 */
export function createService(id, values, seriesNames) {
  const traits = Object.keys(TRAITS).filter((trait) => TRAITS[trait]((value) => values.includes(value)));
  const words = [...values, ...traits];
  const [shape, coordination, timing] = values;
  return {
    id,
    name: `${id}-${shape}-${coordination}`,
    values,
    words,
    coordination,
    timing,
    seriesNames,
    /** True if the service has any of these values or traits. */
    has: (...wanted) => wanted.some((word) => words.includes(word)),
  };
}

/** The service with one mistake in its code, and without extras. */
export function plant({ id, values, seriesNames }, mistakeName) {
  const service = createService(
    id,
    values.filter((value) => !(value in EXTRAS)),
    seriesNames,
  );
  const mistake = MISTAKES.find(({ name }) => name === mistakeName);
  const isMisuse = mistake.misuses === "breaker" || (mistake.misuses === "lock" && service.has("components"));
  const isForGood = ["stopped", "doubled"].includes(mistake.harm) && mistake.aim !== undefined && !mistake.isTemporary;
  const words = [mistake.name, mistake.harm, ...(isMisuse ? ["misuse"] : []), ...(isForGood ? ["for-good"] : [])];
  return { name: `${service.name}+${mistake.name}`, service, mistake, words: [...service.words, ...words] };
}

const findCheap = (services) => services.find(({ has }) => has("one")) ?? services[0];

/** Each mistake goes into two services that fit it. A misuse of a lock goes into two with our lock, and one with another. */
function choosePlanted(services, seed) {
  return MISTAKES.flatMap((mistake) => {
    const fitting = shuffle(services, seedrandom(`${mistake.name}/${seed}`)).filter((service) => mistake.fits(service));
    const known = services.filter((_, index) => KNOWN_CASES[index]?.mistake === mistake.name);
    const ours = mistake.misuses === "lock" ? fitting.filter(({ has }) => has("components")) : fitting;
    const others = fitting.filter((service) => !ours.includes(service));
    const first = known[0] ?? ours[0];
    const second = findCheap(ours.filter((service) => service !== first));
    return [first, second, findCheap(others)].filter(Boolean).map((service) => plant(service, mistake.name));
  });
}

function addExtras({ id, values, seriesNames, has }, seed) {
  const random = seedrandom(`extras/${id}/${seed}`);
  const extras = Object.keys(EXTRAS).filter((extra) => random() < 2 / 3 && EXTRAS[extra](has));
  return createService(id, [...values, ...extras], seriesNames);
}

/** The correct services of a seed, and the mistakes that are planted in them. */
export function generate(seed) {
  const random = seedrandom(`services/${seed}`);
  const services = chooseCombinations(random).map((values, index) => {
    const seriesNames = KNOWN_CASES[index]?.seriesNames ?? (random() < 0.5 ? "ids" : "letters");
    return createService(String(index + 1).padStart(2, "0"), values, seriesNames);
  });
  return { services: services.map((service) => addExtras(service, seed)), planted: choosePlanted(services, seed) };
}
