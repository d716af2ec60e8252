import { readAccount } from "../../results/account.ts";
import { describeViolation } from "../../results/headline.ts";
import type { RunResult } from "../../results/result.ts";
import type { ReportModel } from "./model.ts";

/**
 * Omits every text that may quote a body, a parameter, an answer or a printed line. Messages, points and calls keep their
 * kinds, and findings their rules.
 */
export function stripModel(model: ReportModel, result: RunResult): ReportModel {
  const violated = readAccount(result)?.main;
  const { findings, rules, faults, messageTypes, points, operationWords, effects, outcome } = model;
  return {
    ...model,
    headline: violated === undefined ? model.headline : describeViolation(violated, result, { isBare: true }),
    lede:
      outcome === "holds" && result.row?.excess === undefined
        ? model.lede
        : "This page omits source code, bodies and parameters.",
    figures: model.figures.map((figure) => ({ ...figure, name: figure.name.replace(/\?\S*/, "") })),
    story: [],
    test: undefined,
    reactions: [],
    cited: model.cited.map((cited) => ({ ...cited, text: "" })),
    notes: [],
    findings: findings.map(({ checker, title, rule, time, nodes, record }) => {
      return { checker, title, rule, time, nodes, record, message: title, expected: "", observed: "" };
    }),
    rules: rules.map((rule) => (rule.verdict === "not-exercised" ? rule : { ...rule, reason: "" })),
    faults: faults.map((fault) => ({ ...fault, words: fault.kind })),
    messageTypes: messageTypes.map((type) => ({ ...type, name: type.one })),
    points: { ...points, texts: points.texts.map((text) => text.split(" ", 1).join("")) },
    operationWords: operationWords.map((text) => text.split(/[=?]/, 1).join("")),
    effects: effects.map((effect) => ({ ...effect, key: "" })),
  };
}
