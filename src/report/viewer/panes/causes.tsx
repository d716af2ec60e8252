import type { JSX } from "preact";
import { plural } from "../../../text/words.ts";
import type { RunEvent } from "../run-events.ts";
import type { RunView } from "../run-view.ts";
import type { Store } from "../store.ts";
import { Line, Time, Who } from "./parts.tsx";
import { visibleText } from "../../../text/visible-text.ts";
import type { Reaction } from "../../model/told-model.ts";

const CAUSES_MAX = 5;
const EFFECTS_MAX = 5;
/** Effects beyond this many are counted without being read. */
const EFFECTS_READ_MAX = 200;

interface Chain {
  /** The timer at the beginning, if the chain reaches back to it. */
  readonly timer: string | undefined;
  readonly events: readonly RunEvent[];
  readonly earlier: number;
  readonly later: number;
}

interface CausesProps {
  readonly store: Store;
  readonly event: RunEvent;
}

/**
 * The events that led to the selected event, and the events that came of it. If the selected event is the reaction of a
 * component, its causes begin at the fault.
 */
export function Causes({ store, event }: CausesProps): JSX.Element | null {
  const { reaction } = store.run;
  const chain = findChain(store.run, event);
  const hasOnlyItself = chain.events.length === 0 || (chain.events.length === 1 && chain.timer === undefined);
  if (reaction === undefined && hasOnlyItself) return null;

  const { timer, events, earlier, later } = reaction === undefined ? chain : keepEffects(chain, reaction);
  const first = events[0] ?? event;
  const lacksFault = reaction !== undefined && !reaction.steps.some(({ isFault }) => isFault);
  return (
    <section id="causes">
      <h3>Causes and effects</h3>
      {earlier > 0 && <p class="dim">{plural(earlier, "earlier cause")}</p>}
      {lacksFault && <p class="dim">No record links this to a fault.</p>}
      <div class="chain">
        {reaction !== undefined && <ReactionSteps store={store} event={event} reaction={reaction} />}
        {timer !== undefined && (
          <div class="cause">
            <Time at={first.time} />
            <Line text={store.run.model.names[first.lane] ?? ""} />
            <Line text={`timer “${timer}” fires`} />
          </div>
        )}
        {events.map((one) => (
          <button
            type="button"
            class={one.kind === "violation" ? "cause bad" : "cause"}
            aria-current={one.key === event.key && one.record === event.record}
            onClick={() => store.open(one)}
          >
            <Time at={one.time} />
            <Who model={store.run.model} event={one} length={6} />
            <Line
              class={one.isDropped === true ? "by-fault" : ""}
              text={one.isDropped === true ? `${one.title}, dropped` : one.title}
            />
          </button>
        ))}
      </div>
      {later > 0 && <p class="dim">{plural(later, "more effect")}</p>}
    </section>
  );
}

/** The steps from a fault to the reaction of a component. */
function ReactionSteps({ store, event, reaction }: CausesProps & { readonly reaction: Reaction }): JSX.Element {
  return (
    <>
      {reaction.steps.map(({ record, time, text, isFault }) => (
        <button
          type="button"
          class="cause told"
          aria-current={record === event.record}
          onClick={() => store.openRecord(record, time)}
        >
          <Time at={time} />
          <span class={isFault ? "by-fault" : ""}>{visibleText(text)}</span>
        </button>
      ))}
    </>
  );
}

/** Drops the causes from a chain, because the steps of the reaction replace them. */
function keepEffects(chain: Chain, reaction: Reaction): Chain {
  const events = chain.events.filter(({ record, kind }) => record > reaction.record || kind === "violation");
  return { timer: undefined, events, earlier: 0, later: chain.later };
}

function findChain({ model, events, cone, details }: RunView, event: RunEvent): Chain {
  const records = [...(cone?.records ?? [])].sort((a, b) => a - b);
  const read = (some: readonly number[]): RunEvent[] => some.flatMap((record) => events.ofRecord(record) ?? []);
  const before = records.filter((record) => record < event.record);
  const causes = read(before.slice(-CAUSES_MAX));
  const own =
    event.kind === "violation" ? read(events.resolve(event.record) === event.record ? [event.record] : []) : [event];
  const after = records.filter((record) => record > event.record);
  // Points are many, and would push out the messages and states.
  const notable = read(after.slice(0, EFFECTS_READ_MAX)).filter(({ kind }) => kind !== "point");
  const effects = notable.slice(0, EFFECTS_MAX);
  const failures = model.findings.flatMap(({ record }, finding) =>
    record >= event.record && records.includes(record) ? events.ofKey(events.keyOfFinding(finding)) : [],
  );
  const earlier = before.length - causes.length;
  return {
    timer: earlier > 0 ? undefined : details?.timerOf(causes[0]?.record ?? event.record),
    events: [...causes, ...[...own, ...effects, ...failures].sort((a, b) => a.record - b.record)],
    earlier,
    later: notable.length - effects.length + Math.max(0, after.length - EFFECTS_READ_MAX),
  };
}
