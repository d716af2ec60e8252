import type { JSX } from "preact";
import { visibleText } from "../../../text/visible-text.ts";
import { plural, shorten } from "../../../text/words.ts";
import { groupLetter } from "../../words.ts";
import { abbreviateName } from "../../model/distinct-names.ts";
import { describeNodeAt } from "../cluster-state.ts";
import type { MapProps } from "./cluster-map.tsx";
import type { ReportModel } from "../../model/model.ts";
import { findLinksAt, findSidesAt, isBlocked, type LinkStates } from "../../model/reachability.ts";
import { LinkMatrix, type Side } from "./link-matrix.tsx";

/** A ring or a chain has a side for each node, which only the matrix can show. */
const SIDES_MAX = 6;

/** The map of a large cluster: a tile for each node, grouped by the sides of a partition. A cross marks those that the selected node cannot reach. */
export function ClusterTiles({ run: { model, event }, cursor, onChoose }: MapProps): JSX.Element {
  const stateOf = findLinksAt(model, cursor);
  const sides = nameSides(findSidesAt(model, cursor), stateOf, model);
  const selected = event?.lane ?? -1;
  return (
    <div id="tiles">
      <div>
        {sides.map(({ title, note, members }) => (
          <div class="side">
            {sides.length > 1 && (
              <p>
                <b>{title}</b> <span class="dim">{plural(members.length, "node")}</span>
                <span class="end by-fault">{note}</span>
              </p>
            )}
            {members.map((node) => {
              const { name, look, words, clock } = describeNodeAt(model, node, cursor);
              const isUnreachable = selected >= 0 && isBlocked(stateOf(selected, node));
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
                  {visibleText(abbreviateName(name, model.names, 16))}
                </button>
              );
            })}
          </div>
        ))}
      </div>
      <LinkMatrix sides={sides} stateOf={stateOf} />
    </div>
  );
}

/** The largest side comes first, and the one that reaches everybody last. */
function nameSides(groups: readonly number[][], stateOf: LinkStates, { nodes }: ReportModel): Side[] {
  if (groups.length > SIDES_MAX || groups.length < 2)
    return [{ title: "", letter: "", note: "", members: [...nodes.keys()] }];
  const reaches = ([sender = 0]: number[], [receiver = 0]: number[]): boolean => !isBlocked(stateOf(sender, receiver));
  const connected = groups.find((group) => groups.every((other) => reaches(group, other) && reaches(other, group)));
  const divided = groups.filter((group) => group !== connected).sort((a, b) => b.length - a.length);
  const sides = divided.map((members, place): Side => {
    const lost = divided.flatMap((other, i) =>
      reaches(members, other) ? [] : `${groupLetter(i)}${reaches(other, members) ? " (one-way)" : ""}`,
    );
    const letter = groupLetter(place);
    return {
      title: `Side ${letter}`,
      letter,
      note: lost.length === 0 ? "" : `× cannot reach ${lost.join(", ")}`,
      members,
    };
  });
  if (connected === undefined) return sides;
  // A store that the partition leaves alone also reaches everybody, but is no member that could bridge it.
  const clusters = new Set(divided.flat().map((node) => nodes[node]?.cluster));
  const isBridge = connected.some((node) => clusters.has(nodes[node]?.cluster));
  return [...sides, { title: isBridge ? "Bridge" : "Others", letter: "", note: "reaches all", members: connected }];
}
