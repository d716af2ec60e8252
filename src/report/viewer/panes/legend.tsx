import type { JSX } from "preact";
import { formatCount } from "../../../text/words.ts";
import { describeInversions } from "../draw-points.ts";
import type { Store } from "../store.ts";
import { Icon, Line, type PaneProps } from "./parts.tsx";
import { describeRange, formatSpan } from "../draw-axis.ts";

/** The line under the lanes: the measured span, the event under the pointer, or else a remark about the axis, or else the meanings of the marks. */
export function Legend({ store }: PaneProps): JSX.Element {
  const { axis } = store.view;
  const { pointed } = store.screen;
  const remark = axis === "hlc" ? describeInversions(store.run.model, store.window) : "";
  const { measured } = store;
  if (measured !== undefined)
    return (
      <div id="legend">
        <span
          class="says"
          role="status"
        >{`Measured ${formatSpan(measured)}${axis === "time" ? "" : " of true time"}, from ${describeRange(measured)}`}</span>
        <span class="hint">Esc clears</span>
      </div>
    );
  if (pointed !== "" || remark !== "")
    return (
      <div id="legend">
        <Line class="says" text={pointed || remark} />
      </div>
    );
  return (
    <div id="legend">
      {store.diff === undefined ? <RunMarks hasFailed={store.run.model.findings.length > 0} /> : <DiffMarks />}
      <span class="hint">{describeUnmarked(store) || "Ctrl+wheel zooms · Shift+drag measures"}</span>
    </div>
  );
}

function RunMarks({ hasFailed }: { readonly hasFailed: boolean }): JSX.Element {
  return (
    <>
      <span>
        <i class="swatch of-fault" />
        Injected fault
      </span>
      <span>
        <i class="swatch of-message" />
        Message
      </span>
      <span>
        <b class="cross">×</b>Dropped
      </span>
      <span>
        <i class="swatch of-lead" />
        Leads, holds or may write
      </span>
      <span>
        <i class="swatch of-guard" />
        Safeguard tripped
      </span>
      {hasFailed && (
        <span>
          <Icon name="failed" />
          Rule failed
        </span>
      )}
    </>
  );
}

function DiffMarks(): JSX.Element {
  return (
    <>
      <span>▲ Only in this run</span>
      <span>■ Changed</span>
      <span>○ Moved in time</span>
      <span>┆ First difference</span>
    </>
  );
}

function describeUnmarked({ runs, window }: Store): string {
  const counts = runs.flatMap(({ comparison }) => comparison?.marks.countUnmarked(window.from, window.to) ?? []);
  const count = counts.reduce((sum, one) => sum + one, 0);
  return count === 0 ? "" : `Zoom in to see ${formatCount(count)} more differences`;
}
