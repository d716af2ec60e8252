import type { Actions } from "./actions.ts";
import type { Store } from "./store.ts";

export interface Shortcut {
  /** Each key with its action. */
  readonly keys: readonly (readonly [key: string, action: keyof Actions])[];
  readonly words: string;
  /** Its words on the page of two runs, where they differ. */
  readonly ofDiff?: string;
}

export const SHORTCUTS: readonly Shortcut[] = [
  {
    keys: [
      ["W", "zoomIn"],
      ["S", "zoomOut"],
    ],
    words: "Zoom in, zoom out",
  },
  {
    keys: [
      ["A", "panLeft"],
      ["D", "panRight"],
    ],
    words: "Pan left, pan right",
  },
  {
    keys: [
      ["F", "fitRun"],
      ["Z", "fitSelection"],
    ],
    words: "Fit the run, fit the selection",
  },
  { keys: [["H", "home"]], words: "Return to the first range", ofDiff: "Go to the first difference" },
  {
    keys: [
      ["←", "previousState"],
      ["→", "nextState"],
    ],
    words: "Previous, next change of a state or variable",
    ofDiff: "Previous, next difference in a state, call or fault",
  },
  {
    keys: [
      ["Shift ←", "previousEvent"],
      ["Shift →", "nextEvent"],
    ],
    words: "Previous, next event",
    ofDiff: "Previous, next difference of any kind",
  },
  {
    keys: [
      ["P", "previousFailure"],
      ["N", "nextFailure"],
    ],
    words: "Previous, next failure",
  },
  { keys: [["C", "cause"]], words: "Go to the cause of the selection" },
  { keys: [["B", "previousFault"]], words: "Go to the previous fault" },
  { keys: [["G", "goToTime"]], words: "Go to a time" },
  { keys: [["M", "measure"]], words: "Start or end a measurement at the cursor" },
  { keys: [["Space", "play"]], words: "Play, pause" },
  {
    keys: [
      ["[", "slower"],
      ["]", "faster"],
    ],
    words: "Slower, faster",
  },
  { keys: [["X", "nextAxis"]], words: "Switch the axis" },
  { keys: [["/", "filter"]], words: "Filter the events; Enter selects the next match" },
  { keys: [["L", "copyLink"]], words: "Copy a link to this view" },
  { keys: [["E", "export"]], words: "Export" },
  { keys: [["Esc", "deselect"]], words: "Clear the selection and the measurement" },
  { keys: [["?", "help"]], words: "Show this help" },
];

const ALIASES: Readonly<Record<string, string>> = {
  ArrowLeft: "←",
  ArrowRight: "→",
  Escape: "Esc",
  " ": "Space",
  "+": "W",
  "=": "W",
  "-": "S",
};

/** In the summary, these open the timeline first. */
const OPENING: readonly (keyof Actions)[] = ["nextFailure", "previousFailure", "filter"];
const EVERYWHERE: readonly (keyof Actions)[] = ["help", "export", "copyLink"];

export function listenToKeys(store: Store, actions: Actions): void {
  const byKey = new Map(SHORTCUTS.flatMap(({ keys }) => keys));
  addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented || store.screen.dialog !== undefined)
      return;
    const target = event.target instanceof Element ? event.target : document.body;
    if (target.matches("select,input:not([type=checkbox])")) return;
    if (event.key === " " && target.matches("button,a,summary,input")) return;
    const key = ALIASES[event.key] ?? event.key.toUpperCase();
    const action = byKey.get(event.shiftKey && event.key.startsWith("Arrow") ? `Shift ${key}` : key);
    if (action === undefined) return;
    if (OPENING.includes(action)) store.showPage("timeline");
    if (store.view.page === "summary" && !EVERYWHERE.includes(action)) return;
    event.preventDefault();
    actions[action]();
  });
}
