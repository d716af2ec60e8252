import type { JSX } from "preact";
import { ClusterPane } from "./cluster.tsx";
import { Divider } from "./divider.tsx";
import { EventsPane } from "./events.tsx";
import { Inspector } from "./inspector.tsx";
import { Lanes } from "./lanes.tsx";
import { Legend } from "./legend.tsx";
import { Overview } from "./overview.tsx";
import { Choice, type PaneProps } from "./parts.tsx";
import { RequestsPane } from "./requests.tsx";
import { Toolbar } from "./toolbar.tsx";
import { VariablesPane } from "./variables.tsx";

const PANES = [
  ["details", "Details"],
  ["cluster", "Cluster"],
  ["events", "Events"],
] as const;

/** All panes on one screen. A phone shows one of the lower three at a time. */
export function TimelineView(props: PaneProps): JSX.Element {
  const { store } = props;
  const { pane, tab } = store.view;
  const { variables } = store.run.model;
  const choosePane = (chosen: typeof pane): void => {
    store.set({ pane: chosen });
    // On a low screen, the pane lies below the lanes, out of sight.
    scrollTo(0, document.body.scrollHeight);
  };
  return (
    <div class="panes" data-pane={pane}>
      <h1 class="unseen">Timeline</h1>
      <div class="left">
        <Toolbar {...props} />
        <Overview {...props} />
        {store.runs.map((run, index) => (
          <Lanes key={run.suffix} store={store} run={run} index={index} />
        ))}
        <Legend {...props} />
        <Choice id="pane-tabs" class="tabs" label="Pane" value={pane} options={PANES} onChoose={choosePane} />
        <Divider pane="list" />
        {tab === "requests" && store.requests !== undefined ? (
          <RequestsPane store={store} index={store.requests} />
        ) : tab === "variables" && variables !== undefined ? (
          <VariablesPane store={store} variables={variables} />
        ) : (
          <EventsPane {...props} />
        )}
      </div>
      <div class="right">
        <Divider pane="side" />
        <ClusterPane {...props} />
        <Divider pane="map" />
        <Inspector {...props} />
      </div>
    </div>
  );
}
