// The nodes on a ring, with the links that the run uses and the messages that are in flight.
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { visibleText } from "../../../trace/visible-text.ts";
import { shorten } from "../../../trace/words.ts";
import type { ReportModel } from "../../model/model.ts";
import { firstAfter } from "../../model/state-at.ts";
import { findMainRow } from "../cone.ts";
import { describeNodeAt, findCutsAt, listUsedLinks, type IsCut, type NodeState } from "../cluster-state.ts";
import { measureText } from "../measure-text.ts";
import type { MessageSet } from "../message-index.ts";
import type { RunView } from "../run-view.ts";

const WIDTH = 400;
const HEIGHT = 250;
const MARGIN = 16;
/** Clients are on the map as long as it then has at most this many boxes. */
const WITH_CLIENTS_MAX = 8;
const IN_FLIGHT_MAX = 60;
const RING_STEPS = 1_440;

export interface MapProps {
  readonly run: RunView;
  readonly cursor: number;
  readonly messageSet: MessageSet;
  readonly onChoose: (node: number) => void;
}

type Point = readonly [x: number, y: number];

interface Ring {
  readonly centers: readonly Point[];
  readonly width: number;
  readonly height: number;
}

export function ClusterMap({ run, cursor, messageSet, onChoose }: MapProps): JSX.Element {
  const { model, event } = run;
  const ring = useMemo(() => placeNodes(model), [model]);
  const links = useMemo(() => listUsedLinks(model).filter(([, b]) => b < ring.centers.length), [model, ring]);
  const isCut = findCutsAt(model, cursor);
  const { from, to, sent, took } = model.messages;
  const wayOf = (row: number): [Point, Point] | undefined =>
    from[row] === to[row] || Math.max(from[row] as number, to[row] as number) >= ring.centers.length
      ? undefined
      : connect(ring, from[row] as number, to[row] as number);
  const selectedRow = findMainRow(model, event?.record ?? -1);
  const selected = selectedRow < 0 ? undefined : wayOf(selectedRow);
  const inFlight = run.index
    .list(messageSet)
    .rowsIn(cursor, cursor)
    .filter((row) => (sent[row] as number) < cursor && cursor < (sent[row] as number) + (took[row] as number))
    .slice(-IN_FLIGHT_MAX);
  return (
    <svg id="map" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} role="group" aria-label="Map of the cluster">
      <defs>
        <pattern id="hatch" width={7} height={7} patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <rect width={7} height={7} />
          <path d="M0 0v7" />
        </pattern>
      </defs>
      {links.map(([a, b]) => (
        <Link
          ring={ring}
          ends={[a, b]}
          isCut={isCut}
          degree={(node) => links.filter((link) => link.includes(node) && isCut(...link)).length}
        />
      ))}
      {selected !== undefined && <Arrow class="selected" way={selected} />}
      {inFlight.map((row) => {
        const way = wayOf(row);
        const [x, y] =
          way === undefined ? [] : between(way, (cursor - (sent[row] as number)) / ((took[row] as number) || 1));
        return way && <circle class="in-flight" cx={x} cy={y} r={3} />;
      })}
      {ring.centers.map((_, node) => (
        <NodeBox ring={ring} state={describeNodeAt(model, node, cursor)} onChoose={() => onChoose(node)} />
      ))}
    </svg>
  );
}

