// Recognises the calls at which a fault can do most harm.
import { createNodeNames } from "../lab/scenario/check-calls.ts";
import type { Scenario } from "../lab/scenario/model.ts";
import { createStepMatcher, parseCallPattern } from "../trace/calls/pattern.ts";
import type { Step } from "../trace/calls/step.ts";
import type { Site } from "./survey.ts";

export function createImportance(scenario: Scenario): (step: Step) => Pick<Site, "isChecked" | "isEffect"> {
  const names = createNodeNames(scenario);
  // Each kind of rule has its own keys, but all name a call by the same kind of pattern.
  const checked = listTexts([scenario.checks, scenario.finally])
    .flatMap((text) => parseCallPattern(text) ?? [])
    .map((pattern) => createStepMatcher(pattern, names));
  const ofServices = scenario.catalog.decoders.flatMap(({ isForServices, protocol }) =>
    isForServices === true ? protocol : [],
  );
  return (step) => {
    const { request, protocol = "" } = step;
    if (request === undefined) return {};
    const isEffect = ofServices.includes(protocol)
      ? request.isRead !== true
      : request.change === "creates" || request.change === "adds";
    return { ...(checked.some((matches) => matches(step)) && { isChecked: true }), ...(isEffect && { isEffect }) };
  };
}

function listTexts(value: unknown): string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(listTexts) : [];
}
