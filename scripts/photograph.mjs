// Takes the picture of a timeline or of plots for the manual. It needs a Chromium; CHROMIUM says where it is.
import { writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { withPalette } from "./png-palette.mjs";

const PICTURE_WIDTH = 1_400;
const NARROW_PAGE_WIDTH = 1_000;
const PLOTS_PAGE_WIDTH = 1_120;
/** The manual is read over the network. */
const PICTURE_BYTES_MAX = 400_000;
const EXPLANATION = ":is(#failure, .race, .worse)";

/**
 * Shows the summary of an explained failure, from its top to the end of the explanation. Of any other run it shows the timeline.
 *
 * @param options.last      The selector of another last element. The page is then narrow, so that its words stay readable in a text.
 * @param options.unfolded  Nodes whose tracks the timeline must show. It then shows the whole run.
 */
export async function photograph(page, picture, { last, unfolded } = {}) {
  const width = last === undefined ? PICTURE_WIDTH : NARROW_PAGE_WIDTH;
  const browser = await launch();
  try {
    const view = await browser.newPage({
      viewport: { width, height: 900 },
      deviceScaleFactor: PICTURE_WIDTH / width,
      reducedMotion: "reduce",
    });
    await view.goto(pathToFileURL(page).href);
    await view.waitForSelector("html[data-ready]", { state: "attached" });
    const isExplained = (await view.locator(EXPLANATION).count()) > 0;
    const bytes = withPalette(
      isExplained ? await shootSummary(view, last ?? EXPLANATION) : await shootTimeline(view, unfolded),
    );
    if (bytes.length > PICTURE_BYTES_MAX)
      throw new Error(`${picture} would have ${bytes.length} bytes, more than ${PICTURE_BYTES_MAX}.`);
    writeFileSync(picture, bytes);
  } finally {
    await browser.close();
  }
}

/** Shows the plots on the page of a sweep. */
export async function photographPlots(page, picture) {
  const browser = await launch();
  try {
    const view = await browser.newPage({
      viewport: { width: PLOTS_PAGE_WIDTH, height: 900 },
      deviceScaleFactor: PICTURE_WIDTH / PLOTS_PAGE_WIDTH,
    });
    await view.goto(pathToFileURL(page).href);
    const { y, height } = await view.locator(".compare").boundingBox();
    const clip = { x: 0, y: y - 12, width: PLOTS_PAGE_WIDTH, height: height + 24 };
    writeFileSync(picture, withPalette(await view.screenshot({ fullPage: true, clip })));
  } finally {
    await browser.close();
  }
}

function launch() {
  return chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium", args: ["--no-sandbox"] });
}

async function shootSummary(view, last) {
  // The margin below the last element would show the top of the next line.
  await view.locator(`${last} ~ *`).evaluateAll((all) => all.forEach((one) => (one.style.visibility = "hidden")));
  const { y, height } = await view.locator(last).first().boundingBox();
  const clip = { x: 0, y: 0, width: view.viewportSize().width, height: Math.ceil(y + height) + 12 };
  return view.screenshot({ fullPage: true, clip });
}

async function shootTimeline(view, unfolded) {
  await view.getByRole("link", { name: "Timeline", exact: true }).click();
  if (unfolded !== undefined) await view.getByRole("button", { name: "Fit run" }).click();
  for (const node of unfolded ?? []) {
    const folder = view.locator(`.folder[aria-label^="${node}:"][aria-expanded=false]`);
    if ((await folder.count()) > 0) await folder.click();
  }
  await view.mouse.move(0, 0);
  await view.evaluate("new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))");
  return view.screenshot();
}
