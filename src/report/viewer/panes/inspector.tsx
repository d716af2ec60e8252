// The selected event: its body, its causes and effects, its line of code, and the states of its node.
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { visibleText } from "../../../text/visible-text.ts";
import { compareVariable } from "../../model/compare-variables.ts";
import { BODIES_BYTES_MAX, type SourceExcerpt } from "../../model/event-details.ts";
import type { Finding } from "../../model/told-model.ts";
import { readData } from "../../packed/read-block.ts";
import type { SpanDetails } from "../../requests/request-table.ts";
import { copyText } from "../actions.ts";
import { causeOf } from "../cone.ts";
import { effectWords } from "../effects.ts";
import type { RequestIndex } from "../request-index.ts";
import { hasOwnRecord, type RunEvent } from "../run-events.ts";
import type { Store } from "../store.ts";
import { unpacked } from "../unpack.ts";
import { BodyTree } from "./body-tree.tsx";
import { Causes } from "./causes.tsx";
import { NodeStates, StateDifferences } from "./node-states.tsx";
import { Icon, Line, Time, type PaneProps } from "./parts.tsx";
import { keepUnits } from "../../model/keep-units.ts";

const STEPS_MAX = 100;

interface EventProps {
  readonly store: Store;
  readonly event: RunEvent;
}

export function Inspector({ store }: PaneProps): JSX.Element {
  const { run, requests, view, diff } = store;
  // A failure is shown as the event at which the rule failed, if there is one.
  const event =
    run.event?.kind === "violation"
      ? (run.events.ofRecord(run.events.resolve(run.event.record)) ?? run.event)
      : run.event;
  return (
    <section id="details" aria-label="Details" tabIndex={0} key={`${event?.key} ${event?.record}`}>
      <div class="bar" aria-live="polite">
        <h2>
          <Line text={event?.title ?? "Details"} />
        </h2>
        {event !== undefined && <Line class="who" text={event.who} />}
        {event !== undefined && (
          <span class={event.isDropped === true ? "end by-fault" : "end dim"}>{describeEnd(event)}</span>
        )}
      </div>
      {requests !== undefined && view.span >= 0 && <RequestStep index={requests} span={view.span} />}
      {event !== undefined &&
        (hasOwnRecord(event) ? (
          <EventSections store={store} event={event} />
        ) : (
          <CodeSections store={store} event={event} />
        ))}
      {diff !== undefined && <StateDifferences store={store} />}
      {event === undefined && view.span < 0 && <NothingSelected store={store} />}
    </section>
  );
}

/** Without a selection, the steps of the summary are the places to start from. */
function NothingSelected({ store }: { readonly store: Store }): JSX.Element {
  const { run, cursor, diff } = store;
  const steps = diff === undefined ? run.model.story.slice(0, STEPS_MAX) : [];
  const current = steps.findLast(({ time }) => time <= cursor);
  return (
    <section>
      <p class="dim">Select an event to see its body, its causes and its effects.</p>
      {steps.map((step) => (
        <button
          type="button"
          class={step.isBad ? "story-step bad" : "story-step"}
          aria-current={step === current}
          onClick={() => {
            store.openStep(step);
            store.unfoldSelected();
          }}
        >
          <span class="mark number">{step.number}</span>
          <Time at={step.time} />
          <span>{visibleText(keepUnits(step.text.replaceAll("`", "")))}</span>
        </button>
      ))}
    </section>
  );
}

function describeEnd({ kind, end }: RunEvent): string {
  return kind === "message" && /^\d/.test(end) ? `delivered in ${end}` : end;
}

function EventSections({ store, event }: EventProps): JSX.Element {
  const { model, events, details, reaction } = store.run;
  const { kind, record, text } = event;
  const findings = model.findings.filter(
    (one) => events.resolve(one.record) === record && (record >= 0 || one.time === event.time),
  );
  const cause = kind === "message" ? undefined : events.ofRecord(causeOf(model, findings[0]?.record ?? record));
  const trigger = cause?.kind === "message" ? cause : undefined;
  // The line behind the message that caused a state is on another node. The account may know the one that set it.
  const setter =
    kind === "state" ? model.sentences?.find(({ time, node }) => time === event.time && node === event.who) : undefined;
  const source =
    details?.sourceOf(record) ??
    (setter?.place && details?.sourceAt(setter.place)) ??
    (kind === "state" ? undefined : details?.sourceOf(trigger?.record ?? -1));
  const effect = kind === "call" ? effectWords(model, record) : "";
  const causes = <Causes store={store} event={store.run.event ?? event} />;
  const hasText = text !== "" && kind !== "violation" && (kind === "log" || details?.bodyOf(record) === undefined);
  return (
    <>
      {findings.map((finding) => (
        <Failure finding={finding} />
      ))}
      {reaction && causes}
      {hasText && (
        <section>
          <pre>{visibleText(text)}</pre>
        </section>
      )}
      {kind !== "log" && <BodySection store={store} event={event} title={kind === "message" ? "Body" : "Fields"} />}
      {effect !== "" && (
        <section>
          <h3>Order of calls</h3>
          <p id="effect">{visibleText(effect)}</p>
        </section>
      )}
      {trigger !== undefined && (
        <BodySection store={store} event={trigger} title={`Caused by ${trigger.title}, ${trigger.who}`} />
      )}
      {!reaction && causes}
      {source !== undefined && <Source excerpt={source} />}
      {kind !== "message" && <NodeStates store={store} node={event.lane} />}
    </>
  );
}

