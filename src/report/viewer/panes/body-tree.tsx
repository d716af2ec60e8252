// The body of an event as a tree. A click on a field filters the events by its value.
import type { JSX } from "preact";
import { formatSeconds } from "../../../text/units.ts";
import { visibleText } from "../../../text/visible-text.ts";
import { formatCount, plural } from "../../../text/words.ts";
import { splitEnvelope } from "../../model/envelope.ts";
import { formatFieldQuery, type Body, type Leaf } from "../run-details.ts";
import type { Store } from "../store.ts";

/** Deeper branches, and longer lists, start folded. */
const OPEN_DEPTH_MAX = 3;
const OPEN_ITEMS_MAX = 12;
/** A longer text, or one of several lines, is shown as a block and cannot be clicked. */
const LEAF_LENGTH_MAX = 120;
/** Other events with the same value that get a link. */
const LINKS_MAX = 2;

interface TreeProps {
  readonly store: Store;
  /** The record that the body belongs to. */
  readonly record: number;
}

export function BodyTree({ body, ...tree }: TreeProps & { readonly body: Body }): JSX.Element {
  const { payload, envelope } = splitEnvelope(body);
  const names = Object.keys(envelope);
  return (
    <div class="tree mono" key={tree.record}>
      <Branches {...tree} value={payload} name="" depth={0} />
      {Object.keys(body).length === 0 && <span class="dim">empty</span>}
      {names.length > 0 && (
        <details>
          <summary>{`envelope {${names.join(", ")}}`}</summary>
          <div>
            <Branches {...tree} value={envelope} name="" depth={1} />
          </div>
        </details>
      )}
    </div>
  );
}

/** @param props.name  Of the field that holds the value. The items of a list are searched by it. */
function Branches({
  value,
  name,
  depth,
  ...tree
}: TreeProps & { readonly value: object; readonly name: string; readonly depth: number }): JSX.Element {
  const rows = Object.entries(value).map(([key, item]: [string, unknown]) => {
    const field = Array.isArray(value) ? name : key;
    const size = typeof item === "object" && item !== null ? Object.keys(item).length : 0;
    if (size === 0) return <LeafRow {...tree} label={key} leaf={{ name: field, value: item }} />;
    return (
      <details open={depth < OPEN_DEPTH_MAX && size <= OPEN_ITEMS_MAX}>
        <summary>
          {visibleText(key)}
          {Array.isArray(item) && ` [${size}]`}
        </summary>
        <div>
          <Branches {...tree} value={item as object} name={field} depth={depth + 1} />
        </div>
      </details>
    );
  });
  return <>{rows}</>;
}

function LeafRow({
  store,
  record,
  label,
  leaf,
}: TreeProps & { readonly label: string; readonly leaf: Leaf }): JSX.Element {
  const { value } = leaf;
  const name = <span class="dim">{visibleText(label)}:</span>;
  if (typeof value === "string" && (value.length > LEAF_LENGTH_MAX || value.includes("\n")))
    return (
      <div class="block">
        {name}
        <pre>{visibleText(value.trimEnd())}</pre>
      </div>
    );
  const text = visibleText(JSON.stringify(value));
  if (typeof value === "object" && value !== null)
    return (
      <div class="leaf">
        {name} {text}
      </div>
    );
  const isChosen = store.view.query === formatFieldQuery(leaf);
  return (
    <>
      <button
        type="button"
        class="leaf"
        aria-pressed={isChosen}
        title="Find this value in other events"
        onClick={() => store.filterByField(leaf)}
      >
        {name} <span>{text}</span>
      </button>
      {isChosen && <SameValue store={store} record={record} />}
    </>
  );
}

function SameValue({ store, record }: TreeProps): JSX.Element {
  const { list, run } = store;
  const keys = Array.from({ length: list.length }, (_, index) => list.keyAt(index));
  const recordOf = (key: number): number | undefined =>
    key >= 0 ? run.model.messages.record[key] : run.events.entries[~key]?.record;
  const others = keys.filter((key) => recordOf(key) !== record);
  if (others.length === 0) return <p class="same">No other event has this value.</p>;
  if (others.length > LINKS_MAX)
    return <p class="same">Same value in {formatCount(others.length)} other events, listed under Events.</p>;
  return (
    <p class="same" aria-label={`Same value in ${plural(others.length, "other event")}`} role="group">
      Same value in{" "}
      {others.map((key, place) => {
        const event = run.events.ofKey(key);
        return (
          <>
            {place > 0 && " and "}
            <button type="button" class="link" onClick={() => store.open(event)}>
              {visibleText(event.who)} at {formatSeconds(event.time)}
            </button>
          </>
        );
      })}
    </p>
  );
}
