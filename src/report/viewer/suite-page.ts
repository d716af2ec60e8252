// The script of the page of many runs: filters, commands, arrow keys and the theme. It writes only `textContent`, so no text of a run can
// become markup. `suite/table-html.ts` describes the attributes by which it filters.
import { restoreTheme, switchTheme } from "./chosen-theme.ts";
import { locateFolders } from "./page-folder.ts";

const COPIED_MS = 1_500;

const one = (selector: string, root: ParentNode = document): HTMLElement | null => root.querySelector(selector);
const all = (selector: string, root: ParentNode = document): HTMLElement[] => [
  ...root.querySelectorAll<HTMLElement>(selector),
];
const input = one(".field input") as HTMLInputElement;

/** What the reader has chosen. The address has it as `#verdict=failed&f=redis`. */
interface Filters {
  readonly verdict: string;
  readonly query: string;
}

/** The folds that the query has opened. */
const revealed = new Set<HTMLDetailsElement>();
let filters: Filters = { verdict: "", query: "" };

function readAddress(): void {
  const given = new URLSearchParams(location.hash.slice(1));
  const verdict = all("[data-filter]").find(({ dataset }) => dataset["filter"] === given.get("verdict"))?.dataset[
    "filter"
  ];
  show({ verdict: verdict ?? "", query: given.get("f") ?? "" });
}

function choose(change: Partial<Filters>): void {
  // Each further letter of the query replaces the entry of the first.
  const isTyping = change.query !== undefined && filters.query !== "";
  show({ ...filters, ...change });
  const given = Object.entries({ verdict: filters.verdict, f: filters.query }).filter(([, value]) => value !== "");
  const hash = `#${new URLSearchParams(given).toString()}`;
  if (hash !== (location.hash || "#")) history[isTyping ? "replaceState" : "pushState"](null, "", hash);
}

function show(chosen: Filters): void {
  const { verdict, query } = (filters = chosen);
  const words = query.toLowerCase().split(" ").filter(Boolean);
  if (input.value !== query) input.value = query;
  for (const element of all("[data-text]")) {
    const { text = "", verdicts } = element.dataset;
    const hasVerdict = verdict === "" || verdicts === undefined || verdicts.split(" ").includes(verdict);
    element.hidden = !hasVerdict || !words.every((word) => text.includes(word));
  }
  for (const group of all("[data-group]"))
    group.hidden = all("[data-text]", group).every(({ hidden }) => hidden === true);
  const matches = revealMatches(words.length > 0);
  const below = matches === 0 ? "" : ` The lists below have ${matches === 1 ? "1 match" : `${matches} matches`}.`;
  for (const table of all(".table"))
    (one(".no-match", table) as HTMLElement).textContent =
      one("[data-group]", table)?.hidden === true
        ? `No rows${below && " of this table"} match this filter.${below}`
        : "";
  for (const button of all("[data-filter]"))
    button.setAttribute("aria-pressed", String(button.dataset["filter"] === verdict));
  (one("main") as HTMLElement).dataset["verdict"] = verdict;
  closeCommand();
}

/** Opens the folds in which the query has found something, and closes them again without it. @returns the number of those matches. */
function revealMatches(hasQuery: boolean): number {
  let matches = 0;
  for (const fold of all(".facts .fold") as HTMLDetailsElement[]) {
    const { length } = hasQuery ? all("tr[data-text]:not(.remarks, [hidden])", fold) : [];
    matches += length;
    if (length > 0 ? fold.open : !revealed.has(fold)) continue;
    fold.open = length > 0;
    revealed[length > 0 ? "add" : "delete"](fold);
  }
  return matches;
}

/** The findings above a table come and go with the filter, and its button should stay under the pointer. */
function chooseVerdict(button: HTMLElement): void {
  const { top } = button.getBoundingClientRect();
  choose({ verdict: button.dataset["filter"] ?? "" });
  scrollBy(0, button.getBoundingClientRect().top - top);
}

function closeCommand(): void {
  one("[aria-expanded=true]")?.setAttribute("aria-expanded", "false");
  for (const row of all(".picked, .detail:not([hidden])")) row.hidden = true;
}

/** Shows the command of a row or a cell under its row, or the details that the button controls. */
function toggleCommand(button: HTMLElement): void {
  const wasOpen = button.getAttribute("aria-expanded") === "true";
  closeCommand();
  if (wasOpen) return;
  button.setAttribute("aria-expanded", "true");
  const { command } = button.dataset;
  for (const id of button.getAttribute("aria-controls")?.split(" ") ?? [])
    (one(`#${id}`) as HTMLElement).hidden = false;
  if (command === undefined) return;
  const picked = one(".picked", button.closest("table") as HTMLElement) as HTMLElement;
  button.closest("tr")?.after(picked);
  fillCommand(picked, { label: button.title, command });
}

function showRun(point: HTMLElement): void {
  one("[data-run].on")?.classList.remove("on");
  point.classList.add("on");
  const { label = "", run: command = "" } = point.dataset;
  fillCommand(one(".run", point.closest(".compare") as HTMLElement) as HTMLElement, { label, command });
  // The bar of the command may have come to lie over it.
  point.scrollIntoView({ block: "nearest" });
}

