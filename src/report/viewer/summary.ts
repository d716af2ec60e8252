// The few controls of the summary, which is plain HTML and complete without a script.
import { plural } from "../../text/words.ts";
import { copyText } from "./actions.ts";
import type { Store } from "./store.ts";

export function connectSummary(store: Store): void {
  for (const button of document.querySelectorAll<HTMLElement>("#summary [data-copy]"))
    button.addEventListener("click", () =>
      copyText(store, document.getElementById(button.dataset["copy"] ?? "")?.textContent ?? "", "command"),
    );
  if (store.diff === undefined) return;
  for (const id of ["mark", "group"]) document.getElementById(id)?.addEventListener("change", showChosenDifferences);
  showChosenDifferences();
}

/** Switches between the two views. */
export function showView(isTimeline: boolean): void {
  const view = isTimeline ? "timeline" : "summary";
  if (document.body.dataset["view"] === view) return;
  document.body.dataset["view"] = view;
  for (const link of document.querySelectorAll("#views a"))
    link.setAttribute("aria-current", link.getAttribute("href") === `#${view}` ? "page" : "false");
}

function showChosenDifferences(): void {
  const [mark, group] = ["mark", "group"].map((id) => document.querySelector<HTMLSelectElement>(`#${id}`)?.value ?? "");
  const rows = [...document.querySelectorAll<HTMLElement>("#rows tbody tr")];
  for (const row of rows)
    row.hidden = (mark !== "" && row.dataset["mark"] !== mark) || (group !== "" && row.dataset["group"] !== group);
  const count = document.getElementById("shown");
  if (count !== null) count.textContent = plural(rows.filter(({ hidden }) => hidden !== true).length, "row");
}
