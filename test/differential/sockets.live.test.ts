import { describe, expect, it } from "vitest";
import { playHere, playSimulated } from "./play.ts";
import { DIALOGUES } from "./programs.ts";

/** The same endpoints on this machine's own sockets, and on simulated ones: each must see the same. */
describe.each(Object.entries(DIALOGUES))("%s", (_name, dialogue) => {
  it("looks the same on a simulated machine", async () => {
    expect(await playSimulated(dialogue, 1)).toEqual(await playHere(dialogue));
  });
  it("looks the same between two simulated machines", async () => {
    expect(await playSimulated(dialogue, 2)).toEqual(await playHere(dialogue));
  });
});
