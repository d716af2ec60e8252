// The script of a page. It unpacks the model, and renders the panes whenever the store changes.
//
// `store.ts` has the shared state, and `panes` has one Preact component for each pane. The lanes are a canvas, which `timeline.ts` draws.
import { render } from "preact";
import { readBlock, readData } from "../packed/read-block.ts";
import type { RequestTable } from "../requests/request-table.ts";
import { createActions } from "./actions.ts";
import { listenToKeys } from "./keys.ts";
import { withLogLines } from "./log-lines.ts";
import { HeaderActions } from "./panes/header-actions.tsx";
import { TimelineView } from "./panes/timeline-view.tsx";
import { RequestIndex } from "./request-index.ts";
import { Store } from "./store.ts";
import { connectSummary, showPage } from "./summary.ts";
import { readScheme } from "./theme.ts";
import { unpacked } from "./unpack.ts";

async function loadStore(): Promise<Store> {
  const hasRequests = document.getElementById("request-data") !== null;
  const [page, requests] = await Promise.all([
    unpacked("data").then(readBlock),
    hasRequests
      ? unpacked("request-data").then((bytes) => new RequestIndex(readData(bytes) as RequestTable))
      : undefined,
  ]);
  return new Store("runs" in page || requests === undefined ? page : withLogLines(page, requests), requests);
}

async function start(timeline: HTMLElement, header: HTMLElement): Promise<void> {
  const store = await loadStore();
  const actions = createActions(store);
  let isPending = false;
  const update = (): void => {
    isPending = false;
    store.address.follow(store.view, store.player);
    showPage(store.view);
    render(<HeaderActions store={store} actions={actions} />, header);
    if (store.view.page === "timeline") render(<TimelineView store={store} actions={actions} />, timeline);
  };
  store.onChange = () => {
    if (!isPending) queueMicrotask(update);
    isPending = true;
  };
  timeline.replaceChildren();
  connectSummary(store);
  listenToKeys(store, actions);
  addEventListener("hashchange", () => store.readAddress());
  for (const query of ["(prefers-color-scheme: dark)", "(forced-colors: active)"])
    matchMedia(query).addEventListener("change", () => store.setScreen({ scheme: readScheme() }));
  store.readAddress();
  await store.loading;
  update();
  document.documentElement.dataset["ready"] = "yes";
}

const timeline = document.getElementById("timeline") as HTMLElement;
start(timeline, document.getElementById("actions") as HTMLElement).catch((error: unknown) => {
  timeline.textContent = `This browser cannot show the timeline: ${error instanceof Error ? error.message : String(error)}`;
});
