import type { JSX, TargetedKeyboardEvent } from "preact";
import { useMemo, useState } from "preact/hooks";
import { formatSeconds, parseTime } from "../../../text/units.ts";
import { plural } from "../../../text/words.ts";
import { bandAt } from "../../model/state-at.ts";
import { countActiveFaults, listUsedLinks } from "../cluster-state.ts";
import { NODES_MAX } from "../../model/lane-bands.ts";
import type { Store } from "../store.ts";
import { ClusterMap } from "./cluster-map.tsx";
import { ClusterTiles } from "./cluster-tiles.tsx";
import { Icon, type PaneProps } from "./parts.tsx";

/** Seven nodes that all talk to each other have more links. Among so many lines, no sides of a partition can be seen. */
const LINES_MAX = 20;

/** The cluster at the cursor. Its heading has the field that sets the cursor. */
export function ClusterPane({ store }: PaneProps): JSX.Element {
  const { run, cursor, messageSet } = store;
  const faults = countActiveFaults(run.model, cursor);
  const isLarge = useMemo(() => {
    const { length } = run.model.nodes;
    if (length > NODES_MAX) return true;
    return run.model.links.from.length > 0 && listUsedLinks(run.model).filter(([, b]) => b < length).length > LINES_MAX;
  }, [run]);
  // A pan changes neither of these, and the map keeps its elements.
  const map = useMemo(() => {
    const props = { run, cursor, messageSet, onChoose: (node: number) => selectNode(store, node) };
    return isLarge ? <ClusterTiles {...props} /> : <ClusterMap {...props} />;
  }, [store, run, run.event, isLarge, cursor, messageSet]);
  // Any change of the store renders this pane again, also while the reader types.
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const time = typed ?? formatSeconds(Math.round(cursor)).replace(" s", "");
  const onKeyDown = ({ key, currentTarget }: TargetedKeyboardEvent<HTMLInputElement>): void => {
    if (key !== "Enter" && key !== "Escape") return;
    const { value } = currentTarget;
    const at = parseTime(value);
    if (key === "Enter" && at !== undefined) store.goToPrinted(at);
    else if (key === "Enter")
      store.notify(`"${value}" is not a time. Write seconds, or a time with its unit, such as 500ms.`);
    currentTarget.blur();
    store.onChange();
  };
  return (
    <section id="cluster" aria-label="Cluster">
      <div class="bar">
        <h2>Cluster{run.suffix.replace("-", " ").toUpperCase()}</h2>
        <label class="dim">
          at{" "}
          <input
            id="goto"
            inputMode="decimal"
            autocomplete="off"
            aria-label="Time of the cursor, in seconds or with a unit"
            value={time}
            style={{ width: `calc(${time.length}ch + 8px)` }}
            onInput={({ currentTarget }) => setTyped(currentTarget.value)}
            onBlur={() => setTyped(undefined)}
            onKeyDown={onKeyDown}
          />{" "}
          s
        </label>
        {faults > 0 && (
          <span class="end by-fault">
            <Icon name="fault" />
            {plural(faults, "active fault")}
          </span>
        )}
      </div>
      {map}
    </section>
  );
}

/** Selects the state that a node is in at the cursor. */
function selectNode(store: Store, node: number): void {
  const { model, events } = store.run;
  const { cursor } = store;
  const lane = model.nodes[node];
  const band =
    lane && (lane.process.find(({ from, to }) => from <= cursor && cursor < to) ?? bandAt(lane, lane.mainKey, cursor));
  const name = model.names[node] ?? "";
  // A node without states has only its events to show.
  if (band === undefined) return store.set({ query: store.view.query === `node:${name}` ? "" : `node:${name}` });
  store.select(events.ofRecord(band.record));
}
