// The variables of all nodes side by side at the cursor. A click on one gives it a lane, and shows its entry for `observe`.
import type { JSX } from "preact";
import { formatSeconds } from "../../../text/units.ts";
import { formatCount, plural } from "../../../text/words.ts";
import {
  findChangeAt,
  formatObserveEntry,
  formatValue,
  listOddNodes,
  type VariableChange,
  type VariableLog,
} from "../../../trace/variables.ts";
import type { Store } from "../store.ts";
import { ListTabs } from "./events.tsx";
import { Icon, Line } from "./parts.tsx";

const ROWS_MAX = 200;

interface Row {
  readonly path: string;
  readonly changes: readonly (VariableChange | undefined)[];
  readonly odd: readonly string[];
}

export function VariablesPane({ store, log }: { readonly store: Store; readonly log: VariableLog }): JSX.Element {
  const { variableQuery: filter, variable, variableLanes } = store.view;
  const chosen = Object.hasOwn(log.paths, variable) ? variable : undefined;
  const { run, cursor } = store;
  const nodes = run.model.nodes.map(({ id }) => id).filter((id) => Object.hasOwn(log.ends, id));
  const rows = Object.keys(log.paths)
    .filter((path) => path.toLowerCase().includes(filter.trim().toLowerCase()))
    .map((path) => readRow(log, { path, nodes, time: cursor }))
    .filter(({ path, changes }) => variableLanes.includes(path) || changes.some((change) => change !== undefined));
  // The order must not depend on the cursor, or rows would jump while it moves.
  const rank = ({ path }: Row): number => (run.model.variables?.lanes.includes(path) ? 0 : path.includes(">") ? 2 : 1);
  const shown = rows.toSorted((a, b) => rank(a) - rank(b)).slice(0, ROWS_MAX);
  const notes = [
    chosen === undefined && "Click a variable to give it a lane. Values that differ are marked.",
    rows.length > shown.length && `Filter to see ${formatCount(rows.length - shown.length)} more.`,
    log.omitted > 0 && `The page has no room for ${plural(log.omitted, "variable")}.`,
    log.until !== undefined && `The recording ends at ${formatSeconds(log.until)}.`,
  ].filter((note) => note !== false);
  const entry = chosen === undefined ? undefined : formatObserveEntry(chosen);
  return (
    <section id="variables" class="lower" aria-label="Variables">
      <div class="bar">
        <ListTabs store={store} />
        <span class="dim">at {formatSeconds(Math.round(cursor))}</span>
        <label class="field">
          <Icon name="find" />
          <input
            type="search"
            aria-label="Filter the variables"
            placeholder="Filter"
            value={filter}
            onInput={(event) => store.set({ variableQuery: event.currentTarget.value })}
          />
        </label>
      </div>
      <div class="values" tabIndex={0}>
        <table>
          <thead>
            <tr>
              <th>Variable</th>
              {nodes.map((node) => (
                <th key={node}>
                  <Line text={node} />
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {shown.map(({ path, changes, odd }) => (
              <tr key={path} onClick={() => store.toggleVariable(path)}>
                <th>
                  <button class="mono" aria-pressed={variableLanes.includes(path)}>
                    <Line text={path} />
                  </button>
                </th>
                {changes.map((change, i) => (
                  <Value log={log} change={change} isOdd={odd.includes(nodes[i] ?? "")} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="omitted">
        {entry !== undefined && <code id="observe-entry">{entry}</code>} {notes.join(" ")}
      </p>
    </section>
  );
}

function readRow(
  log: VariableLog,
  { path, nodes, time }: { readonly path: string; readonly nodes: readonly string[]; readonly time: number },
): Row {
  const changes = nodes.map((node) => findChangeAt(log, { path, node, time }));
  const values = new Map(changes.flatMap((change) => (change === undefined ? [] : [[change.node, change.value]])));
  const odd = listOddNodes(values);
  return { path, changes, odd: odd.length === 0 && new Set(values.values()).size > 1 ? [...values.keys()] : odd };
}

function Value(props: {
  readonly log: VariableLog;
  readonly change: VariableChange | undefined;
  readonly isOdd: boolean;
}): JSX.Element {
  const { log, change, isOdd } = props;
  const line = log.lines[change?.line ?? -1];
  const since = change === undefined ? "" : `Since ${formatSeconds(change.time)}`;
  return (
    <td class={isOdd ? "odd" : ""} title={line === undefined ? since : `${since}: ${line.code}`}>
      <Line class="mono" text={formatValue(change?.value)} />
      {line !== undefined && <Line class="dim" text={`${line.file.replace(/.*\//, "")}:${line.line}`} />}
    </td>
  );
}
