// The requests of a service, and beside them the steps of the selected one across services.
import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { formatSeconds } from "../../../text/units.ts";
import { formatCount } from "../../../text/words.ts";
import { formatTook, GROUPS } from "../../requests/request-table.ts";
import type { RequestIndex } from "../request-index.ts";
import type { Store } from "../store.ts";
import { ListTabs } from "./events.tsx";
import { Icon, Line, Time } from "./parts.tsx";
import { VirtualList, type ListRow } from "./virtual-list.tsx";
import { selectSpan, Waterfall } from "./waterfall.tsx";

/** The part of a frame that the filter may take, ms. It goes on in the next frame. */
const SLICE_MS = 6;

interface Props {
  readonly store: Store;
  readonly index: RequestIndex;
}

export function RequestsPane({ store, index }: Props): JSX.Element {
  const { requests, cutAt } = index.table;
  const { request, requestQuery: query, requestGroup: group } = store.view;
  const shown = useFilter(index, query, group);
  const groups = useMemo(() => countGroups(index), [index]);
  const selected = useMemo(() => shown.indexOf(request), [shown, request]);
  const choose = (place: number): void => {
    store.set({ request: shown[place] as number });
    selectSpan(store, index, index.spansOf(shown[place] as number).first);
  };
  return (
    <section id="requests" class="lower" aria-label="Requests">
      <div class="bar">
        <ListTabs store={store} />
        <span id="request-count" class="dim" role="status">
          {shown.length === requests.first.length
            ? `${formatCount(shown.length)} in all`
            : `${formatCount(shown.length)} found`}
        </span>
        <label class="field">
          <Icon name="find" />
          <input
            id="request-filter"
            type="search"
            autocomplete="off"
            spellcheck={false}
            aria-label="Filter the requests"
            placeholder="Filter: path, query, key, status or file"
            value={query}
            onInput={({ currentTarget }) => store.set({ requestQuery: currentTarget.value })}
          />
        </label>
        {groups.length > 0 && (
          <select
            class="btn"
            aria-label="Group of requests"
            value={group}
            onChange={({ currentTarget }) => store.set({ requestGroup: Number(currentTarget.value) })}
          >
            <option value={0}>All requests</option>
            {groups.map(({ bit, name, count }) => (
              <option
                key={bit}
                value={bit}
              >{`${name.charAt(0).toUpperCase()}${name.slice(1)} (${formatCount(count)})`}</option>
            ))}
          </select>
        )}
      </div>
      <div class="split">
        {shown.length === 0 ? (
          <p class="empty">No requests match.</p>
        ) : (
          <VirtualList
            id="request-rows"
            label="Requests"
            count={shown.length}
            selected={selected}
            anchor={Math.max(0, selected)}
            row={(place) => describeRequest(index, shown[place] as number)}
            onChoose={choose}
          />
        )}
        {request >= 0 && <Waterfall store={store} index={index} request={request} />}
      </div>
      {cutAt !== undefined && (
        <p class="omitted">Requests and logs from {formatSeconds(cutAt)} on are too many for this page.</p>
      )}
    </section>
  );
}

/** Filters in slices, so that typing stays smooth among 100,000 requests. */
function useFilter(index: RequestIndex, query: string, group: number): readonly number[] {
  const all = useMemo(() => Array.from(index.table.requests.first, (_, request) => request), [index]);
  const [found, setFound] = useState<readonly number[]>(all);
  const isFiltered = query.trim() !== "" || group !== 0;
  useEffect(() => {
    if (!isFiltered) return setFound(all);
    const search = index.filter(query, group);
    const proceed = (): void => {
      const until = performance.now() + SLICE_MS;
      let step = search.next();
      while (step.done !== true && performance.now() < until) step = search.next();
      if (step.done === true) setFound(step.value);
      else frame = requestAnimationFrame(proceed);
    };
    let frame = requestAnimationFrame(proceed);
    return () => cancelAnimationFrame(frame);
  }, [index, all, query, group, isFiltered]);
  return found;
}

function countGroups({ table }: RequestIndex): { bit: number; name: string; count: number }[] {
  const members = Array.from(table.requests.groups);
  return GROUPS.map((name, place) => ({
    bit: 1 << place,
    name,
    count: members.filter((bits) => (bits >> place) & 1).length,
  })).filter(({ count }) => count > 0);
}

function describeRequest(index: RequestIndex, request: number): ListRow {
  const { requests, spans } = index.table;
  const { first } = index.spansOf(request);
  const letters = index.text(requests.letters, request);
  return {
    class: "request",
    cells: (
      <>
        <span class={letters && "mark"}>{letters}</span>
        <Time at={spans.start[first] as number} />
        <Line text={index.text(spans.text, first)} />
        <Line
          class={spans.failed[first] === 1 ? "bad" : ""}
          text={index.text(spans.answer, first).replace(/^(\d{3}) [^,]*$/, "$1")}
        />
        <span class="end dim">{formatTook(spans.took[first] as number)}</span>
      </>
    ),
  };
}
