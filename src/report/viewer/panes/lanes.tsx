// The lanes of one run: a canvas of the visible part, and a button over each name that folds its tracks.
import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { shorten } from "../../../text/words.ts";
import { drawDivergence } from "../diff-marks.ts";
import { describeRange } from "../draw-axis.ts";
import { drawInversions } from "../draw-points.ts";
import { AXIS_HEIGHT, type LaneBox, type Layout } from "../layout.ts";
import { listenToPointer } from "../pointer.ts";
import { formatFieldQuery, listLeaves } from "../run-details.ts";
import type { RunView } from "../run-view.ts";
import type { Scene } from "../scene.ts";
import type { Store } from "../store.ts";
import { Timeline } from "../timeline.ts";
import { toggleItem } from "../view-state.ts";
import { findPlot, type View } from "../view.ts";
import { Icon, Line, px, useSize } from "./parts.tsx";

interface Props {
  readonly store: Store;
  readonly run: RunView;
  readonly index: number;
}

export function Lanes({ store, run, index }: Props): JSX.Element {
  const stage = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const { width, height } = useSize(stage);
  const [scrollTop, setScrollTop] = useState(0);
  const { model, suffix, event } = run;
  if (width > 0 && store.view.openNodes === undefined)
    store.keepOpenNodes(run.chooseOpenNodes(store.view, { width, height }));
  const layout = width === 0 ? undefined : run.layOut(store.view, height);

  useLayoutEffect(() => {
    run.timeline = new Timeline(canvas.current as HTMLCanvasElement);
    listenToPointer(run.timeline, {
      window: store.window,
      hover: (hit) => {
        if ((hit?.words ?? "") !== store.screen.pointed) store.setScreen({ pointed: hit?.words ?? "" });
      },
      measure: (anchor, end) => store.set({ ruler: [anchor, end] }),
      choose: (hit, at) => {
        if (hit?.change !== undefined) store.openChange(hit.change);
        else if (hit?.step !== undefined) store.openStep(hit.step, index);
        else store.openRecord(hit?.record ?? -1, hit?.time ?? at, index);
      },
    });
  }, [store, run, index]);

  // A new selection scrolls its lane into view.
  useLayoutEffect(() => {
    const element = stage.current as HTMLElement;
    const box = layout?.lanes[event?.lane ?? -1];
    if (box === undefined) return;
    element.scrollTop = Math.min(box.top - AXIS_HEIGHT, Math.max(element.scrollTop, box.bottom - height));
    setScrollTop(element.scrollTop);
  }, [event, layout === undefined]);

  useLayoutEffect(() => {
    if (layout === undefined) return;
    const top = Math.max(0, Math.min(scrollTop, layout.height - height));
    run.timeline?.draw(
      createScene(store, run, { layout, width, height, scrollTop: top }),
      store.screen.scheme,
      (surface, scene) => {
        if (store.view.axis === "hlc") drawInversions(surface, scene);
        if (store.diff !== undefined) drawDivergence(surface, scene, store.diff.time);
        run.comparison?.marks.draw(surface, scene);
      },
    );
  });

  const name = suffix.slice(1).toUpperCase();
  const toggle = ({ kind, name: node, members }: LaneBox): void => {
    const { openNodes = [], pinnedNodes } = store.view;
    if (kind !== "group") store.set({ openNodes: toggleItem(openNodes, node) });
    else store.set({ pinnedNodes: [...pinnedNodes, ...members.flatMap((member) => model.names[member] ?? [])] });
  };
  return (
    <>
      {name !== "" && (
        <div class="run-title">
          <b>{name}</b>
          <Line text={`${model.scenario}, seed ${model.seed}`} />
          <Icon name={model.status} />
          <Line class="dim" text={model.headline.replaceAll("`", "")} />
        </div>
      )}
      <div
        id={`stage${suffix}`}
        ref={stage}
        class="stage"
        role="group"
        tabIndex={0}
        aria-label={`Lanes${name === "" ? "" : ` of ${name}`}, ${describeRange(store.window)}`}
        onScroll={({ currentTarget }) => setScrollTop(currentTarget.scrollTop)}
      >
        <div style={{ height: px(Math.max(height, layout?.height ?? 0)) }}>
          <canvas
            id={`canvas${suffix}`}
            ref={canvas}
            style={{ width: px(width), height: px(height) }}
            aria-hidden="true"
          />
          {layout?.boxes
            .filter(({ kind, tracks }) => kind === "group" || tracks.length > 0)
            .map((box) => (
              <button
                type="button"
                key={box.members[0]}
                class="folder"
                style={{ top: px(box.headTop - 4), width: px(findPlot(width).left - 10) }}
                aria-expanded={box.isOpen}
                aria-label={describeFolder(box)}
                title={describeFolder(box)}
                onClick={() => toggle(box)}
              />
            ))}
        </div>
      </div>
    </>
  );
}

function describeFolder({ kind, name, note, tracks }: LaneBox): string {
  if (kind === "group") return `${name} of ${note}`;
  return shorten(`${name}: ${tracks.map((track) => `${track.name} ${track.instance}`.trim()).join(", ")}`, 200);
}

function createScene(
  store: Store,
  run: RunView,
  place: Pick<Scene, "width" | "height" | "scrollTop"> & { layout: Layout },
): Scene {
  const { layout, width, height, scrollTop } = place;
  const { cursor, messageSet } = store;
  const query = store.view.query.trim().toLowerCase();
  // A filter such as `term:2` labels the arrows with that field.
  const field = /^\S+?:(?=\S+$)/.exec(query)?.[0];
  const labelOf = (record: number): string => {
    if (field === undefined) return "";
    const leaves = listLeaves(run.details?.bodyOf(record) ?? {});
    const own = leaves.filter((one) => formatFieldQuery(one).toLowerCase().startsWith(field));
    const leaf = own.find((one) => formatFieldQuery(one).toLowerCase() === query) ?? own[0];
    return leaf === undefined ? "" : `${leaf.name} ${String(leaf.value)}`;
  };
  return {
    ...place,
    model: run.model,
    index: run.index,
    view: createView(store, run, width),
    boxes: layout.boxes.filter(({ top, bottom }) => bottom > scrollTop && top < scrollTop + height),
    cursor,
    measured: store.measured,
    messageSet,
    selected: run.selection.record,
    change: run.event?.kind === "variable" ? run.event : undefined,
    related: run.cone,
    found: run.result,
    labelOf,
  };
}

function createView({ window: { from, to }, order, view }: Store, { model }: RunView, width: number): View {
  const seen = { from, to };
  if (order !== undefined && view.axis === "hlc")
    for (const lane of model.nodes.keys()) {
      seen.from = Math.min(seen.from, order.time(order.rank(from), lane));
      seen.to = Math.max(seen.to, order.time(order.rank(to), lane));
    }
  return { from, to, ...findPlot(width), order, seen };
}
