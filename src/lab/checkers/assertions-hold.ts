import { ASSERTIONS_HOLD } from "../../results/properties.ts";
import type { Violation, ViolationStep } from "../../results/verdict.ts";
import { formatSeconds } from "../../text/units.ts";
import { truncate } from "../../trace/decoder.ts";
import type { PointRecord } from "../../trace/record.ts";
import type { Assumption } from "./assumption.ts";
import { defineChecker } from "./checker.ts";
import { textOf } from "./views/fields.ts";

const HEADLINE_MAX = 110;

const KEEPS_DATA: Assumption = {
  text: "For the assertions of Faultline's own components: disks and stores keep what they have acknowledged.",
  brokenBy: ["wipe", "disk-damage", "disk-error", "lost-writes", "two-primaries", "removal"],
  isExpected: true,
};

/** `say` continues the name of a node. */
const REPORT_WORDS = {
  agree: {
    headline: (key: string) => `Two reports of "${key}" differ`,
    say: (key: string, value: string) => `reports ${value} as ${key}`,
    expected: (first: string) => first,
  },
  exclusive: {
    headline: (key: string) => `An earlier tenure acted on "${key}" again`,
    say: (key: string, value: string) => `acts on ${key} in tenure ${value}`,
    expected: (first: string) => `tenure ${first}, or a new one`,
  },
  monotonic: {
    headline: (key: string) => `"${key}" has fallen`,
    say: (key: string, value: string) => `reports ${value} as ${key}`,
    expected: (first: string) => `at least ${first}`,
  },
};

export const assertionsHold = defineChecker(ASSERTIONS_HOLD, {
  title: "The programs' own assertions hold",
  rule: "No assertion in the code of a program fails.",
  details: [
    "That covers always, unreachable, agree, exclusive and monotonic, the assertions that a command writes to its file, and a node:assert or console.assert of a node's own files, also if its error is caught.",
    "An assertion whose condition or value cannot be read leaves the run inconclusive.",
  ],
  assumptions: [KEEPS_DATA],
  triggers: ["point:assertion.broken", "point:assertion.unreadable", "state:process"],
  create(context) {
    const { allowErrors, nodes } = context.run;
    const allowed = typeof allowErrors === "object" ? allowErrors : [];
    const members = new Set(nodes.flatMap(({ id, role }) => (role === "node" ? id : [])));
    /** The failures of `node:assert`. One that ends its process is reported as that crash. */
    let thrown: PointRecord[] = [];
    let unreadable: PointRecord | undefined;
    const end = (): void => {
      for (const record of thrown.splice(0)) context.violated(describe(record));
      if (unreadable === undefined) return;
      const { node, time, fields } = unreadable;
      const call = `${textOf(fields["kind"])} "${textOf(fields["name"])}" of ${node} at ${formatSeconds(time)}`;
      context.inconclusive(`the ${call} cannot be judged, because ${textOf(fields["problem"])}`);
    };
    return {
      end,
      on(record) {
        if (record.kind === "state" && record.fields["reason"] === "uncaught") {
          const error = textOf(record.fields["error"]).replace(/\s+/g, " ");
          const isCause = ({ node, fields }: PointRecord): boolean =>
            node === record.node && error.includes(truncate(textOf(fields["name"]), 30).replace(/…$/, ""));
          thrown = thrown.filter((one) => !isCause(one));
        }
        // A program may publish a point of this name itself.
        if (record.kind !== "point" || record.fields["site"] === undefined) return;
        if (record.name === "assertion.unreadable") return void (unreadable ??= record);
        // A client or a final check that catches its own assertion tries again.
        const isExempt = allowErrors === true || allowed.some((text) => textOf(record.fields["name"]).includes(text));
        const exposures =
          record.fields["isOfComponent"] === true
            ? [{ assumption: KEEPS_DATA, nodes: nodes.map(({ id }) => id), from: 0 }]
            : [];
        if (record.fields["kind"] !== "assert") context.violated(describe(record), ...exposures);
        else if (members.has(record.node) && !isExempt) thrown.push(record);
      },
    };
  },
});

/** Its site is the number that the run has given its assertion. `properties.ts` names it. */
function describe(broken: PointRecord): Violation {
  const { id: record, time, node, fields } = broken;
  const kind = textOf(fields["kind"]);
  const name = textOf(fields["name"]);
  const values = textOf(fields["values"]);
  const common = { record, time, site: textOf(fields["site"]), facts: { check: name, assertion: kind } };
  const step = { record, time, node, hasCode: true, isBad: true } as const;
  if (fields["firstNode"] !== undefined) return { ...common, ...describeReports(broken, step) };
  const verb = kind === "unreachable" ? "reaches" : "breaks";
  const withValues = values === "" ? "" : ` with ${values}`;
  const exemption = `If it only refuses bad input, this line of the scenario turns it off: allowErrors: [${JSON.stringify(name.slice(0, 60))}]`;
  return {
    ...common,
    nodes: [node],
    headline: truncate(
      `${kind === "unreachable" ? "Unreachable code ran" : "An assertion failed"}: ${name}`,
      HEADLINE_MAX,
    ),
    message: `${node} ${kind === "unreachable" ? "reached" : "broke"} "${name}" at ${formatSeconds(time)}${withValues}`,
    expected: kind === "unreachable" ? "that line never runs" : "the assertion holds",
    observed: values === "" ? `"${name}"` : `"${name}" with ${values}`,
    steps: [{ ...step, text: `${node} ${verb} "${name}"${withValues}.`, label: "breaks an assertion" }],
    ...(kind === "assert" && { hint: exemption }),
  };
}

/** Two reports that contradict each other. */
function describeReports(
  { time, node, fields }: PointRecord,
  step: Omit<ViolationStep, "text" | "label">,
): Omit<Violation, "record" | "time"> {
  const words = REPORT_WORDS[textOf(fields["kind"]) as keyof typeof REPORT_WORDS];
  const key = textOf(fields["name"]);
  const value = textOf(fields["values"]);
  const other = textOf(fields["firstNode"]);
  const first = textOf(fields["firstValue"]);
  const since = Number(fields["firstTime"]);
  const earlier = `${other} ${words.say(key, first)}`;
  const later = `${node} ${words.say(key, value)}`;
  const label = (own: string): string => (fields["kind"] === "exclusive" ? `acts in tenure ${own}` : `reports ${own}`);
  // The earlier report has no record, which would order it within one moment.
  const steps: ViolationStep[] =
    since >= time
      ? [{ ...step, text: `${earlier}, and then ${later}.`, label: label(value) }]
      : [
          { record: -1, time: since, node: other, text: `${earlier}.`, label: label(first) },
          { ...step, text: `${later}.`, label: label(value) },
        ];
  const message =
    fields["kind"] === "exclusive"
      ? `${other} acted on "${key}" in tenure ${first} at ${formatSeconds(since)}, but ${node} did so in the earlier tenure ${value} at ${formatSeconds(time)}`
      : `${other} reported ${first} as "${key}" at ${formatSeconds(since)}, but ${node} reported ${value} at ${formatSeconds(time)}`;
  return {
    nodes: [...new Set([other, node])],
    headline: truncate(words.headline(key), HEADLINE_MAX),
    message,
    expected: words.expected(first),
    observed: value,
    steps,
  };
}
