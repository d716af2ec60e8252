// The files that the page exports, and the commands for the formats that need the trace.
import { shellWord } from "../../results/replay-line.ts";
import { formatSeconds } from "../../text/units.ts";
import { renderTextTimeline } from "../exports/text-picture.ts";
import { locateFolder } from "./page-folder.ts";
import { pictureOf } from "./save-picture.ts";
import type { Store } from "./store.ts";
import { windowLines } from "./window-records.ts";

/** How long the browser may take to fetch a file from its address. */
const KEPT_MS = 60_000;

export type SavedFile = "picture" | "overview" | "records" | "letters";

export function formatExportCommand({ diff, run, view, window }: Store, format: string): string {
  // A server does not tell where the run's folder is on the reader's machine.
  const folder = diff?.labels[view.activeRun] ?? locateFolder(run.model.folderHref ?? ".") ?? "FOLDER";
  const range = `--from ${Math.floor(window.from) / 1_000_000}s --to ${Math.ceil(window.to) / 1_000_000}s`;
  return `faultline report ${shellWord(folder)} --format ${format} ${range}`;
}

export function saveFile(store: Store, file: SavedFile): void {
  const { model, timeline } = store.run;
  const slice = { from: Math.floor(store.window.from), to: Math.ceil(store.window.to) };
  const range = `${formatSeconds(slice.from).replace(" s", "")}-${formatSeconds(slice.to).replace(" s", "s")}`;
  switch (file) {
    case "picture": {
      if (timeline === undefined) return;
      const title = `${model.scenario}, seed ${model.seed}: ${formatSeconds(slice.from)} to ${formatSeconds(slice.to)}`;
      const caption = { title, words: model.headline, foot: [`Faultline · ${model.replay}`] };
      pictureOf(timeline.canvas, caption, timeline.theme).toBlob((blob) => {
        if (blob === null) store.notify("This browser cannot save the picture.");
        else download(store, blob, `${range}.png`);
      }, "image/png");
      return;
    }
    case "overview":
      return download(store, new Blob([model.overview ?? ""], { type: "image/svg+xml" }), "overview.svg");
    case "records":
      return download(
        store,
        new Blob([windowLines(model, slice)], { type: "application/x-ndjson" }),
        `${range}.ndjson`,
      );
    case "letters":
      return download(store, new Blob([renderTextTimeline(model, slice)], { type: "text/markdown" }), `${range}.md`);
  }
}

function download(store: Store, blob: Blob, ending: string): void {
  const { scenario, seed } = store.run.model;
  const link = document.createElement("a");
  link.href = URL.createObjectURL(blob);
  link.download = `${`${scenario}-${seed}`.replace(/[^\w.-]+/g, "_").slice(0, 80)}-${ending}`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), KEPT_MS);
  store.notify(`Saved as ${link.download}.`);
}
