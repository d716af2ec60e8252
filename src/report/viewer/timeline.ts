import { formatSeconds } from "../../trace/units.ts";
import type { ReportModel } from "../model/model.ts";
import { bandsOf } from "../model/state-at.ts";
import { drawAcknowledged, drawClients } from "./draw-clients.ts";
import { drawEffects, drawLitOrders } from "./draw-effects.ts";
import { drawFaults } from "./draw-faults.ts";
import {
  drawBoundaries,
  drawCursor,
  drawDiscs,
  drawFlag,
  drawGrid,
  drawStoryRules,
  drawTints,
  drawWriters,
  type Lit,
  type Scene,
} from "./draw-frame.ts";
import { drawBands, drawBandText, drawClocks, drawContradictions, drawNames } from "./draw-lanes.ts";
import { drawLitFrames, drawLitMessages } from "./draw-lit.ts";
import { drawMessages, type Drawn } from "./draw-messages.ts";
import { drawPoints, hiddenPointsWords, pointsInView, stampedAxis, type StampedAxis } from "./draw-points.ts";
import { labelMessages } from "./label-messages.ts";
import { layOut, spanAt, type Layout, type View } from "./layout.ts";
import type { AxisName } from "./link.ts";
import { MessageIndex } from "./message-index.ts";
import type { EventOrder } from "./order.ts";
import { Surface } from "./surface.ts";
import { readTheme } from "./theme.ts";

export interface ViewState {
  readonly from: number;
  readonly to: number;
  readonly cursor: number;
  readonly lit: Lit | undefined;
  readonly axis: AxisName;
}

export interface TimelineOptions {
  /** Made on demand, because a large run has millions of moments. */
  readonly order: () => EventOrder;
  readonly drawOver: (surface: Surface, scene: Scene) => void;
}

/** The canvas of the main timeline: draws a window of the model, nothing else. */
export class Timeline {
  readonly #model: ReportModel;
  readonly #context: CanvasRenderingContext2D;
  readonly #layout: Layout;
  readonly #silence: ReturnType<typeof silence>;
  #surface: Surface;
  #scene: Scene | undefined;
  readonly #options: TimelineOptions;
  #stamps: StampedAxis | undefined;
  #drawn: Drawn = { lines: [], told: [], words: "" };
  readonly #index: MessageIndex;

  /** @param id  The canvas in the page. */
  constructor(model: ReportModel, id: string, options: TimelineOptions) {
    const canvas = document.getElementById(id);
    const context = canvas instanceof HTMLCanvasElement ? canvas.getContext("2d") : null;
    if (context === null) throw new Error("This browser draws no canvas.");
    this.#model = model;
    this.#options = options;
    this.#context = context;
    this.#layout = layOut(model);
    this.#index = new MessageIndex(model);
    this.#silence = silence(model);
    this.#surface = new Surface(context, readTheme(context));
  }

  retheme(): void {
    this.#surface = new Surface(this.#context, readTheme(this.#context));
  }

  get canvas(): HTMLCanvasElement {
    return this.#context.canvas;
  }
  get scene(): Scene | undefined {
    return this.#scene;
  }
  /** Describes items in the window that are not drawn individually; `""` if all are. */
  get hidden(): string {
    const scene = this.#scene;
    if (scene === undefined) return "";
    const inversions = this.#stampsOf(scene.view)?.words(scene.view) ?? "";
    return `${this.#drawn.words} ${hiddenPointsWords(this.#model, scene.view, scene.shownPoints)} ${inversions}`.trim();
  }
  get drawn(): Drawn {
    return this.#drawn;
  }

