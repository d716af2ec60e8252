import { shellWord } from "../../trace/replay-line.ts";
import { formatSeconds } from "../../trace/units.ts";
import { renderTextTimeline } from "../exports/text-picture.ts";
import type { ReportModel } from "../model/model.ts";
import { copy, write } from "./elements.ts";
import { pictureOf } from "./save-picture.ts";
import type { PageView } from "./viewed-page.ts";
import { windowLines } from "./window-records.ts";

const KEPT_MS = 60_000;

/** The panel that saves what the page shows: each button a file, and the commands for what needs the trace. */
export class Save {
  readonly #model: ReportModel;
  readonly #view: PageView;
  readonly #panel: HTMLElement | null;

  constructor(model: ReportModel, view: PageView) {
    this.#model = model;
    this.#view = view;
    this.#panel = document.getElementById("save");
    this.#panel?.addEventListener("keydown", (event) => {
      if (event.key === "Escape") this.toggle();
    });
    for (const button of document.querySelectorAll<HTMLElement>("[data-save]"))
      button.addEventListener("click", () => this.#save(button.dataset["save"] ?? ""));
    for (const button of document.querySelectorAll<HTMLElement>("[data-copy]"))
      button.addEventListener("click", () =>
        copy(document.getElementById(button.dataset["copy"] ?? "")?.textContent ?? "", () =>
          write("live", "The command is copied."),
        ),
      );
  }

  /** Opens the panel, or closes it; the keyboard is then at its name. */
  toggle(): void {
    this.#panel?.toggleAttribute("open");
    this.#panel?.querySelector("summary")?.focus();
  }

  show(from: number, to: number): void {
    const { scenario, seed } = this.#model;
    const span = `--from ${String(Math.floor(from) / 1_000_000)}s --to ${String(Math.ceil(to) / 1_000_000)}s`;
    for (const format of ["chrome-trace", "shiviz"])
      write(`for-${format}`, `faultline report ${shellWord(`reports/${scenario}-${seed}`)} --format ${format} ${span}`);
  }

  #save(what: string): void {
    const model = this.#model;
    const { window, panes } = this.#view;
    const slice = { from: Math.floor(window.from), to: Math.ceil(window.to) };
    const span = `${formatSeconds(slice.from).replace(" s", "")}-${formatSeconds(slice.to).replace(" s", "s")}`;
    switch (what) {
      case "picture":
        // The last request may not be drawn yet.
        this.#view.draw();
        pictureOf(panes[0].timeline.canvas, captionOf(model, slice, panes[0].timeline.hidden)).toBlob((blob) => {
          if (blob === null) write("says", "This browser makes no picture of what it has drawn.");
          else this.#give(blob, `${span}.png`);
        }, "image/png");
        break;
      case "overview": {
        const svg = document.querySelector(".whole>svg");
        if (svg === null) return;
        const xml = `<?xml version="1.0" encoding="UTF-8"?>\n${new XMLSerializer().serializeToString(svg)}\n`;
        this.#give(new Blob([xml], { type: "image/svg+xml" }), "overview.svg");
        break;
      }
      case "records":
        this.#give(new Blob([windowLines(model, slice)], { type: "application/x-ndjson" }), `${span}.ndjson`);
        break;
      case "letters":
        this.#give(new Blob([renderTextTimeline(model, slice)], { type: "text/markdown" }), `${span}.md`);
    }
  }

  /** Hands a file to the reader: a link to it is followed, and let go of once the browser has it. */
  #give(blob: Blob, ending: string): void {
    const { scenario, seed } = this.#model;
    const link = document.createElement("a");
    link.href = URL.createObjectURL(blob);
    link.download = `${`${scenario}-${seed}`.replace(/[^\w.-]+/g, "_").slice(0, 80)}-${ending}`;
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), KEPT_MS);
    write("says", `Saved as ${link.download}.`);
    write("live", `Saved as ${link.download}.`);
  }
}

function captionOf(
  { scenario, seed, headline, replay }: ReportModel,
  { from, to }: { readonly from: number; readonly to: number },
  hidden: string,
): { readonly title: string; readonly words: string; readonly foot: readonly string[] } {
  return {
    title: `${scenario}, seed ${seed}: ${formatSeconds(from)} to ${formatSeconds(to)}`,
    words: headline,
    foot: [hidden, `Faultline · ${replay}`],
  };
}
