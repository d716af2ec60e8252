// Lets the routes of different tests meet. A flow borrows a request of each writing route that it lacks, with the ids of its own rows.
import type { Copy } from "./events.ts";
import { listWritingRoutes, type Flow } from "./flows.ts";
import { hasWholeCopy, type RecordedRequest, type Recording } from "./recording.ts";

/** The primary keys of each table. */
type Tables = ReadonlyMap<string, readonly string[]>;

/** Each flow that borrows costs a replay, and makes a longer search. */
const BORROWERS_MAX = 3;
const BORROWED_MAX = 16;
const CREDENTIALS = /^(authorization|cookie|x-.*(token|key|auth).*)$/;
/** A value in a path, a query or a body, with the name before it. */
const NAMED_VALUE = /([A-Za-z_][\w-]*)(\/|=|"\s*:\s*\[?\s*"?)([\w-]+)(?=[/?&",}\]\s]|$)/g;

export interface Borrowing {
  readonly flow: Flow;
  readonly borrowed: ReadonlySet<RecordedRequest>;
}

/** @returns the flows that end with rows in the most tables, each with the requests that may fit it. A replay decides which do. */
export function borrowRequests(flows: readonly Flow[], { ids }: Recording): Borrowing[] {
  const listTables = (copy: Copy): Tables =>
    new Map(
      Object.values(copy).flatMap((files) =>
        files.flatMap(([table, file]) => (ids.has(file) ? [[table, ids.get(file) ?? []] as const] : [])),
      ),
    );
  const writes = flows.flat().filter((request) => request.isWrite && hasWholeCopy(request));
  const lenders = [...new Map(writes.map((request) => [request.route, request])).values()];
  const hosts = flows.flatMap((flow) => {
    // Borrowed requests come before the flow deletes what they need.
    const last = flow.findLast((request) => writes.includes(request) && request.method !== "DELETE");
    return last === undefined ? [] : { flow, last, tables: listTables(last.after), routes: listWritingRoutes(flow) };
  });
  hosts.sort((a, b) => b.tables.size - a.tables.size || b.routes.length - a.routes.length);
  const distinct = hosts.filter(
    (host, i) => hosts.findIndex(({ tables }) => String([...tables.keys()]) === String([...host.tables.keys()])) === i,
  );
  return distinct.slice(0, BORROWERS_MAX).flatMap(({ flow, last, tables, routes }) => {
    const own = flow.slice(0, flow.indexOf(last) + 1);
    const borrowed = lenders
      .filter(({ route }) => !routes.includes(route))
      .slice(0, BORROWED_MAX)
      .map((lender) => adapt(lender, { own, from: listTables(lender.before), to: tables }));
    const deletions = borrowed.filter(({ method }) => method === "DELETE");
    const others = borrowed.filter((request) => !deletions.includes(request));
    // The deepest path first, since a deletion may take the rows below it along.
    deletions.sort((a, b) => b.url.split("/").length - a.url.split("/").length);
    const rest = flow.slice(own.length);
    return borrowed.length === 0
      ? []
      : { flow: [...own, ...others, ...rest, ...deletions], borrowed: new Set(borrowed) };
  });
}

/** The request with the borrower's ids and credentials. */
function adapt(
  request: RecordedRequest,
  { own, from, to }: { readonly own: Flow; readonly from: Tables; readonly to: Tables },
): RecordedRequest {
  const mapIds = (text: string): string =>
    text.replace(NAMED_VALUE, (whole, name: string, between: string, id: string) => {
      const table = findTable(from, name, id);
      const present = table === undefined ? [] : (to.get(table) ?? []);
      return present.length === 0 || present.includes(id) ? whole : `${name}${between}${present.at(-1) ?? id}`;
    });
  const headers = Object.entries(request.headers).map(([name, value]): [string, string] => {
    const signedIn = CREDENTIALS.test(name)
      ? own.findLast((one) => one.status < 400 && name in one.headers)
      : undefined;
    return [name, signedIn?.headers[name] ?? value];
  });
  const { origin, pathname, search } = new URL(request.url);
  const url = origin + pathname.split("/").reduce((path, segment) => mapLast(path, segment, mapIds)) + mapIds(search);
  return { ...request, url, headers: Object.fromEntries(headers), body: mapIds(request.body ?? "") };
}

/** Appends a segment to a path. The segment before it is its name. */
function mapLast(path: string, segment: string, mapIds: (text: string) => string): string {
  const name = /[A-Za-z_][\w-]*$/.exec(path)?.[0] ?? "id";
  return `${path}/${mapIds(`${name}/${segment}`).slice(name.length + 1)}`;
}

/** The table that has this key. Serial numbers are in many tables, so their name must fit too. */
function findTable(tables: Tables, name: string, id: string): string | undefined {
  const toStem = (word: string): string =>
    word
      .toLowerCase()
      .replace(/[_-]/g, "")
      .replace(/ids?$/, "")
      .replace(/(ies|s|y)$/, "");
  const holders = [...tables].filter(([, ids]) => ids.includes(id)).map(([table]) => table);
  const named = holders.find((table) => toStem(name) !== "" && toStem(table).endsWith(toStem(name)));
  return named ?? (/^\d+$/.test(id) ? undefined : holders[0]);
}
