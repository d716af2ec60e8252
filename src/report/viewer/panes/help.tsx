import type { JSX } from "preact";
import { SHORTCUTS } from "../keys.ts";

type Entries = readonly (readonly [term: string, meaning: string])[];

const FILTERS: Entries = [
  ["any text", "Any text of a row, or a value in a body"],
  ["number:9", "A field with this value, at any depth of a body"],
  ["n1->n3", "Messages on one link"],
  ["node:n1  client:c1", "Events of one node or client"],
  ["type:vote", "Messages of exactly this type; * stands for any text"],
  [
    "kind:state",
    "One kind: message, state, variable, call, fault, log, point (an event of a program), code or violation",
  ],
  ["dropped  cause:cut", "Dropped messages, or those that the fault cut dropped"],
  ["9s..14s  500ms..", "A range of time"],
  ["-word", "Leaves out the matches of a word"],
  ["A preceded by B within 2s", "Also followed by, and either with not"],
];

const DIFF_FILTERS: Entries = [
  ["in:A  in:B", "Events of one run"],
  ["only-A  only-B", "Events that the other run does not have"],
  ["changed  moved", "Events with other contents, or at another time"],
];

const MARKS: Entries = [
  ["Dot, arrow", "A message. Zoom in, select one or filter to see arrows."],
  ["Ring, double head", "A message that a later one overtook; a duplicate"],
  ["Diamond", "An event that a program reported, or a log line"],
  ["Amber lane", "Its links are cut or held"],
  ["Amber line", "Its links are slow, lossy or otherwise faulty"],
  ["Grey hatching", "The process is down or paused"],
  ["Pale fault", "The failure needs another fault, and nothing shows that this one is a cause."],
  ["Client bar", "A call. Hollow with ×: failed. Dashed: no answer."],
  ["Notch on a bar", "When a call on the selected key can have taken effect"],
];

export function Help({ isDiff }: { readonly isDiff: boolean }): JSX.Element {
  const list = (entries: Entries, style: string): JSX.Element => (
    <dl class="pairs">
      {entries.map(([term, meaning]) => (
        <>
          <dt class={style}>{term}</dt>
          <dd>{meaning}</dd>
        </>
      ))}
    </dl>
  );
  return (
    <div class="columns">
      <div>
        <h3>Keys</h3>
        <dl class="pairs">
          {SHORTCUTS.map(({ keys, words, ofDiff }) => (
            <>
              <dt>
                {keys.map(([key]) => (
                  <kbd>{key}</kbd>
                ))}
              </dt>
              <dd>{(isDiff ? ofDiff : undefined) ?? words}</dd>
            </>
          ))}
        </dl>
      </div>
      <div>
        <h3>
          Filter <span class="dim">all words must match</span>
        </h3>
        {list(isDiff ? [...FILTERS, ...DIFF_FILTERS] : FILTERS, "mono")}
        <h3>Marks</h3>
        {list(MARKS, "")}
      </div>
    </div>
  );
}