/** The first cluster is at the top, and the other nodes follow it clockwise. */
function placeNodes({ nodes, names }: ReportModel): Ring {
  const count = names.length <= WITH_CLIENTS_MAX ? names.length : nodes.length;
  const [width, height] = count <= 6 ? [100, 38] : count <= 8 ? [90, 36] : count <= 10 ? [78, 32] : [66, 30];
  const members = nodes.filter(({ cluster }) => cluster === nodes[0]?.cluster).length;
  const first = count === 2 ? 0.5 : members === count ? 0 : (members - 1) / 2;
  const radiusX = count === 1 ? 0 : WIDTH / 2 - width / 2 - MARGIN / 2;
  const radiusY = count === 1 ? 0 : HEIGHT / 2 - height / 2 - MARGIN + 2;
  const angles = spreadAngles(radiusX / (width + MARGIN), radiusY / (height + MARGIN));
  const centers = Array.from({ length: count }, (_, node): Point => {
    const angle = angles(((node - first + count) % count) / count);
    return [WIDTH / 2 + radiusX * Math.sin(angle), HEIGHT / 2 + 2 - radiusY * Math.cos(angle)];
  });
  return { centers, width, height };
}

/** Finds the angle at which a part of an ellipse's length is covered. With radii in boxes, equal parts leave equal gaps between boxes. */
function spreadAngles(radiusX: number, radiusY: number): (part: number) => number {
  const lengths = [0];
  const angleOf = (step: number): number => (2 * Math.PI * step) / RING_STEPS;
  for (let step = 0; step < RING_STEPS; step++) {
    const angle = angleOf(step + 0.5);
    lengths.push((lengths[step] as number) + Math.hypot(radiusX * Math.cos(angle), radiusY * Math.sin(angle)));
  }
  return (part) => angleOf(firstAfter(lengths, part * (lengths[RING_STEPS] as number) + 1e-6) - 1);
}

function between([[x1, y1], [x2, y2]]: readonly [Point, Point], part: number): Point {
  return [x1 + (x2 - x1) * part, y1 + (y2 - y1) * part];
}

/** The line from the edge of one box to the edge of another. @param shift  To its right, px. */
function connect({ centers, width, height }: Ring, a: number, b: number, shift = 0): [Point, Point] {
  const [x1, y1] = centers[a] as Point;
  const [x2, y2] = centers[b] as Point;
  const length = Math.hypot(x2 - x1, y2 - y1);
  const dx = (-(y2 - y1) / length) * shift;
  const dy = ((x2 - x1) / length) * shift;
  const way: [Point, Point] = [
    [x1 + dx, y1 + dy],
    [x2 + dx, y2 + dy],
  ];
  const inside = Math.min((width / 2 + 3) / Math.abs(x2 - x1), (height / 2 + 3) / Math.abs(y2 - y1));
  return [between(way, inside), between(way, 1 - inside)];
}

/** @param props.degree  The number of a node's links that are cut. The cross stands near the end with more of them. */
function Link({
  ring,
  ends: [a, b],
  isCut,
  degree,
}: {
  readonly ring: Ring;
  readonly ends: readonly [number, number];
  readonly isCut: IsCut;
  readonly degree: (node: number) => number;
}): JSX.Element {
  const forth = isCut(a, b);
  const back = isCut(b, a);
  const line = (way: readonly [Point, Point]): string => `M${way[0].join(" ")}L${way[1].join(" ")}`;
  if (!forth && !back) return <path class="link" d={line(connect(ring, a, b))} />;
  const isOneWay = forth !== back;
  const [sender, receiver] = (isOneWay ? forth : degree(a) >= degree(b)) ? [a, b] : [b, a];
  const way = connect(ring, sender, receiver, isOneWay ? 4 : 0);
  const length = Math.hypot(way[1][0] - way[0][0], way[1][1] - way[0][1]);
  const [x, y] = between(way, isOneWay || degree(a) === degree(b) ? 0.5 : Math.min(0.5, 24 / length));
  return (
    <g class={isOneWay ? "cut one-way" : "cut"}>
      <title>
        {isOneWay ? "Cut in one direction. Messages still pass along the arrow." : "Cut in both directions"}
      </title>
      <path class="dashed" d={line(way)} />
      <path class="cross" d={`M${x - 3.2} ${y - 3.2}l6.4 6.4m0-6.4l-6.4 6.4`} />
      {isOneWay && <Arrow class="open" way={connect(ring, receiver, sender, 4)} />}
    </g>
  );
}

