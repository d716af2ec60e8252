// The nodes on a ring, with the links that the run uses and the messages that are in flight.
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { visibleText } from "../../../text/visible-text.ts";
import { shorten } from "../../../text/words.ts";
import { LINK_STATES, type LinkState } from "../../../trace/annotations.ts";
import { listAbbreviations } from "../../model/distinct-names.ts";
import { findLinksAt, isBlocked, type LinkStates } from "../../model/reachability.ts";
import { between, connect, HEIGHT, placeMarks, placeNodes, WIDTH, type Point, type Ring } from "../map-layout.ts";
import { findMainRow } from "../cone.ts";
import { describeNodeAt, listUsedLinks, type NodeState } from "../cluster-state.ts";
import { measureText } from "../measure-text.ts";
import type { MessageSet } from "../message-index.ts";
import type { RunView } from "../run-view.ts";

const IN_FLIGHT_MAX = 60;

/** The mark on a link in each state, as a path from its centre. */
const MARKS: Readonly<Record<LinkState, string>> = {
  up: "",
  duplicating: "m-4 0h8m-4-4v8",
  slow: "m-3-4h6l-6 8h6z",
  lossy: "m-3.5 0a3.5 3.5 0 1 0 0-.1z",
  "partly held": "m0-4v8",
  misrouted: "m0-4l4 7h-8z",
  held: "m-2-4v8m4-8v8",
  cut: "m-3.2-3.2l6.4 6.4m0-6.4l-6.4 6.4",
};

export interface MapProps {
  readonly run: RunView;
  readonly cursor: number;
  readonly messageSet: MessageSet;
  readonly onChoose: (node: number) => void;
}

export function ClusterMap({ run, cursor, messageSet, onChoose }: MapProps): JSX.Element {
  const { model, event } = run;
  const ring = useMemo(() => placeNodes(model), [model]);
  const links = useMemo(() => listUsedLinks(model).filter(([, b]) => b < ring.centers.length), [model, ring]);
  const marks = useMemo(() => placeMarks(ring, links), [ring, links]);
  const stateOf = findLinksAt(model, cursor);
  const states = new Set(links.flatMap(([a, b]) => [stateOf(a, b), stateOf(b, a)]).filter((state) => state !== "up"));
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
      {links.map((ends, i) => (
        <Link ring={ring} ends={ends} mark={marks[i] as Point} names={model.names} stateOf={stateOf} />
      ))}
      {[...states].map((state, i) => (
        <g class="key" transform={`translate(16 ${HEIGHT - 8 - 13 * i})`}>
          <path class="sign" d={`M0 0${MARKS[state]}`} />
          <text x={8} y={4}>
            {state}
          </text>
        </g>
      ))}
      {selected !== undefined && <Arrow class="selected" way={selected} />}
      {inFlight.map((row) => {
        const way = wayOf(row);
        const [x, y] =
          way === undefined ? [] : between(way, (cursor - (sent[row] as number)) / ((took[row] as number) || 1));
        return way && <circle class="in-flight" cx={x} cy={y} r={3} />;
      })}
      {ring.centers.map((_, node) => (
        <NodeBox
          ring={ring}
          names={model.names}
          state={describeNodeAt(model, node, cursor)}
          onChoose={() => onChoose(node)}
        />
      ))}
    </svg>
  );
}

interface LinkProps {
  readonly ring: Ring;
  readonly ends: readonly [number, number];
  readonly mark: Point;
  readonly names: readonly string[];
  readonly stateOf: LinkStates;
}

/** The line has the state of the worse direction. If messages still pass the other way, an arrow beside it shows that. */
function Link({ ring, ends: [a, b], mark, names, stateOf }: LinkProps): JSX.Element {
  const isForthWorse = LINK_STATES.indexOf(stateOf(a, b)) >= LINK_STATES.indexOf(stateOf(b, a));
  const [sender, receiver] = isForthWorse ? [a, b] : [b, a];
  const state = stateOf(sender, receiver);
  const back = stateOf(receiver, sender);
  const line = `M${connect(ring, a, b).join("L")}`;
  if (state === "up") return <path class="link" d={line} />;
  const isOneWay = back !== state && !isBlocked(back);
  const describe = (from: number, to: number): string => `${names[from]} → ${names[to]}: ${stateOf(from, to)}`;
  return (
    <g class={`${state.replace(" ", "-")}${isOneWay ? " one-way" : ""}`}>
      <title>{visibleText(`${describe(a, b)}, ${describe(b, a)}`)}</title>
      <path class={isBlocked(state) ? "dashed" : "degraded"} d={line} />
      <path class="sign" d={`M${mark.join(" ")}${MARKS[state]}`} />
      {isOneWay && <Arrow class="open" way={connect(ring, receiver, sender, 7)} />}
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

const TEXT_SIZE_MIN = 9;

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
  const fitted = Math.max(TEXT_SIZE_MIN, Math.min(size, (size * room) / measureText(text, weight, size)));
  while (text.length > 2 && measureText(text, weight, fitted) > room + 1) text = `${text.slice(0, -2)}…`;
  return (
    <text y={y} style={{ fontSize: `${fitted}px`, fontWeight: weight }}>
      {text}
    </text>
  );
}

function NodeBox({
  ring,
  names,
  state,
  onChoose,
}: {
  readonly ring: Ring;
  readonly names: readonly string[];
  readonly state: NodeState;
  readonly onChoose: () => void;
}): JSX.Element {
  const { width, height, centers } = ring;
  const { index, name, look, words, clock } = state;
  const [x, y] = centers[index] as Point;
  const label = visibleText(
    shorten(`${name}: ${[...words, ...(clock === "" ? [] : [`clock ${clock}`])].join(", ")}`, 200),
  );
  const shown =
    listAbbreviations(name, names).find((form) => measureText(visibleText(form), 600, TEXT_SIZE_MIN) <= width - 10) ??
    name;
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
      <FittedText texts={[shown]} room={width - 10} y={-2} weight={600} size={height > 32 ? 13 : 12} />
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
