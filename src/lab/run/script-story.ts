import type { TraceRecord } from "../../trace/record.ts";
import type { StoryLine } from "../../results/result.ts";
import { formatSeconds } from "../../text/units.ts";
import type { Chapter, Narrator } from "../pack/pack.ts";
import { ANSWER_POINT, STEP_POINT } from "../../trace/script-records.ts";

/** Of a longer script, the story has the last steps, which led to its end. The timeline has them all. */
const LINES_MAX = 20;

/** The steps of a script in the story. They have their own limit, so that they displace no line about the cluster. */
export class ScriptStory implements Narrator {
  readonly triggers = [`point:${STEP_POINT}`, `point:${ANSWER_POINT}`];
  readonly #steps: { readonly line: StoryLine; count: number; lastTime: number }[] = [];

  on(record: TraceRecord): void {
    // The line of its answer stands for a request.
    if (record.kind !== "point" || record.fields["isRequest"] === true) return;
    const { time, id } = record;
    const text = String(record.fields["text"]);
    const last = this.#steps.at(-1);
    if (last?.line.text === text && record.name === ANSWER_POINT) {
      last.count++;
      last.lastTime = time;
      return;
    }
    this.#steps.push({ line: { time, since: -1, text, limit: "", record: id }, count: 1, lastTime: time });
    if (this.#steps.length > LINES_MAX) this.#steps.shift();
  }

  finish(): Chapter {
    const story = this.#steps.map(({ line, count, lastTime }) =>
      count === 1 ? line : { ...line, text: `${line.text} (${count} times, until ${formatSeconds(lastTime)})` },
    );
    return { story };
  }
}
