import { expect, it } from "vitest";
import { createCatalog } from "../../src/catalog/catalog.ts";
import { describeViolation } from "../../src/results/headline.ts";
import type { Verdict } from "../../src/results/verdict.ts";

const nodes = [{ id: "c1", program: "client.js", role: "client", config: {} }] as const;

function violated(checker: string, message: string, more: object = {}): Verdict {
  const violation = {
    record: 1,
    time: 1,
    nodes: ["c1"],
    message,
    expected: "exit code 0",
    observed: "exited with code 1",
  };
  return {
    checker,
    invariant: "",
    rule: "",
    title: "All is well",
    verdict: "violated",
    judged: 1,
    violation: { ...violation, ...more },
  };
}

it("has a headline for every built-in rule", () => {
  expect(createCatalog().checkers.filter(({ headline }) => headline === undefined)).toEqual([]);
});

it.each([
  [
    "clients-succeed",
    'The script of c1 exited with code 1 at 1 s. Its last lines: "start", "never shown: 2 3 4"',
    {},
    'client.js failed: "never shown: 2 3 4"',
  ],
  [
    "clients-succeed",
    "The script of c1 exited with code 1 at 1 s. It printed nothing.",
    {},
    "client.js exited with code 1",
  ],
  [
    "clients-succeed",
    "The script of c1 died of an uncaught error (Error: no rows) at 1.000 s. It printed nothing.",
    {},
    'client.js failed: "Error: no rows"',
  ],
  [
    "clients-succeed",
    "GET /a got 500; expected 2xx. No fault acted.",
    { expected: "2xx" },
    "GET /a got 500; expected 2xx",
  ],
  [
    "finally",
    'The final check c.js failed: it exited with code 1. Its last lines: "1 invoice was never sent: id 9", "}"',
    {},
    "1 invoice was never sent: id 9",
  ],
  [
    "finally",
    "",
    { facts: { check: "SELECT n" }, observed: "it returned 3; expected 4" },
    "The final check SELECT n failed: it returned 3; expected 4",
  ],
  ["no-uncaught-exception", "", { observed: "TypeError: x is null\n  more" }, "c1 threw TypeError: x is null"],
  [
    "own-rule",
    `n2 became role=leader at 33.350 s while n1 still was, because ${"long ".repeat(12)}`,
    {},
    "n2 became role=leader at 33.350 s while n1 still was",
  ],
])("says what went wrong under %s: %s", (checker, message, more, headline) => {
  expect(describeViolation(violated(checker, message, more), { nodes })).toBe(headline);
});

it("quotes nothing of the run on a bare page", () => {
  const verdict = violated("finally", 'Its last line: "card 4242"');
  expect(describeViolation({ ...verdict, headline: "A final check failed" }, { nodes }, { isBare: true })).toBe(
    "A final check failed",
  );
  expect(describeViolation(verdict, { nodes }, { isBare: true })).not.toContain("4242");
});

it("keeps the answer and what was expected, however long a request and its answer are", () => {
  const request = "POST /hub/api/users/u7bbd63fc-0280-4e8a-b19b-7bc511e904c0";
  const observed = `403 {"message": "Missing credentials. ${"It needs more scopes. ".repeat(9)}"}`;
  const verdict = violated("clients-succeed", `${request} got ${observed}; expected 201.`, {
    expected: "201",
    observed,
  });
  expect(describeViolation(verdict, { nodes })).toMatch(
    /^POST \/hub\/api\/users\/u7bbd63fc… got 403 {"message": "Missing credentials\. It needs .*…; expected 201$/,
  );
});
