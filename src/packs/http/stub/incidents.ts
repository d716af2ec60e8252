// What an outside API does in production, beyond the incidents of any dependency.
import type { PackIncident } from "../../../lab/pack/incident-kind.ts";

const programs = ["http-stub"];

export const STUB_INCIDENTS: readonly PackIncident[] = [
  {
    programs,
    kind: "errors",
    name: "{target} answers 503",
    title: "{victim} answers 503 for {length}",
    families: ["errors"],
    length: "breaker",
    faults: ({ victim, length }) => [{ kind: "stub-errors", node: victim, status: 503, for: length }],
  },
  {
    programs,
    kind: "rate-limit",
    name: "{target} answers 429",
    title: "{victim} answers 429 for {length}",
    families: ["errors"],
    length: "breaker",
    faults: ({ victim, length }) => [{ kind: "stub-rate-limit", node: victim, retryAfter: "3s", for: length }],
    unless: "{target} has no rate limit",
  },
];
