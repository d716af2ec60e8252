// Short texts for the load and the faults under which a row is measured. They have amounts, but no name, path or body: so they hold no
// secret, and a renamed route or node leaves them as they are.
import { createHash } from "node:crypto";
import type { LoadedScenario, Scenario } from "../lab/scenario/model.ts";
import { plural } from "../text/words.ts";
import type { Margins, Settings } from "./suite.ts";

type Entry = Readonly<Record<string, unknown>>;

const BUSY_RATE = 10;
export const AMOUNT = /^[+-]?[\d.]+[a-zµ%/]{0,5}$/i;
/** The keys of a workload or a step that decide for how long a client is held up. */
const PATIENCE_KEYS = ["timeout", "retries", "within"];
/** What version 0.10.0 wrote for a flap of any shape. */
const FLAP_WITHOUT_SHAPE = "flap [object Object]";

/** `http 2/s, 4 clients, GET POST×2, retries 2` */
export function describeLoad({ workload }: Scenario): string | undefined {
  const loads = workload.map(({ kind, run, rate, clients, fields }) => {
    if (run !== undefined) return `script, ${plural(clients, "client")}`;
    const steps = (Array.isArray(fields["steps"]) ? fields["steps"] : []) as readonly Entry[];
    const methods = steps.map(
      ({ request }) => (typeof request === "string" && /^[A-Z]+/.exec(request)?.[0]) || "other",
    );
    const mix = [...new Set(methods)]
      .sort()
      .map((method) => `${method}×${methods.filter((other) => other === method).length}`);
    const patience = [fields, ...steps].flatMap((entry) => listAmounts(entry, (key) => PATIENCE_KEYS.includes(key)));
    const parts = [
      `${kind} ${Number(countPerSecond(rate).toPrecision(4))}/s`,
      plural(clients, "client"),
      mix.join(" ").replace(/×1\b/g, ""),
      ...new Set(patience),
    ];
    return parts.filter((part) => part !== "").join(", ");
  });
  return loads.length === 0 ? undefined : loads.join("; ");
}

/** Compares two texts of {@link describeLoad}. Steps may come and go, since each has costs of its own. */
export function areSameLoads(first: string | undefined, second: string | undefined): boolean {
  const withoutSteps = (text = ""): string => text.replace(/, (?:(?:[A-Z]+|other)(?:×\d+)? ?)+(?=[,;]|$)/g, "");
  return withoutSteps(first) === withoutSteps(second);
}

/** `all, leads-to #3fa9c2` and `downtime 2s`. The arguments of a check may have a secret, so a hash stands for them. */
export function describeSettings({ input, scenario }: LoadedScenario): Pick<Settings, "checks" | "margin" | "nodes"> {
  const nameCheck = (check: unknown): string => {
    if (typeof check !== "object" || check === null) return typeof check === "string" ? check : "a function";
    const hash = createHash("sha256").update(JSON.stringify(check)).digest("hex");
    return `${Object.keys(check)[0] ?? ""} #${hash.slice(0, 6)}`;
  };
  const margins = Object.entries(input.margin ?? {}).flatMap(([metric, margin]) =>
    margin === undefined ? [] : `${metric} ${margin}`,
  );
  return {
    checks: input.checks === undefined ? undefined : [input.checks].flat().map(nameCheck).sort().join(", ") || "none",
    margin: margins.length === 0 ? undefined : margins.sort().join(", "),
    nodes: Object.fromEntries(scenario.nodeList.groups.map(({ label, ids }) => [label, ids.length])),
  };
}

/** `partition isolate at 2s for 6s` */
export function describeFaults(faults: readonly Entry[]): string {
  const texts = faults.map((fault) =>
    [fault["kind"], nameShape(fault) ?? [], listAmounts(fault, (key) => key !== "id")].flat().join(" "),
  );
  return texts.join("; ");
}

/** The `shape` of a flap is a whole partition, which has a `shape` of its own. */
function nameShape({ shape }: Entry): unknown {
  return typeof shape === "object" && shape !== null ? nameShape(shape as Entry) : shape;
}

/** Compares two texts of {@link describeFaults}. A flap that was accepted without its shape equals one of any shape. */
export function areSameFaults(first: string | undefined, second: string | undefined): boolean {
  if (first === undefined || second === undefined) return first === second;
  const withoutShapes = (text: string): string => text.replace(/(?<=^|; )flap [a-z-]+/g, FLAP_WITHOUT_SHAPE);
  const lacksShapes = first.includes(FLAP_WITHOUT_SHAPE) || second.includes(FLAP_WITHOUT_SHAPE);
  return lacksShapes ? withoutShapes(first) === withoutShapes(second) : first === second;
}

/** The groups of nodes that have more or fewer replicas than before. */
export function listResizedGroups(
  { nodes: old = {} }: Settings,
  { nodes = {} }: Settings,
): { readonly group: string; readonly before: number; readonly after: number }[] {
  return Object.entries(nodes).flatMap(([group, after]) => {
    const before = Object.hasOwn(old, group) ? (old[group] as number) : after;
    return before === after ? [] : { group, before, after };
  });
}

export function findMargins({ margin = {}, workload }: Scenario): Margins {
  const rates = workload.map(({ run, rate }) => (run === undefined ? countPerSecond(rate) : 0));
  return { own: margin, requestRate: rates.reduce((sum, rate) => sum + rate, 0) };
}

/** The margins under which a stored row was measured. Its load is known only for each kind of work. */
export function readMargins({ margin }: Settings = {}): Margins {
  const entries = (margin?.split(", ") ?? []).map((text) => {
    const [metric = "", amount = ""] = text.split(" ");
    return [metric, Number.isNaN(Number(amount)) ? amount : Number(amount)] as const;
  });
  return { own: Object.fromEntries(entries), requestRate: 0 };
}

/** The notice for a load that makes incidents slow, as the default rate does. */
export function describeBusyLoad(scenario: Scenario): string[] {
  const { requestRate } = findMargins({
    ...scenario,
    workload: scenario.workload.filter(({ fields }) => fields["rounds"] === undefined),
  });
  if (requestRate < BUSY_RATE) return [];
  return [
    `${scenario.name} sends ${Math.round(requestRate)} requests a second throughout each incident. With "rate: 1/s" in its workload, they run faster.`,
  ];
}

function countPerSecond({ count, per }: Scenario["workload"][number]["rate"]): number {
  return (count * 1_000_000) / per;
}

function listAmounts(entry: Entry, isWanted: (key: string) => boolean): string[] {
  const amounts = Object.entries(entry).flatMap(([key, value]) => {
    if (key === "for" && Array.isArray(value)) return isWanted(key) ? `for ${value.join(" to ")}` : [];
    const isAmount = typeof value === "number" || (typeof value === "string" && AMOUNT.test(value));
    return isAmount && isWanted(key) ? `${key} ${value}` : [];
  });
  return amounts.sort();
}
