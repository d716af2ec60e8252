import type { JSX } from "preact";
import { formatSeconds } from "../../../text/units.ts";
import { bandAt, stepAt } from "../../model/state-at.ts";
import { splitKey } from "../../model/state-looks.ts";
import { momentWords, stateTable } from "../../model/state-table.ts";
import type { Store } from "../store.ts";
import { formatOffset } from "../../model/lane-bands.ts";
import { Line } from "./parts.tsx";
import { findLinksAt, type NetworkModel } from "../../model/reachability.ts";

/** Every state of one node at the cursor. */
export function NodeStates({ store, node }: { readonly store: Store; readonly node: number }): JSX.Element | null {
  const { cursor, run } = store;
  const lane = run.model.nodes[node];
  if (lane === undefined) return null;
  const rows = lane.states.flatMap(({ key }): [string, string][] => {
    const { kind, instance } = splitKey(key);
    const band = bandAt(lane, key, cursor);
    return band === undefined ? [] : [[`${kind} ${instance}`, band.words]];
  });
  const absence = lane.process.find(({ from, to }) => from <= cursor && cursor < to);
  const commit = stepAt(lane.commit, cursor, -1);
  const offset = stepAt(lane.clock, cursor, 0);
  if (absence !== undefined) rows.unshift(["process", absence.words]);
  if (commit >= 0) rows.push(["commit index", String(commit)]);
  if (offset !== 0) rows.push(["clock", formatOffset(offset)]);
  rows.push(...listFaultyLinks(run.model, node, cursor));
  if (rows.length === 0) return null;
  return (
    <section id="node-states">
      <h3>
        <Line text={`${lane.id} at ${formatSeconds(Math.round(cursor))}`} />
      </h3>
      <dl class="pairs">
        {rows.map(([name, value]) => (
          <>
            <dt>
              <Line text={name} />
            </dt>
            <dd>
              <Line text={value} />
            </dd>
          </>
        ))}
      </dl>
    </section>
  );
}

/** Rows such as `links cut to` and `n2, n5`. */
function listFaultyLinks(model: NetworkModel, node: number, at: number): [string, string][] {
  const stateOf = findLinksAt(model, at);
  const links = model.names.flatMap((name, peer) => [
    { name, state: stateOf(node, peer), direction: "to" },
    { name, state: stateOf(peer, node), direction: "from" },
  ]);
  const rows = Map.groupBy(
    links.filter(({ state }) => state !== "up"),
    ({ state, direction }) => `links ${state} ${direction}`,
  );
  return [...rows].map(([label, peers]) => [label, peers.map(({ name }) => name).join(", ")]);
}

/** Of two runs, the states that differ at the cursor. */
export function StateDifferences({ store }: { readonly store: Store }): JSX.Element {
  const { columns, rows } = stateTable(store.models, store.cursor);
  const differences = rows.flatMap(({ run, node, cells }, place) => {
    if (run === "only A" || run === "only B")
      return [{ name: node, a: run === "only A" ? "present" : "absent", b: run === "only B" ? "present" : "absent" }];
    if (run !== "A") return [];
    return cells.flatMap(({ text, isDifferent }, column) => {
      const other = rows[place + 1]?.cells[column]?.text ?? "";
      return isDifferent && other !== text ? { name: `${node} ${columns[column]?.name ?? ""}`, a: text, b: other } : [];
    });
  });
  return (
    <section id="state">
      <h3>Differences at {formatSeconds(Math.round(store.cursor))}</h3>
      <p id="state-words">{momentWords(store.models, store.cursor)}</p>
      {differences.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>State</th>
              <th>A</th>
              <th>B</th>
            </tr>
          </thead>
          <tbody>
            {differences.map(({ name, a, b }) => (
              <tr>
                {[name, a, b].map((text) => (
                  <td>
                    <Line text={text} />
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}
