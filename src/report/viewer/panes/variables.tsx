// The variables of all nodes side by side at the cursor. A click on a name adds or removes its lane, and one on a value goes to its change.
import type { JSX, TargetedKeyboardEvent } from "preact";
import { formatSeconds } from "../../../text/units.ts";
import { formatCount, plural } from "../../../text/words.ts";
import { formatObserveEntry } from "../../../trace/variables.ts";
import { compareVariable, type VariableCell } from "../../model/compare-variables.ts";
import type { Variables } from "../../model/model.ts";
import { formatPlace } from "../../words.ts";
import type { Store } from "../store.ts";
import { ListTabs } from "./events.tsx";
import { Icon, Line, Time } from "./parts.tsx";

const ROWS_MAX = 200;

interface Props {
  readonly store: Store;
  readonly variables: Variables;
}

export function VariablesPane({ store, variables }: Props): JSX.Element {
  const { log, lanes } = variables;
  const { variableQuery: filter, variable, variableLanes, showsOnlyDifferences } = store.view;
  const chosen = Object.hasOwn(log.paths, variable) ? variable : undefined;
  const { run, cursor } = store;
  const nodes = run.model.nodes.filter(({ id }) => Object.hasOwn(log.ends, id));
  const found = Object.keys(log.paths)
    .filter((path) => path.toLowerCase().includes(filter.trim().toLowerCase()))
    .map((path) => ({ path, cells: compareVariable(variables, { path, nodes, time: cursor }) }))
    .filter(({ path, cells }) => variableLanes.includes(path) || cells.some(({ change }) => change !== undefined));
  const different = found.filter(({ cells }) => cells.some(({ isOdd }) => isOdd));
  const rows = showsOnlyDifferences ? different : found;
  // The order must not depend on the cursor, or rows would jump while it moves.
  const rank = (path: string): number => (lanes.includes(path) ? 0 : path.includes(">") ? 2 : 1);
  const shown = rows.toSorted((a, b) => rank(a.path) - rank(b.path)).slice(0, ROWS_MAX);
  const notes = [
    rows.length === 0 && showsOnlyDifferences && "No variable differs at the cursor.",
    chosen === undefined && "Click a name to add or remove its lane, or a value to go to its change.",
    rows.length > shown.length && `Filter to see ${formatCount(rows.length - shown.length)} more.`,
    log.omitted > 0 && `The page has no room for ${plural(log.omitted, "variable")}.`,
    log.until !== undefined && `The recording ends at ${formatSeconds(log.until)}.`,
  ].filter((note) => note !== false);
  const entry = chosen === undefined ? undefined : formatObserveEntry(chosen);
  return (
    <section id="variables" class="lower" aria-label="Variables">
      <VariablesBar store={store} differences={different.length} />
      <div class="values" tabIndex={0} role="group" aria-label="Values at the cursor" onKeyDown={keepScrollKeys}>
        <table>
          <thead>
            <tr>
              <th>At {formatSeconds(Math.round(cursor))}</th>
              {nodes.map(({ id }) => (
                <th key={id}>
                  <Line text={id} />
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {shown.map(({ path, cells }) => (
              <tr key={path}>
                <th>
                  <button
                    class="mono"
                    aria-pressed={variableLanes.includes(path)}
                    onClick={() => store.toggleVariable(path)}
                  >
                    <Line text={path} />
                  </button>
                </th>
                {cells.map((cell) => (
                  <Value store={store} variables={variables} path={path} cell={cell} />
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

function VariablesBar({ store, differences }: { readonly store: Store; readonly differences: number }): JSX.Element {
  const { variableQuery, showsOnlyDifferences } = store.view;
  return (
    <div class="bar">
      <ListTabs store={store} />
      <label class="field">
        <Icon name="find" />
        <input
          type="search"
          aria-label="Filter the variables"
          placeholder="Filter"
          value={variableQuery}
          onInput={(event) => store.set({ variableQuery: event.currentTarget.value })}
        />
      </label>
      <label class="check">
        <input
          type="checkbox"
          checked={showsOnlyDifferences}
          onChange={() => store.set({ showsOnlyDifferences: !showsOnlyDifferences })}
        />
        Only what differs <span class="dim">{formatCount(differences)}</span>
      </label>
    </div>
  );
}

/** A table that is too wide needs the arrow keys, which otherwise move the cursor. */
function keepScrollKeys(event: TargetedKeyboardEvent<HTMLElement>): void {
  const { key, target, currentTarget: table } = event;
  if (key.startsWith("Arrow") && target === table && table.scrollWidth > table.clientWidth) event.stopPropagation();
}

function Value({
  store,
  variables,
  path,
  cell,
}: Props & { readonly path: string; readonly cell: VariableCell }): JSX.Element {
  const { node, text, change, isOdd } = cell;
  const line = variables.log.lines[change?.line ?? -1];
  const value = <Line class="mono" text={text} />;
  return (
    <td class={isOdd ? "odd" : ""}>
      {change === undefined ? (
        value
      ) : (
        <button
          title={line?.code}
          // The Tab key would have to pass hundreds of values.
          tabIndex={store.view.variableLanes.includes(path) ? 0 : -1}
          onClick={() => store.openChange({ path, lane: store.run.model.names.indexOf(node), time: change.time })}
        >
          {value}
          <span class="since dim">
            <Time at={change.time} /> {line !== undefined && <Line text={formatPlace(line)} />}
          </span>
        </button>
      )}
      {isOdd && <span class="unseen"> differs</span>}
    </td>
  );
}
