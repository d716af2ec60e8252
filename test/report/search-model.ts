import type { ReportModel } from "../../src/report/model/model.ts";
import { EventList } from "../../src/report/viewer/event-list.ts";
import { RunEvents, type RunEvent } from "../../src/report/viewer/run-events.ts";
import type { SearchedRun } from "../../src/report/viewer/search-words.ts";
import { searchRun, type SearchResult } from "../../src/report/viewer/search.ts";

export type Found = SearchResult & { readonly found: readonly RunEvent[] };

/** Searches a model, and adds the rows that the list would show. */
export function searchModel(model: ReportModel, query: string, more: Pick<SearchedRun, "own" | "bodies"> = {}): Found {
  const events = new RunEvents(model);
  const result = searchRun({ model, events, ...more }, query);
  const list = new EventList({ model, events }, result.messages, result.places);
  return { ...result, found: Array.from({ length: list.length }, (_, index) => events.ofKey(list.keyAt(index))) };
}