function Arrow({
  way: [[x1, y1], [x2, y2]],
  class: name,
}: {
  readonly way: readonly [Point, Point];
  readonly class: string;
}): JSX.Element {
  const degrees = (Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI;
  return (
    <g class={`arrow ${name}`} transform={`translate(${x2} ${y2})rotate(${degrees})`}>
      <path d={`M${-Math.hypot(x2 - x1, y2 - y1)} 0H-5`} />
      <path class="head" d="M0 0l-8-3.6v7.2z" />
    </g>
  );
}

/** The first of some texts that fits a width, or the last one in smaller letters and cut. */
function FittedText({
  texts,
  room,
  y,
  weight,
  size,
}: {
  readonly texts: readonly string[];
  readonly room: number;
  readonly y: number;
  readonly weight: number;
  readonly size: number;
}): JSX.Element {
  const short = texts.map((text) => visibleText(shorten(text, 40)));
  let text = short.find((one) => measureText(one, weight, size) <= room) ?? short.at(-1) ?? "";
  const fitted = Math.max(9, Math.min(size, (size * room) / measureText(text, weight, size)));
  while (text.length > 2 && measureText(text, weight, fitted) > room + 1) text = `${text.slice(0, -2)}…`;
  return (
    <text y={y} style={{ fontSize: `${fitted}px`, fontWeight: weight }}>
      {text}
    </text>
  );
}

function NodeBox({
  ring,
  state,
  onChoose,
}: {
  readonly ring: Ring;
  readonly state: NodeState;
  readonly onChoose: () => void;
}): JSX.Element {
  const { width, height, centers } = ring;
  const { index, name, look, words, clock } = state;
  const [x, y] = centers[index] as Point;
  const label = visibleText(
    shorten(`${name}: ${[...words, ...(clock === "" ? [] : [`clock ${clock}`])].join(", ")}`, 200),
  );
  const badge = `${width > 80 ? "clock " : ""}${clock}`;
  const badgeWidth = clock === "" ? 0 : measureText(badge, 600, 10) + 12;
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    onChoose();
  };
  return (
    <g
      class={`node ${look}`}
      transform={`translate(${x} ${y})`}
      role="button"
      tabindex={0}
      onClick={onChoose}
      onKeyDown={onKeyDown}
    >
      <title>{label}</title>
      <rect
        class="box"
        style={look === "guard" ? { fill: "url(#hatch)" } : {}}
        x={-width / 2}
        y={-height / 2}
        width={width}
        height={height}
        rx={look === "client" ? height / 2 : 7}
      />
      {look === "guard" && (
        <rect class="plate" x={-width / 2 + 9} y={-height / 2 + 1} width={width - 18} height={height - 2} />
      )}
      <FittedText texts={[name]} room={width - 10} y={-2} weight={600} size={height > 32 ? 13 : 12} />
      <FittedText
        texts={[words.join(" · "), words[0] ?? ""]}
        room={width - 10}
        y={height > 32 ? 12 : 10}
        weight={400}
        size={height > 32 ? 11 : 10}
      />
      {clock !== "" && (
        <g
          class="badge"
          transform={`translate(${Math.min(width / 2 - badgeWidth / 2 + 8, WIDTH - x - badgeWidth / 2 - 2)} ${-height / 2 - 5})`}
        >
          <rect x={-badgeWidth / 2} y={-7.5} width={badgeWidth} height={15} rx={7.5} />
          <text y={3.5}>{badge}</text>
        </g>
      )}
      {look === "failed" && (
        <g class="failure" transform={`translate(${-width / 2 + 2} ${-height / 2 + 2})`}>
          <circle r={7} />
          <path d="M-2.3-2.3l4.6 4.6m0-4.6l-4.6 4.6" />
        </g>
      )}
    </g>
  );
}
