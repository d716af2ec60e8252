import type { JSX } from "preact";
import { visibleText } from "../../../trace/visible-text.ts";
import { plural, shorten } from "../../../trace/words.ts";
import { groupLetter } from "../../words.ts";
import { describeNodeAt, findCutsAt, findSides } from "../cluster-state.ts";
import type { MapProps } from "./cluster-map.tsx";

/** The map of a large cluster: a tile for each node, grouped by the sides of a partition. A cross marks those that the selected node cannot reach. */
export function ClusterTiles({ run: { model, event }, cursor, onChoose }: MapProps): JSX.Element {
  const isCut = findCutsAt(model, cursor);
  const sides = findSides(model.nodes.length, isCut);
  const selected = event?.lane ?? -1;
  const reaches = (from: readonly number[], to: readonly number[]): boolean =>
    from.some((a) => to.some((b) => !isCut(a, b)));
  const describeLink = (side: readonly number[], place: number): string => {
    const largest = sides[0] ?? [];
    const letter = groupLetter(place);
    if (reaches(largest, side)) return `one-way: only A → ${letter} is open`;
    return reaches(side, largest) ? `one-way: only ${letter} → A is open` : "cut off from A";
  };
  return (
    <div id="tiles">
      {sides.map((side, place) => (
        <div class="side">
          {sides.length > 1 && (
            <p>
              <b>Side {groupLetter(place)}</b> <span class="dim">{plural(side.length, "node")}</span>
              {place > 0 && <span class="end by-fault">× {describeLink(side, place)}</span>}
            </p>
          )}
          {side.map((node) => {
            const { name, look, words, clock } = describeNodeAt(model, node, cursor);
            const isUnreachable = selected >= 0 && isCut(selected, node);
            const notes = [
              ...words,
              clock !== "" && `clock ${clock}`,
              isUnreachable && `unreachable from ${model.names[selected] ?? ""}`,
            ];
            const label = visibleText(shorten(`${name}: ${notes.filter(Boolean).join(", ")}`, 200));
            return (
              <button
                type="button"
                class={`tile ${look}${clock === "" ? "" : " skewed"}${isUnreachable ? " unreachable" : ""}`}
                aria-current={node === selected}
                aria-label={label}
                title={label}
                onClick={() => onChoose(node)}
              >
                {visibleText(shorten(name, 16))}
              </button>
            );
          })}
        </div>
      ))}
    </div>
  );
}
