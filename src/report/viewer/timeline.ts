import { drawAxis, drawCursor, drawMeasured } from "./draw-axis.ts";
import { drawClients } from "./draw-clients.ts";
import { drawFaults, drawTints, drawWriters } from "./draw-faults.ts";
import { drawFailures, drawLanes } from "./draw-lanes.ts";
import { drawMessages, type DrawnMessage } from "./draw-messages.ts";
import { drawPoints, type DrawnPoint } from "./draw-points.ts";
import { drawTestSteps } from "./draw-test.ts";
import type { Scene } from "./scene.ts";
import { Surface } from "./surface.ts";
import { createTheme, findPixelRatio, type Scheme, type Theme } from "./theme.ts";

/** A frame as it was drawn, from which the pointer's target is found. */
export interface Frame {
  readonly scene: Scene;
  readonly messages: readonly DrawnMessage[];
  readonly points: readonly DrawnPoint[];
}

/** Draws the lanes of a run on a canvas, which is as large as the part of them that is visible. */
export class Timeline {
  readonly canvas: HTMLCanvasElement;
  #surface: Surface;
  frame: Frame | undefined;

  constructor(canvas: HTMLCanvasElement) {
    const context = canvas.getContext("2d");
    if (context === null) throw new Error("This browser has no canvas.");
    this.canvas = canvas;
    this.#surface = new Surface(context, createTheme(context, "light"));
  }

  get theme(): Theme {
    return this.#surface.theme;
  }

  /** @param drawOver  Draws above the lanes, and under the axis. */
  draw(scene: Scene, scheme: Scheme, drawOver: (surface: Surface, scene: Scene) => void): Frame {
    const { canvas } = this;
    const { context } = this.#surface;
    if (scheme !== this.theme.scheme) this.#surface = new Surface(context, createTheme(context, scheme));
    const surface = this.#surface;
    surface.names = scene.layout.names;
    const ratio = findPixelRatio();
    const width = Math.round(scene.width * ratio);
    const height = Math.round(scene.height * ratio);
    if (canvas.width !== width) canvas.width = width;
    if (canvas.height !== height) canvas.height = height;
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    surface.clear(scene.width + 1, scene.height + 1);

    context.translate(0, -scene.scrollTop);
    drawTints(surface, scene);
    drawTestSteps(surface, scene);
    drawFaults(surface, scene);
    drawWriters(surface, scene);
    drawLanes(surface, scene);
    drawClients(surface, scene);
    drawCursor(surface, scene);
    const points = drawPoints(surface, scene);
    const messages = drawMessages(surface, scene);
    drawOver(surface, scene);
    drawFailures(surface, scene);
    drawMeasured(surface, scene);
    context.translate(0, scene.scrollTop);
    drawAxis(surface, scene);
    return (this.frame = { scene, messages, points });
  }
}
