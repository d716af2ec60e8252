// The links of a large cluster as a matrix: a row for each sender and a column for each receiver, in the order of the tiles.
import type { JSX } from "preact";
import type { LinkState } from "../../../trace/annotations.ts";
import { isBlocked, type LinkStates } from "../../model/reachability.ts";

/** The edge of the matrix, and the room for the letters of the sides; px. */
const SIZE = 104;
const GUTTER = 12;

export interface Side {
  readonly title: string;
  readonly letter: string;
  readonly note: string;
  readonly members: readonly number[];
}

interface Props {
  readonly sides: readonly Side[];
  readonly stateOf: LinkStates;
}

/** Nothing while all links are up. */
export function LinkMatrix({ sides, stateOf }: Props): JSX.Element | null {
  const nodes = sides.flatMap(({ members }) => members);
  const cell = SIZE / nodes.length;
  const paths = new Map<LinkState, string>();
  for (const [y, sender] of nodes.entries()) {
    const row = nodes.map((receiver) => stateOf(sender, receiver));
    for (const [x, state] of row.entries()) {
      if (state === "up" || row[x - 1] === state) continue;
      let end = x;
      while (row[end] === state) end++;
      paths.set(state, `${paths.get(state) ?? ""}M${x} ${y}H${end}v1H${x}z`);
    }
  }
  if (paths.size === 0) return null;
  const classOf = (state: LinkState): string => (isBlocked(state) ? "blocked" : "degraded");
  return (
    <div id="matrix">
      <svg width={GUTTER + SIZE} height={GUTTER + SIZE} role="img" aria-label="Matrix of the links">
        <g transform={`translate(${GUTTER} ${GUTTER})scale(${cell})`}>
          <rect width={nodes.length} height={nodes.length} />
          {[...paths].map(([state, path]) => (
            <path class={classOf(state)} d={path} />
          ))}
        </g>
        {sides.map(({ letter, members }) => {
          const middle = GUTTER + cell * (nodes.indexOf(members[0] as number) + members.length / 2);
          return (
            <>
              <text x={middle - 4} y={9}>
                {letter}
              </text>
              <text y={middle + 4}>{letter}</text>
            </>
          );
        })}
      </svg>
      <span>row → column</span>
      {[...paths.keys()].map((state) => (
        <span>
          <i class={`swatch ${classOf(state)}`} /> {state}
        </span>
      ))}
    </div>
  );
}
