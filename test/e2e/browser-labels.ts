// Finds labels that overlap or are cut off, in the elements of a page and on its canvas.
import type { Page } from "playwright-core";
import { drawn } from "./browser-frames.ts";

/** The texts of the visible elements that touch another one or leave the page. */
export function findCollisions(page: Page, selector: string): Promise<string[]> {
  return page.evaluate(`(() => {
    const labels = [...document.querySelectorAll(${JSON.stringify(selector)})].flatMap((element) => {
      const range = document.createRange();
      range.selectNodeContents(element);
      const box = range.getBoundingClientRect();
      return box.width === 0 ? [] : [{ text: element.textContent, box }];
    });
    const touch = (a, b) => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 3 && b.top < a.bottom - 3;
    if (labels.length < 10) return ["too few labels"];
    return labels
      .filter(({ box }, i) => box.left < 0 || box.right > innerWidth || labels.some((other, j) => i !== j && touch(box, other.box)))
      .map(({ text }) => text);
  })()`);
}

/** An init script. It keeps the texts of the last frame of the lanes, and the long lines that were drawn over them. */
export const WATCH_CANVAS = `(() => {
  const pen = CanvasRenderingContext2D.prototype;
  const frame = (globalThis.canvasFrame = { texts: [], crossed: [] });
  let segments = [];
  let last;
  const before = (name, listen) => {
    const original = pen[name];
    pen[name] = function (...args) {
      if (this.canvas.id === "canvas") listen.apply(this, args);
      return original.apply(this, args);
    };
  };
  before("setTransform", () => Object.assign(frame, { texts: [], crossed: [] }));
  before("fillText", function (text, x, y) {
    const ink = this.measureText(text);
    const [left, right] = [x - ink.actualBoundingBoxLeft, x + ink.actualBoundingBoxRight];
    frame.texts.push({ text, left, right, top: y - ink.actualBoundingBoxAscent, bottom: y + ink.actualBoundingBoxDescent });
  });
  before("beginPath", () => ((segments = []), (last = undefined)));
  before("moveTo", (x, y) => (last = [x, y]));
  before("lineTo", (x, y) => {
    if (last !== undefined && Math.abs(y - last[1]) > 10) segments.push([...last, x, y]);
    last = [x, y];
  });
  before("stroke", () => {
    for (const [x1, y1, x2, y2] of segments)
      for (const { text, left, right, top, bottom } of frame.texts) {
        const part = ((top + bottom) / 2 - y1) / (y2 - y1);
        const x = x1 + (x2 - x1) * part;
        if (part > 0 && part < 1 && x > left && x < right) frame.crossed.push(text);
      }
  });
})()`;

/** The texts of the lanes that touch another one, leave the canvas, or have a line through them. The page needs {@link WATCH_CANVAS}. */
export async function findCanvasCollisions(page: Page): Promise<string[]> {
  await drawn(page);
  return page.evaluate(`(() => {
    const { texts, crossed } = canvasFrame;
    const width = document.getElementById("canvas").clientWidth;
    const touch = (a, b) => a !== b && a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom && b.top < a.bottom;
    if (texts.length < 10) return ["too few labels"];
    const misplaced = texts.filter((one) => one.left < 0 || one.right > width || texts.some((other) => touch(one, other)));
    return [...crossed, ...misplaced.map(({ text }) => text)];
  })()`);
}

/** The texts of the header, and the placeholders, of which only a part is visible. */
export function findCutTexts(page: Page): Promise<string[]> {
  return page.evaluate(`(() => {
    const pen = document.createElement("canvas").getContext("2d");
    const hints = [...document.querySelectorAll("input[placeholder]")].filter((input) => {
      pen.font = getComputedStyle(input).fontSize + " " + getComputedStyle(input).fontFamily;
      return input.clientWidth > 0 && pen.measureText(input.placeholder).width > input.clientWidth;
    });
    const texts = [...document.querySelectorAll("#top > span")].filter((element) => {
      const range = document.createRange();
      range.selectNodeContents(element);
      const text = range.getBoundingClientRect();
      const box = element.getBoundingClientRect();
      const isHidden = text.width === 0 || text.left >= box.right - 1;
      return !isHidden && (text.right > box.right + 1 || text.bottom > box.bottom + 2);
    });
    return [...hints.map((input) => input.placeholder), ...texts.map((element) => element.textContent)];
  })()`);
}