/** The change of a variable, with its values on all nodes, or a sentence of the account about the code. */
function CodeSections({ store, event }: EventProps): JSX.Element {
  const { model, details } = store.run;
  const { path, time, line, title } = event;
  const { variables, nodes } = model;
  const cells = variables && path !== undefined ? compareVariable(variables, { path, nodes, time }) : [];
  const bare = line?.code === undefined ? undefined : { ...line, first: line.line, lines: [line.code] };
  const source = (line && details?.sourceAt(line)) ?? bare;
  return (
    <>
      <section id="change">
        <p>
          <span class="time">{(time / 1e6).toFixed(6)} s</span> {visibleText(title)}
        </p>
        <dl class="pairs">
          {cells
            .filter(({ node }) => Object.hasOwn(variables?.log.ends ?? {}, node))
            .map(({ node, text, isOdd }) => (
              <>
                <dt>
                  <Line text={node} />
                </dt>
                <dd class={isOdd ? "odd" : ""}>
                  <Line class="mono" text={text} />
                </dd>
              </>
            ))}
        </dl>
      </section>
      {source !== undefined && <Source excerpt={source} />}
    </>
  );
}

function Failure({ finding: { title, checker, message } }: { readonly finding: Finding }): JSX.Element {
  return (
    <section class="failure">
      <h3 title={checker}>
        <Icon name="failed" />
        {visibleText(`Rule failed: ${title}`)}
      </h3>
      {!message.includes(title) && <p>{visibleText(message)}</p>}
    </section>
  );
}

function BodySection({ store, event, title }: EventProps & { readonly title: string }): JSX.Element | null {
  const { details, hasDetails } = store.run;
  const body = details?.bodyOf(event.record);
  if (event.kind !== "message" && Object.keys(body ?? {}).length === 0) return null;
  const missing = !hasDetails
    ? "This page was written with --bare, which omits all bodies."
    : details === undefined
      ? "Unpacking…"
      : `This body is not in the page, which holds at most ${BODIES_BYTES_MAX / 1e6} MB of bodies. Export the run with faultline report --format ndjson to see it.`;
  return (
    <section class="body">
      <h3>
        <Line text={title} />
        {body !== undefined && (
          <button
            type="button"
            class="end dim"
            onClick={() => copyText(store, JSON.stringify(body, undefined, 2), "body")}
          >
            <Icon name="copy" /> Copy JSON
          </button>
        )}
      </h3>
      {body === undefined ? <p class="dim">{missing}</p> : <BodyTree store={store} record={event.record} body={body} />}
    </section>
  );
}

function Source({ excerpt: { file, line, first, lines } }: { readonly excerpt: SourceExcerpt }): JSX.Element {
  return (
    <section id="source">
      <h3>
        Source <Line class="end dim mono" text={`${file}:${line}`} />
      </h3>
      {lines.map((text, place) => (
        <div class="source-line mono" aria-current={first + place === line}>
          <span>{first + place}</span>
          <Line text={text} />
        </div>
      ))}
    </section>
  );
}

/** The headers, bodies and rows of all steps, which are unpacked when the first one is selected. */
let spanDetails: Promise<SpanDetails> | undefined;

function RequestStep({ index, span }: { readonly index: RequestIndex; readonly span: number }): JSX.Element {
  const [details, setDetails] = useState<SpanDetails | undefined>(undefined);
  useEffect(() => {
    if (document.getElementById("request-details") === null) return;
    spanDetails ??= unpacked("request-details").then((bytes) => readData(bytes) as SpanDetails);
    void spanDetails.then(setDetails);
  }, []);
  const { text, answer, place } = index.table.spans;
  const summary = `${index.text(text, span)}\n\n${index.text(answer, span)}`.trim();
  const whole =
    details &&
    (details.texts[details.index[span] as number] ?? `${summary}\n\nThe page has no room for more. See trace.bin.`);
  return (
    <section>
      <h3>
        Request step <Line class="end dim mono" text={index.text(place, span)} />
      </h3>
      <pre id="fall-details">{visibleText(whole || summary)}</pre>
    </section>
  );
}
