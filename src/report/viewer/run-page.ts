import type { ReportModel } from "../model/model.ts";
import type { RequestTable } from "../requests/request-table.ts";
import { write } from "./elements.ts";
import { Frame } from "./frame.ts";
import { joinRequests } from "./request-panels.ts";
import { Save } from "./save.ts";
import type { ViewedPage } from "./viewed-page.ts";
import { nextFinding, stepToCause, type Stop } from "./cone.ts";

/** The page of one run: beside its timeline the whole run, findings to walk through, and files to save. */
export function runPage(model: ReportModel, requests?: RequestTable): ViewedPage {
  const states = stopsOf(model);
  return {
    runs: [model],
    window: model.window,
    cursor: model.cursor,
    shared: 0,
    axes: model.stamps.at.length > 0 ? ["time", "order", "hlc"] : ["time", "order"],
    stops: (kind, order) => [kind === "states" ? states : order().times],
    join(view) {
      const { window, panes } = view;
      const { selection } = panes[0];
      const whole = document.querySelector<HTMLElement>(".whole");
      const frame = whole === null ? undefined : new Frame(model, whole, (from, to) => window.show(from, to));
      const save = new Save(model, view);
      const followCursor = requests && joinRequests(requests, view);
      if (requests !== undefined) frame?.addCursor((at) => view.goTo(at));
      const stopAt = (stop: Stop | undefined): void => {
        if (stop === undefined) return;
        view.select(stop.record);
        view.goTo(stop.time);
        if (stop.says !== "") write("says", stop.says);
      };
      return {
        acts: {
          "next-violation": () => stopAt(nextFinding(model, view.cursor, 1)),
          "previous-violation": () => stopAt(nextFinding(model, view.cursor, -1)),
          cause: () => stopAt(stepToCause(model, selection.record, selection.coneOf(selection.record, window.to))),
          fault: () => {
            const before = model.faults.map(({ from }) => from).findLast((from) => from < view.cursor);
            if (before !== undefined) view.goTo(before);
          },
          save: () => save.toggle(),
        },
        drawn: () => {
          frame?.show(window.from, window.to);
          frame?.showCursor(view.cursor);
          followCursor?.();
          save.show(window.from, window.to);
        },
      };
    },
  };
}

/** Moments at which something changed: where the arrow keys stop. */
function stopsOf({ nodes, faults, writeRows }: ReportModel): Float64Array {
  const writers = writeRows.flatMap(({ spans }) => spans);
  const stops = new Set([...faults.flatMap(({ from, to }) => [from, to]), ...writers.map(({ from }) => from)]);
  for (const { states, process } of nodes) {
    for (const { bands } of states) for (const band of bands) if (band.isShown) stops.add(band.from);
    for (const span of process) stops.add(span.from).add(span.to);
  }
  return Float64Array.from(stops).sort();
}
