// The lanes of the nodes: their names, their main states, and their tracks.
import { shortenPath } from "../../trace/variables.ts";
import { plural } from "../../text/words.ts";
import type { ProcessSpan, Track } from "../model/model.ts";
import { drawBandLabel, drawBandRow, eachBand } from "./draw-bands.ts";
import { CLIENT_HEIGHT, HEAD_HEIGHT, STRIP_HEIGHT, TRACK_HEIGHT, trackTop, type LaneBox } from "./layout.ts";
import type { Scene } from "./scene.ts";
import type { Box } from "../page/split-line.ts";
import type { Surface, TextOptions } from "./surface.ts";
import { isInPlot, isNarrow, spanAt, xAt } from "./view.ts";

const FAILURE_RADIUS = 8;
const NOTE = { ink: "ink3", align: "right" } as const;

export function drawLanes(surface: Surface, scene: Scene): void {
  for (const { x, y } of placeFailures(scene))
    surface.reserve({ left: x - FAILURE_RADIUS, right: x + FAILURE_RADIUS + 4, top: y - 6, height: 12 });
  for (const box of scene.boxes) {
    const lane = box.members[0] as number;
    surface.horizontal(box.top + 0.5, [0, scene.width], "line");
    drawNames(surface, scene, box);
    if (box.kind === "client") continue;
    const absences = box.kind === "node" ? placeAbsences(scene, box) : [];
    // Labels of states keep clear of the absences, which cover them.
    for (const absence of absences) surface.reserve(absence.box);
    drawBandRow(surface, scene, { bands: box.bands, lane, top: box.headTop, height: HEAD_HEIGHT });
    for (const absence of absences) drawAbsence(surface, absence);
    box.tracks.forEach(({ name, bands, isClock, isVariable }, track) => {
      const path = isVariable === true ? name : undefined;
      if (box.isOpen)
        drawBandRow(surface, scene, { bands, lane, isClock, path, top: trackTop(box, track), height: TRACK_HEIGHT });
      else
        eachBand(scene, { bands, lane, top: box.headTop + HEAD_HEIGHT + 1, height: STRIP_HEIGHT }, (band, strip) => {
          if (band.tone === "fence") surface.fill(strip, { hatch: "fence", edge: "guard", radius: 0 });
        });
    });
  }
}

function placeAbsences({ model, view }: Scene, { members, headTop }: LaneBox): { span: ProcessSpan; box: Box }[] {
  const lane = members[0] as number;
  return (model.nodes[lane]?.process ?? []).flatMap((span) => {
    const place = spanAt(view, span, lane);
    if (place === undefined) return [];
    const right = Math.max(place.right, place.left + 3);
    return [{ span, box: { left: place.left, right, top: headTop, height: HEAD_HEIGHT } }];
  });
}

/** A process that is down or paused covers its state, with its label. */
function drawAbsence(surface: Surface, { span, box }: { readonly span: ProcessSpan; readonly box: Box }): void {
  surface.release(box);
  surface.fill(box, { hatch: span.kind, edge: "wire" });
  drawBandLabel(surface, box, span.words.replace(" ", ", "), { ink: "ink", isStrong: true, plate: "bg" });
}

function drawNames(surface: Surface, { view, width }: Scene, box: LaneBox): void {
  const { kind, name, tracks, isOpen } = box;
  const narrow = isNarrow(width);
  const left = narrow ? 24 : 30;
  const right = view.left - (narrow ? 4 : 12);
  const middle = box.headTop + (kind === "client" ? CLIENT_HEIGHT : HEAD_HEIGHT) / 2;
  const write = (y: number, [text, note]: readonly [string, string], options: TextOptions, start = left): void => {
    const shown = surface.fit(text, right - start, options);
    surface.text(start, y, shown, options);
    const room = right - start - surface.width(shown, options) - 8;
    if (!narrow && note !== "" && (surface.width(note) <= room || room > 44))
      surface.text(right, y, surface.fit(note, room), NOTE);
  };
  const canFold = tracks.length > 0 || kind === "group";
  if (canFold) drawChevron(surface, [left - 12, middle], isOpen);
  const note = box.note || (tracks.length > 0 && !isOpen ? plural(tracks.length, "track") : "");
  const size = narrow && kind === "group" ? 10.5 : narrow || kind === "client" ? 12 : 13;
  write(
    middle,
    [name, kind === "client" ? "client" : note],
    { ink: "ink", size, weight: 600 },
    narrow && !canFold ? 10 : left,
  );
  if (!isOpen) return;
  const small = { size: narrow ? 11 : 12 };
  const start = narrow ? 10 : left;
  // The key of an entry says more than the name of its collection.
  const nameTrack = (track: Track): string =>
    track.isVariable === true && surface.width(track.name, small) > right - start
      ? shortenPath(track.name)
      : track.name;
  tracks.forEach((track, place) =>
    write(trackTop(box, place) + TRACK_HEIGHT / 2, [nameTrack(track), track.instance], small, start),
  );
  write(box.messageY, ["Messages", ""], small, start);
}

function drawChevron(surface: Surface, [x, y]: readonly [number, number], isOpen: boolean): void {
  const corners = [-1, 0, 1].map((side): [number, number] => {
    const tip = side === 0 ? 2 : -2;
    return isOpen ? [x + 4 * side, y + tip] : [x + tip, y + 4 * side];
  });
  surface.line(corners, "ink3", { width: 1.5 });
}

/** The crossed disc of each failed rule, on the lanes of its nodes. */
export function placeFailures({ model, layout, view }: Scene): { x: number; y: number; finding: number }[] {
  return model.findings.flatMap(({ time, nodes }, finding) =>
    [...new Set(nodes.flatMap((node) => layout.lanes[node] ?? []))].flatMap(({ kind, members, headTop }) => {
      const x = xAt(view, time, members[0]);
      const y = headTop + (kind === "client" ? CLIENT_HEIGHT : HEAD_HEIGHT) / 2;
      return isInPlot(view, x) ? [{ x, y, finding }] : [];
    }),
  );
}

export function drawFailures(surface: Surface, scene: Scene): void {
  for (const { x, y } of placeFailures(scene)) {
    surface.disc([x, y], FAILURE_RADIUS, "bad");
    surface.stroke("bg", { width: 1.5 });
    surface.context.beginPath();
    surface.addCross([x, y], 2.6);
    surface.stroke("bg", { width: 1.6 });
  }
}