  /** The axis of stamps while it is the axis of a view. */
  #stampsOf({ order }: View): StampedAxis | undefined {
    return order !== undefined && order === this.#stamps?.order ? this.#stamps : undefined;
  }

  draw(state: ViewState): void {
    const { canvas } = this;
    const width = canvas.clientWidth || 1304;
    const { height } = this.#layout;
    const ratio = Math.min(3, devicePixelRatio || 1);
    if (canvas.width !== Math.round(width * ratio) || canvas.height !== Math.round(height * ratio)) {
      canvas.width = Math.round(width * ratio);
      canvas.height = Math.round(height * ratio);
      canvas.style.height = `${String(height)}px`;
    }
    this.#context.setTransform(ratio, 0, 0, ratio, 0, 0);
    const { cursor, lit } = state;
    const view = this.#viewOf(state, width);
    const scene = {
      model: this.#model,
      layout: this.#layout,
      index: this.#index,
      view,
      cursor,
      lit,
      shownPoints: pointsInView(this.#model, view),
    };
    this.#scene = scene;
    this.#paint(scene, width, height);
  }

  #viewOf({ from, to, axis }: ViewState, width: number): View {
    const order = axis === "hlc" ? (this.#stamps ??= stampedAxis(this.#model)).order : undefined;
    if (order === undefined)
      return { from, to, width, order: axis === "order" ? this.#options.order() : undefined, seen: { from, to } };
    const seen = { from, to };
    for (const lane of this.#model.nodes.keys()) {
      seen.from = Math.min(seen.from, order.time(order.rank(from), lane));
      seen.to = Math.max(seen.to, order.time(order.rank(to), lane));
    }
    return { from, to, width, order, seen };
  }

  #paint(scene: Scene, width: number, height: number): void {
    const surface = this.#surface;
    surface.clear(width, height);
    drawTints(surface, scene);
    drawGrid(surface, scene);
    this.#stampsOf(scene.view)?.draw(surface, scene);
    drawStoryRules(surface, scene);
    drawFaults(surface, scene);
    drawWriters(surface, scene);
    this.#drawn = drawMessages(surface, scene);
    drawLitMessages(surface, scene);
    drawBoundaries(surface, scene);
    drawBands(surface, scene);
    drawClocks(surface, scene);
    drawClients(surface, scene);
    drawEffects(surface, scene);
    drawLitFrames(surface, scene);
    drawLitOrders(surface, scene);
    drawPoints(surface, scene);
    drawCursor(surface, scene);
    drawBandText(surface, scene);
    drawContradictions(surface, scene);
    drawNames(surface, scene);
    this.#drawSilence(scene);
    drawAcknowledged(surface, scene);
    labelMessages(surface, scene, this.#drawn);
    drawDiscs(surface, scene);
    drawFlag(surface, scene);
    this.#options.drawOver(surface, scene);
  }

  #drawSilence({ view, layout, model }: Scene): void {
    const found = this.#silence;
    if (found === undefined) return;
    const place = spanAt(view, found.from, found.to, found.lane);
    const lane = layout.lanes[found.lane];
    if (place === undefined || lane === undefined || place.right - place.left < 40) return;
    this.#surface.dimension(
      place.left,
      place.right,
      lane.bottom + 15,
      `${model.names[found.lane] ?? ""} hears nothing for ${formatSeconds(found.to - found.from)}`,
    );
  }
}

/** Time without a message from the old leader before the new one started its campaign. */
export function silence(
  model: ReportModel,
): { readonly lane: number; readonly from: number; readonly to: number } | undefined {
  const old = model.nodes.findIndex((lane) => lane.note === "old leader");
  const next = model.nodes.findIndex((lane) => lane.note === "new leader");
  const fault = Math.min(...model.faults.map((window) => window.from));
  const lane = model.nodes[next];
  const asks = bandsOf(lane).find(
    (band) => band.from > fault && (band.tone === "candidate" || band.tone === "pre-candidate"),
  )?.from;
  if (old < 0 || asks === undefined) return undefined;
  const { sent, took, from, to, fate } = model.messages;
  let heard = -1;
  for (let index = 0; index < sent.length && (sent[index] as number) <= asks; index++) {
    if (from[index] !== old || to[index] !== next || fate[index] !== -1) continue;
    const arrival = (sent[index] as number) + (took[index] as number);
    if (arrival <= asks) heard = Math.max(heard, arrival);
  }
  return heard < 0 ? undefined : { lane: next, from: heard, to: asks };
}
