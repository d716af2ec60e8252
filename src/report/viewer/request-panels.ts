import type { RequestTable } from "../requests/request-table.ts";
import { LogList } from "./log-list.ts";
import { RequestIndex } from "./request-index.ts";
import { RequestList } from "./request-list.ts";
import type { PageView } from "./viewed-page.ts";
import { Waterfall } from "./waterfall.ts";

/** Connects the request list, the waterfall and the logs with each other and with the cursor. @returns what follows each frame. */
export function joinRequests(table: RequestTable, view: PageView): () => void {
  const index = new RequestIndex(table);
  const { spans, lines, requests } = table;
  const create = <Panel>(id: string, make: (box: HTMLElement) => Panel): Panel | undefined => {
    const box = document.getElementById(id);
    return box === null ? undefined : make(box);
  };
  let cursor = NaN;
  const open = (request: number): void => {
    waterfall?.show(request);
    waterfall?.showCursor(view.cursor);
    logs?.showRequest(request);
  };
  const select = (request: number): void => {
    list?.select(request);
    open(request);
  };
  const goToSpan = (span: number): void => {
    view.select(spans.record[span] as number);
    view.goTo(spans.start[span] as number);
  };
  const chooseRequest = (request: number): void => {
    goToSpan(index.spansOf(request).first);
    open(request);
  };
  const chooseLine = (line: number): void => {
    view.goTo(lines.time[line] as number);
    if (lines.request[line] !== -1) select(lines.request[line] as number);
  };
  const list = create("request-rows", (box) => new RequestList(box, index, chooseRequest));
  const waterfall = create("fall-rows", (box) => new Waterfall(box, index, goToSpan));
  const logs = create("log-rows", (box) => new LogList(box, index, chooseLine));
  select(table.selected);
  // A time on the first screen moves the cursor through the address. Its request is that of its row's column.
  for (const link of document.querySelectorAll<HTMLAnchorElement>('.race a[href^="#t="]'))
    link.addEventListener("click", () => {
      const letter = findLetter(link);
      const request = Array.from(requests.letters).findIndex((_, i) =>
        index.text(requests.letters, i).includes(letter),
      );
      if (letter !== "" && request >= 0) select(request);
      document.getElementById("requests")?.scrollIntoView();
    });
  return () => {
    if (cursor === view.cursor) return;
    cursor = view.cursor;
    waterfall?.showCursor(cursor);
    logs?.showCursor(cursor);
  };
}

function findLetter(link: HTMLElement): string {
  const column = link.closest("tr")?.querySelector(".step")?.closest("td")?.cellIndex ?? -1;
  return link.closest("table")?.rows[0]?.cells[column]?.querySelector(".chip")?.textContent ?? "";
}
