// Names the reasons why requests do not replay, each with its next step.
import { formatCount, shorten } from "../../text/words.ts";
import { isLoopback, STORE_MEGABYTES_MAX, type CopyProblem, type Exchange } from "./events.ts";
import type { Recording, Routed } from "./recording.ts";
import type { Loss } from "./replay-flows.ts";
import { describeFailure } from "./replay-steps.ts";

const SHOWN_MAX = 10;
const ANSWER_MAX = 100;
const ONE_WORKER = "--runInBand for Jest, --no-file-parallelism for vitest, or --test-concurrency=1 for node --test";

/** One line for each route and cause. @param sent  The requests that the processes of the recording sent. */
export function describeLosses(losses: readonly Loss[], sent: readonly Exchange[]): string[] {
  const groups = new Map<string, Loss[]>();
  for (const loss of losses) {
    const key = [loss.request.route, loss.request.status, loss.replay.results[loss.index]?.status].join();
    groups.set(key, [...(groups.get(key) ?? []), loss]);
  }
  const lines = [...groups.values()]
    .sort((a, b) => Number(b[0]?.request.isWrite) - Number(a[0]?.request.isWrite))
    .flatMap(([first, ...others]) => {
      const more = others.length === 0 ? "" : ` (${formatCount(others.length + 1)} requests)`;
      return first === undefined
        ? []
        : first.replay.mask(`${first.request.route}${more} is left out. ${describeLoss(first, sent)}`);
    });
  const rest = lines.length - SHOWN_MAX;
  return rest > 0
    ? [...lines.slice(0, SHOWN_MAX), `The requests of ${formatCount(rest)} more routes are left out.`]
    : lines;
}

function describeLoss({ request, replay, index }: Loss, sent: readonly Exchange[]): string {
  const result = replay.results[index];
  if (result === undefined || (result.status === 0 && replay.run.errors !== undefined))
    return `The run ended at it: ${describeFailure(replay)}`;
  const { problem, answer, failure, unknownHost } = result;
  const difference =
    problem === undefined || result.status !== request.status
      ? `It was answered ${request.status}, but in the simulator ${shorten(answer, ANSWER_MAX).replace(/\.$/, "")}.`
      : `In the simulator, ${problem.replace(/\.$/, "")}.`;
  const call = findOutsideCall(request, sent);
  if (call !== undefined || unknownHost !== undefined)
    return `${difference}\n    ${describeOutsideCall(call, unknownHost)}`;
  if (failure !== undefined) return `${difference}\n    Before that, ${failure}.`;
  if (result.status === 0)
    return `${difference}\n    The service probably waits for a host or a store that is not in the simulator.`;
  if ("transaction" in request && request.transaction !== undefined) return difference;
  return `${difference}\n    No call failed, so the test probably has a mock, or needs a file or a value in memory that no copy has.`;
}

/** A call that the service made while it handled the request. */
function findOutsideCall(request: Routed, sent: readonly Exchange[]): Exchange | undefined {
  const isOwn = ({ method, url }: Exchange): boolean =>
    method === request.method && new URL(url).pathname === new URL(request.url).pathname;
  return sent.find(
    (call) => call.start > request.start && call.end < request.end && URL.canParse(call.url) && !isOwn(call),
  );
}

function describeOutsideCall(call: Exchange | undefined, unknownHost: string | undefined): string {
  if (call === undefined)
    return `The service calls the unknown host ${unknownHost ?? ""}, which the tests mock. It needs a node { program: http-stub, aliases: [${unknownHost ?? ""}] }.`;
  const { host, hostname, port, pathname } = new URL(call.url);
  const route = JSON.stringify({
    [`${call.method} ${pathname}`]: { status: call.status, body: shorten(call.answer, ANSWER_MAX) },
  });
  const address = isLoopback(hostname) ? `localhost: { ${port}: NODE } on the service` : `aliases: [${hostname}]`;
  const place = call.place === undefined ? "" : ` at ${call.place}`;
  return `The service calls ${host}${place}, and that host is not in the simulator. It needs an http-stub with the routes ${route}, and ${address}.`;
}

/** The things about the test run itself that keep its copies from being true. */
export function describeObstacles({ lanes, problems }: Recording): string[] {
  const notes = [...new Set(problems.map(({ store }) => store))].flatMap((store) => {
    const own = problems.filter((problem) => problem.store === store);
    const omitted = own.flatMap(({ reason, detail }) => (reason === "omitted" ? detail : []));
    const failures = own.filter(({ reason }) => reason !== "omitted");
    return [...failures.slice(-1).map(describeProblem), ...listSome(`These parts of ${store} are not copied`, omitted)];
  });
  if (lanes.flat().some(({ transaction }) => transaction !== undefined))
    notes.push(
      "Some tests run inside a transaction, whose rows no copy can see. Requests that need such fixtures cannot replay; let those tests commit.",
    );
  // Only processes that write can disturb each other's tests, so a server of downloads does not count.
  const writers = lanes.filter((lane) => lane.some(({ method }) => method !== "GET"));
  const spans = writers.map((lane) => ({
    start: lane[0]?.start ?? 0,
    end: lane.at(-1)?.end ?? 0,
    stores: new Set(lane.flatMap(({ before }) => Object.keys(before))),
  }));
  const shared = spans.flatMap((span, i) =>
    spans
      .slice(0, i)
      .flatMap((earlier) =>
        earlier.end > span.start ? [...span.stores].filter((store) => earlier.stores.has(store)) : [],
      ),
  );
  if (shared.length > 0)
    notes.push(
      `Parallel workers share ${shared[0] ?? ""}, so their copies have each other's rows. Record with one worker: ${ONE_WORKER}.`,
    );
  return notes;
}

export function describeProblem({ store, reason, detail }: CopyProblem): string {
  if (reason === "remote")
    return `${store} is not on this machine, so it was not copied. To allow that, pass --store-host ${detail}.`;
  if (reason === "native") return `The tests load ${store}, which is native code, so its database is not copied.`;
  if (reason === "large") return `${store} has ${detail}, and at most ${STORE_MEGABYTES_MAX} MB are copied.`;
  return `${store} could not be copied: ${detail.replace(/\.$/, "")}.`;
}

export function listSome(text: string, names: readonly string[]): string[] {
  const distinct = [...new Set(names)];
  return distinct.length === 0
    ? []
    : [`${text}: ${distinct.slice(0, SHOWN_MAX).join(", ")}${distinct.length > SHOWN_MAX ? ", …" : ""}.`];
}
