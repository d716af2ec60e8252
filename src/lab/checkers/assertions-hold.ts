import { ASSERTIONS_HOLD } from "../../results/properties.ts";
import type { Violation, ViolationStep } from "../../results/verdict.ts";
import { formatSeconds } from "../../text/units.ts";
import { truncate } from "../../trace/decoder.ts";
import type { PointRecord } from "../../trace/record.ts";
import { defineChecker } from "./checker.ts";
import { textOf } from "./views/fields.ts";

const HEADLINE_MAX = 110;

export const assertionsHold = defineChecker(ASSERTIONS_HOLD, {
  title: "The programs' own assertions hold",
  rule: "No assertion in the code of a program fails.",
  details: [
    "That covers always, unreachable and agree, and a node:assert or console.assert of a node's own files, also if its error is caught.",
  ],
  triggers: ["point:assertion.broken", "state:process"],
  create(context) {
    const { allowErrors, nodes } = context.run;
    const allowed = typeof allowErrors === "object" ? allowErrors : [];
    const members = new Set(nodes.flatMap(({ id, role }) => (role === "node" ? id : [])));
    /** The failures of `node:assert`. One that ends its process is reported as that crash. */
    let thrown: PointRecord[] = [];
    const end = (): void => {
      for (const record of thrown.splice(0)) context.violated(describe(record));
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
        // A client or a final check that catches its own assertion tries again.
        const isExempt = allowErrors === true || allowed.some((text) => textOf(record.fields["name"]).includes(text));
        if (record.fields["kind"] !== "assert") context.violated(describe(record));
        else if (members.has(record.node) && !isExempt) thrown.push(record);
      },
    };
  },
});

function describe({ id: record, time, node, fields }: PointRecord): Violation {
  const kind = textOf(fields["kind"]);
  const name = textOf(fields["name"]);
  const values = textOf(fields["values"]);
  const facts = { check: textOf(fields["site"]), assertion: kind };
  const common = { record, time, facts };
  const step = { record, time, node, hasCode: true, isBad: true } as const;
  if (kind === "agree") {
    const other = textOf(fields["firstNode"]);
    const first = textOf(fields["firstValue"]);
    const since = Number(fields["firstTime"]);
    const steps: ViolationStep[] = [
      {
        record: -1,
        time: since,
        node: other,
        text: `${other} reports ${first} as ${name}.`,
        label: `reports ${first}`,
      },
      { ...step, text: `${node} reports ${values} as ${name}.`, label: `reports ${values}` },
    ];
    return {
      ...common,
      nodes: [...new Set([other, node])],
      headline: truncate(`Two reports of "${name}" differ`, HEADLINE_MAX),
      message: `${other} reported ${first} as "${name}" at ${formatSeconds(since)}, but ${node} reported ${values} at ${formatSeconds(time)}`,
      expected: first,
      observed: values,
      steps,
    };
  }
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
