import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { SPEEDS } from "../player.ts";
import type { AxisName } from "../view-state.ts";
import { Choice, Icon, IconButton, type PaneProps } from "./parts.tsx";

const AXIS_NAMES: Readonly<Record<AxisName, string>> = { time: "Time", order: "Event order", hlc: "HLC" };
/** By the number of ends that the ruler has. */
const MEASURE_LABELS = ["Measure from cursor", "Measure to cursor", "Clear measurement"];

export function Toolbar({ store, actions }: PaneProps): JSX.Element {
  const { player, view, run, runs, diff } = store;
  const step = diff === undefined ? "event" : "difference";
  // A phone has room for one row, and shows the other controls on request.
  const [hasMore, setHasMore] = useState(false);
  return (
    <div id="tools" class={hasMore ? "bar with-more" : "bar"} role="group" aria-label="Timeline controls">
      <div class="set">
        <IconButton icon="previous" label={`Previous ${step}`} onClick={actions.previousEvent} />
        <IconButton
          id="play"
          icon={player.isPlaying ? "pause" : "play"}
          label={player.isPlaying ? "Pause" : "Play"}
          onClick={actions.play}
        />
        <IconButton icon="next" label={`Next ${step}`} onClick={actions.nextEvent} />
        <select
          id="speed"
          class="btn extra"
          aria-label="Playback speed"
          value={player.speed}
          onChange={({ currentTarget }) => (player.speed = Number(currentTarget.value))}
        >
          {SPEEDS.map((speed) => (
            <option key={speed} value={speed}>
              {speed}×
            </option>
          ))}
        </select>
      </div>
      {diff !== undefined && (
        <button type="button" class="btn" onClick={actions.home}>
          First <span class="desktop">difference</span>
        </button>
      )}
      {diff === undefined && run.model.failure !== undefined && (
        <button type="button" class="btn" onClick={() => store.openFailure()}>
          <Icon name="failed" />
          <span class="desktop">Go to failure</span>
          <span class="phone">Failure</span>
        </button>
      )}
      <div class="set">
        <IconButton icon="minus" label="Zoom out" onClick={actions.zoomOut} />
        <IconButton icon="plus" label="Zoom in" onClick={actions.zoomIn} />
        <button
          type="button"
          class="btn extra"
          disabled={run.event === undefined && run.result === undefined}
          onClick={actions.fitSelection}
        >
          Fit selection
        </button>
        <button type="button" class="btn" onClick={actions.fitRun}>
          Fit run
        </button>
      </div>
      <button
        type="button"
        class="btn square phone"
        aria-label="More controls"
        aria-expanded={hasMore}
        onClick={() => setHasMore(!hasMore)}
      >
        ⋯
      </button>
      <div class="options extra">
        <button
          type="button"
          id="measure"
          class="btn phone"
          onClick={view.ruler?.length === 2 ? actions.deselect : actions.measure}
        >
          {MEASURE_LABELS[view.ruler?.length ?? 0]}
        </button>
        <span class="dim roomy" aria-hidden="true">
          Axis
        </span>
        <Choice
          id="axis"
          label="Axis"
          value={view.axis}
          options={store.axes.map((axis) => [axis, AXIS_NAMES[axis]] as const)}
          onChoose={(axis) => store.set({ axis })}
        />
        {run.model.nodes.length > 3 && (
          <select
            id="nodes"
            class="btn"
            aria-label="Nodes with a lane"
            value={view.showsAllNodes ? "all" : "key"}
            onChange={({ currentTarget }) =>
              store.set({ showsAllNodes: currentTarget.value === "all", pinnedNodes: [] })
            }
          >
            <option value="all">All nodes</option>
            <option value="key">Key nodes</option>
          </select>
        )}
        {runs.some(({ index }) => index.hasHeartbeats) && (
          <label class="check" title="Heartbeats, pings and TCP acknowledgements">
            <input
              type="checkbox"
              checked={view.showsHeartbeats}
              onChange={({ currentTarget }) => store.set({ showsHeartbeats: currentTarget.checked })}
            />
            Heartbeats
          </label>
        )}
      </div>
    </div>
  );
}
