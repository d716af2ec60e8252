import { expect, it } from "vitest";
import { formatLink, listChangedFields, parseLink } from "../../src/report/viewer/link.ts";
import { PLAIN_VIEW, type ViewState } from "../../src/report/viewer/view-state.ts";

const PLACE = { page: "timeline", cursor: 10_642_000, range: { from: 9_700_000, to: 11_200_000 } } as const;
const CHOSEN: ViewState = {
  ...PLACE,
  selection: { by: "entry", index: 3 },
  query: "n1->n3 50% & more",
  axis: "hlc",
  activeRun: 1,
  showsHeartbeats: true,
  hiddenGroups: [],
  hiddenMatches: ["log", "state"],
  tab: "variables",
  pane: "events",
  request: 4,
  span: 17,
  requestQuery: "POST /a?b=c#d",
  requestGroup: 2,
  variableQuery: "term",
  showsOnlyDifferences: true,
  variable: 'peers["a,b"]',
  variableLanes: ['peers["a,b"]', "role"],
  ruler: [5, 2],
  showsAllNodes: false,
  pinnedNodes: ["n-1"],
  openNodes: [],
  differenceMark: "1",
  differenceGroup: "all",
};

it("stores every field of a view", () => {
  expect(listChangedFields(PLAIN_VIEW, CHOSEN).sort()).toEqual(Object.keys(PLAIN_VIEW).sort());
  for (const view of [CHOSEN, { ...CHOSEN, page: "summary" as const }])
    expect(parseLink(formatLink(view, PLAIN_VIEW))).toEqual(view);
});

it("leaves out what is as the page opens", () => {
  expect(formatLink({ ...PLAIN_VIEW, ...PLACE }, PLAIN_VIEW)).toBe("#t=10642000&z=9700000-11200000");
  expect(formatLink({ ...PLAIN_VIEW, ...PLACE, axis: "hlc" }, PLAIN_VIEW)).toBe("#t=10642000&z=9700000-11200000&x=hlc");
});

it("reads the links of version 0.12", () => {
  expect(parseLink("#t=10642000&z=9700000-11200000&sel=e812&f=a%20b&x=order&in=b")).toEqual({
    ...PLACE,
    selection: { by: "record", index: 812 },
    query: "a b",
    axis: "order",
    activeRun: 1,
  });
});

it("reads times with units, and leaves out what it does not understand", () => {
  expect(parseLink("#t=12.345s")).toEqual({ page: "timeline", cursor: 12_345_000 });
  expect(parseLink("#t=500ms")).toEqual({ page: "timeline", cursor: 500_000 });
  expect(parseLink("#t=x&z=5&sel=812&f=%E0%A4%A&in=constructor")).toEqual({ page: "timeline" });
  expect(parseLink("#constructor")).toEqual({ page: "summary" });
});
