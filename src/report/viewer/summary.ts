// The few controls of the summary, which is plain HTML and complete without a script.
import { plural } from "../../text/words.ts";
import { copyText } from "./actions.ts";
import { locateFolders } from "./page-folder.ts";
import type { Store } from "./store.ts";
import type { ViewState } from "./view-state.ts";

/** The filters of the differences of two runs, by the ids of their elements. */
const FILTERS = [
  ["mark", "differenceMark"],
  ["group", "differenceGroup"],
] as const;

export function connectSummary(store: Store): void {
  locateFolders();
  for (const button of document.querySelectorAll<HTMLElement>("#summary [data-copy]"))
    button.addEventListener("click", () =>
      copyText(store, document.getElementById(button.dataset["copy"] ?? "")?.textContent ?? "", "command"),
    );
  // These links change only the page, and keep the rest of the view.
  for (const page of ["summary", "timeline"] as const)
    for (const link of document.querySelectorAll<HTMLElement>(`a[href="#${page}"]`))
      link.addEventListener("click", (event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey) return;
        event.preventDefault();
        store.showPage(page);
      });
  for (const [id, field] of FILTERS) {
    const select = document.querySelector<HTMLSelectElement>(`select#${id}`);
    select?.addEventListener("change", () => store.set({ [field]: select.value || "all" }));
  }
}

export function showPage(view: ViewState): void {
  if (view.page === "summary") showChosenDifferences(view);
  if (document.body.dataset["view"] === view.page) return;
  document.body.dataset["view"] = view.page;
  for (const link of document.querySelectorAll("#views a"))
    link.setAttribute("aria-current", link.getAttribute("href") === `#${view.page}` ? "page" : "false");
}

function showChosenDifferences(view: ViewState): void {
  const [mark, group] = FILTERS.map(([id, field]) => {
    const select = document.querySelector<HTMLSelectElement>(`select#${id}`);
    if (select === null) return "";
    const isChosen = (option: HTMLOptionElement): boolean =>
      view[field] === "" ? option.defaultSelected : (option.value || "all") === view[field];
    select.selectedIndex = Math.max(0, [...select.options].findIndex(isChosen));
    return select.value;
  });
  const rows = [...document.querySelectorAll<HTMLElement>("#rows tbody tr")];
  for (const row of rows)
    row.hidden = (mark !== "" && row.dataset["mark"] !== mark) || (group !== "" && row.dataset["group"] !== group);
  const count = document.getElementById("shown");
  if (count !== null) count.textContent = plural(rows.filter(({ hidden }) => hidden !== true).length, "row");
}
