/**
 * The script of the suite page: filters, copy buttons, the command of a cell or a point, arrow keys and the theme. The page is complete without
 * it, and it writes only `textContent`, so no text of a run can become markup.
 */
export const SUITE_SCRIPT = `
const one = (selector) => document.querySelector(selector);
const all = (selector, root = document) => [...root.querySelectorAll(selector)];
const picked = one("#picked");
const input = one(".field input");
let verdict = "";

function applyFilters() {
  const words = input.value.toLowerCase().split(" ").filter(Boolean);
  for (const element of all("[data-text]")) {
    const { text, verdicts } = element.dataset;
    const hasVerdict = verdict === "" || element.matches("tr") || verdicts.split(" ").includes(verdict);
    element.hidden = !hasVerdict || !words.every((word) => text.includes(word));
  }
  const groups = all("#failures, #runs, tbody").filter((group) => !group.closest(".compare"));
  for (const group of groups) group.hidden = all("[data-text]", group).every((element) => element.hidden);
  for (const button of all("[data-filter]")) button.setAttribute("aria-pressed", button.dataset.filter === verdict);
  one("main").dataset.verdict = verdict;
  one("#no-match").textContent = all("#failures, #runs").every((group) => group.hidden) ? "No runs match this filter." : "";
  pick(undefined);
}

function pick(cell) {
  if (picked === null) return;
  one(".cell.on")?.classList.remove("on");
  picked.hidden = cell === undefined;
  if (cell === undefined) return;
  cell.classList.add("on");
  cell.closest(".scn").after(picked);
  picked.querySelector("b").textContent = cell.title;
  picked.querySelector("code").textContent = cell.dataset.command;
}

function showRun(point) {
  const bar = point.closest(".compare").querySelector(".run");
  one("[data-run].on")?.classList.remove("on");
  point.classList.add("on");
  bar.hidden = false;
  bar.querySelector("b").textContent = point.dataset.label;
  bar.querySelector("code").textContent = point.dataset.run;
}

async function copy(button) {
  const code = button.previousElementSibling;
  // If the browser refuses the clipboard, the command is selected for Ctrl-C.
  getSelection().selectAllChildren(code);
  const isCopied = await navigator.clipboard?.writeText(code.textContent).then(() => true, () => false);
  button.classList.toggle("copied", isCopied === true);
  setTimeout(() => button.classList.remove("copied"), 1500);
}

function switchTheme() {
  const { dataset } = document.documentElement;
  const current = dataset.theme ?? (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light");
  dataset.theme = current === "dark" ? "light" : "dark";
}

input.addEventListener("input", applyFilters);
document.addEventListener("click", ({ target }) => {
  const point = target.closest("[data-run]");
  if (point !== null) return showRun(point);
  const button = target.closest("button");
  if (button === null) return;
  if (button.id === "theme") switchTheme();
  else if ("copy" in button.dataset) copy(button);
  else if ("command" in button.dataset) pick(button.matches(".on") ? undefined : button);
  else {
    verdict = button.dataset.filter;
    applyFilters();
  }
});

// A row of seeds is one stop of the Tab key.
for (const row of all("[role=toolbar]")) {
  const cells = all("a, button", row);
  const select = (chosen) => cells.forEach((cell) => (cell.tabIndex = cell === chosen ? 0 : -1));
  select(cells[0]);
  row.addEventListener("focusin", ({ target }) => select(target));
  row.addEventListener("keydown", (event) => {
    const at = cells.indexOf(event.target);
    const next = cells[{ ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: cells.length - 1 }[event.key]];
    if (next === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    next.focus();
  });
}
`;
