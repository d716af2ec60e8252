import { existsSync } from "node:fs";
import { chromium, type Browser } from "playwright-core";

/** The same engine without a window's parts, which opens a page in a third of the processor time. */
const SHELL = "/usr/bin/chromium-headless-shell";
const PATH = process.env["CHROMIUM"] ?? (existsSync(SHELL) ? SHELL : "/usr/bin/chromium");

export const hasChromium = existsSync(PATH);

export function launchChromium(): Promise<Browser> {
  return chromium.launch({
    executablePath: PATH,
    args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking"],
  });
}
