// The picture of a cluster's failure in letters, for the console. It has the scale and the numbers of the page's picture.
import { isInference, type LaneBand, type Mark, type Period } from "../../results/cluster-explanation.ts";
import { abbreviateName } from "../model/distinct-names.ts";
import { shorten } from "../../text/words.ts";
import { MomentScale } from "./moment-scale.ts";
import type { LaneFigure } from "../../results/run-account.ts";

const COLUMNS = 76;
const NAME_MAX = 16;
const LABEL_MAX = 24;

const BAND_LETTERS: Readonly<Record<LaneBand["tone"], string>> = {
  leader: "═",
  inferred: "┅",
  plain: "─",
  stopped: " ",
};

export function drawClusterInText(figure: LaneFigure): string[] {
  const numbered = figure.steps.flatMap(({ marks }, i) => marks.map((mark, place) => ({ mark, number: i + 1, place })));
  const labelOf = (mark: Mark): string =>
    `[${numbered.find((one) => one.mark === mark)?.number ?? ""} ${shorten(mark.text.replace(/ ✓$|, no ack$/, ""), LABEL_MAX)}]`;
  const measure = (mark: Mark): number =>
    mark.type === "operation" ? labelOf(mark).length : mark.type === "writes" ? 8 : 0;
  const scale = new MomentScale(figure, { width: COLUMNS - 1, margin: 3, gap: 1, stop: 2, measure });
  const legend = new Map<string, Set<string>>();
  const explain = (letter: string, meaning: string): void => {
    legend.set(letter, new Set(legend.get(letter)).add(meaning));
  };
  const fill = (cells: string[], period: Period, letter: string): void => {
    const { left, right } = scale.span(period);
    if (left < scale.width) cells.fill(letter, Math.round(left), Math.max(Math.round(left) + 1, Math.round(right)));
  };

  const bars = numbered.flatMap(({ mark, number }) => {
    if (mark.type !== "fault" && mark.type !== "conflict") return [];
    const cells = new Array<string>(COLUMNS).fill(" ");
    const periods = mark.type === "fault" ? mark.periods : [mark];
    for (const period of periods) fill(cells, period, mark.type === "fault" ? "▒" : "!");
    cells[Math.round(scale.place((periods[0] as Period).from))] = String(number);
    return [{ name: mark.type === "fault" ? mark.kind : mark.name, cells }];
  });
  const lanes = figure.lanes.map(({ node, bands }) => {
    const cells = new Array<string>(COLUMNS - 1).fill(BAND_LETTERS.plain);
    for (const band of bands.filter(({ tone }) => tone !== "plain")) {
      fill(cells, band, BAND_LETTERS[band.tone]);
      explain(band.tone === "stopped" ? "gap" : BAND_LETTERS[band.tone], band.text);
    }
    const own = numbered.filter(({ mark }) => "node" in mark && mark.node === node);
    for (const { mark, number, place } of own)
      for (const { at, letter, meaning } of listLetters(mark, place === 0 ? number : undefined)) {
        cells[Math.round(scale.place(at))] = letter;
        if (meaning !== undefined) explain(letter, meaning);
      }
    const operations = own.flatMap(({ mark, number }) =>
      mark.type === "operation" ? { mark, number, ...scale.span(mark) } : [],
    );
    // Operations of one node may overlap, and a line has room for only one label at each place.
    let free = 0;
    for (const { mark, number, left, right } of operations.sort((a, b) => a.left - b.left)) {
      const start = Math.max(Math.round(left), free);
      const fits = labelOf(mark).length <= Math.min(right - left + 1, COLUMNS - start);
      const label = fits ? labelOf(mark) : `[${number}]`;
      cells.splice(start, label.length, ...label.split(""));
      free = start + label.length;
    }
    return { name: node, cells };
  });

  const nodes = lanes.map(({ name }) => name);
  const fitName = (name: string): string =>
    nodes.includes(name) ? abbreviateName(name, nodes, NAME_MAX) : shorten(name, NAME_MAX);
  const rows = [...bars, ...lanes].map(({ name, cells }) => ({ name: fitName(name), line: cells.join("") }));
  const width = Math.max(...rows.map(({ name }) => name.length));
  const meanings = [
    ...[...legend].map(([letter, words]) => `${letter} ${[...words].join(" or ")}`),
    "digits are the steps below",
    "time is not to scale",
  ];
  return [...rows, { name: "", line: meanings.join("   ") }].map(({ name, line }) =>
    `${name.padEnd(width)}  ${line}`.trimEnd(),
  );
}

interface Letter {
  readonly at: Period["from"];
  readonly letter: string;
  readonly meaning?: string;
}

/** @param number  Of its step, if the mark shows it. */
function listLetters(mark: Mark, number: number | undefined): Letter[] {
  if (mark.type === "event") return number === undefined ? [] : [{ at: mark.at, letter: String(number) }];
  if (mark.type === "writes") {
    const letter = mark.isLost ? "×" : "•";
    return mark.moments.map((at, i) => ({
      at,
      letter: i === 0 && number !== undefined ? String(number) : letter,
      ...(i > 0 && { meaning: mark.isLost ? "lost write" : "confirmed" }),
    }));
  }
  if (mark.type !== "message") return [];
  if (isInference(mark)) return [{ at: mark.to, letter: "?", meaning: mark.text }];
  if (number !== undefined) return [{ at: mark.to, letter: String(number) }];
  return [{ at: mark.to, letter: mark.fate === "delivered" ? "●" : "○", meaning: mark.text }];
}