function fillCommand(box: HTMLElement, { label, command }: { readonly label: string; readonly command: string }): void {
  box.hidden = false;
  (one("b", box) as HTMLElement).textContent = label;
  (one("code", box) as HTMLElement).textContent = command;
}

async function copy(button: HTMLElement): Promise<void> {
  const code = button.previousElementSibling as HTMLElement;
  // If the browser refuses the clipboard, the command is selected for Ctrl-C.
  getSelection()?.selectAllChildren(code);
  const clipboard = navigator.clipboard as Clipboard | undefined;
  const isCopied = await clipboard?.writeText(code.textContent).then(
    () => true,
    () => false,
  );
  button.classList.toggle("copied", isCopied === true);
  setTimeout(() => button.classList.remove("copied"), COPIED_MS);
}

function click(target: Element): void {
  const point = target.closest<HTMLElement>("[data-run]");
  const button = target.closest("button");
  if (point !== null) showRun(point);
  else if (button === null) return;
  else if (button.id === "theme") switchTheme();
  else if ("copy" in button.dataset) void copy(button);
  else if (button.hasAttribute("aria-expanded")) toggleCommand(button);
  else chooseVerdict(button);
}

/** In a plot, left and right go from median to median, and up and down through the runs of one column by their height. */
function findInPlot(point: HTMLElement, key: string): HTMLElement | undefined {
  const column = point.closest("[data-column]") as HTMLElement;
  const columns = all("[data-column]", column.closest(".plot") as Element);
  const heightOf = (run: HTMLElement): number => {
    const { top, bottom } = run.getBoundingClientRect();
    return top + bottom;
  };
  const runs = all("[data-run]", column).sort((a, b) => heightOf(a) - heightOf(b));
  if (key === "ArrowUp" || key === "ArrowDown")
    return runs[runs.indexOf(point) + (key === "ArrowUp" ? -1 : 1)] ?? point;
  const next = findInRow(columns, column, key);
  return next && (one(".median", next) ?? undefined);
}

function findInRow(cells: readonly HTMLElement[], cell: HTMLElement, key: string): HTMLElement | undefined {
  const at = cells.indexOf(cell);
  const places: Readonly<Record<string, number>> = {
    ArrowLeft: at - 1,
    ArrowRight: at + 1,
    Home: 0,
    End: cells.length - 1,
  };
  return cells[places[key] ?? -1];
}

/** In a heat map or a table of figures, up and down keep the column. They skip the cells without a run, as left and right do. */
function findInTable(button: HTMLElement, key: string): HTMLElement | undefined {
  const cell = button.closest("td") as HTMLElement;
  const row = cell.parentElement as HTMLElement;
  if (key !== "ArrowUp" && key !== "ArrowDown") return findInRow(all("button", row), button, key);
  const index = all("td", row).indexOf(cell);
  const column = all("tr", row.parentElement as HTMLElement).flatMap(
    (other) => all("td", other)[index]?.querySelector("button") ?? [],
  );
  return column[column.findIndex((other) => other === button) + (key === "ArrowUp" ? -1 : 1)] ?? button;
}

/** A row of seeds, the figures of an incident, a plot and a table of runs are each one stop of the Tab key. */
function listenToArrows(group: HTMLElement): void {
  const cells = all("a, button, [data-run]", group);
  const isPlot = group.matches("svg");
  const isTable = one("table", group) !== null;
  const select = (chosen: unknown): void => cells.forEach((cell) => (cell.tabIndex = cell === chosen ? 0 : -1));
  select(one(".median, .btn", group) ?? cells[0]);
  // Chromium makes an SVG element with a listener for the focus a stop of the Tab key.
  (isPlot ? (group.parentElement as HTMLElement) : group).addEventListener("focusin", ({ target }) => {
    const cell = target as HTMLElement;
    if (!cells.includes(cell)) return;
    select(cell);
    // The way from a chosen run to its command leads through the later plots, which must not choose another run.
    if ("run" in cell.dataset && one(".on", group.closest(".compare") as HTMLElement) === null) showRun(cell);
  });
  group.addEventListener("keydown", (event) => {
    const { key, altKey, metaKey } = event;
    const cell = event.target as HTMLElement;
    let next = findInRow(cells, cell, key);
    if (isPlot) next = key === "Enter" || key === " " ? cell : findInPlot(cell, key);
    if (isTable) next = findInTable(cell, key);
    if (next === undefined || altKey || metaKey) return;
    event.preventDefault();
    next.focus();
    if ("run" in next.dataset) showRun(next);
  });
}

restoreTheme();
locateFolders();
readAddress();
addEventListener("hashchange", readAddress);
input.addEventListener("input", () => choose({ query: input.value }));
document.addEventListener("click", ({ target }) => click(target as Element));
all("[role=toolbar], .incidents tr:has(.figure)").forEach(listenToArrows);
