// The true costs of a generated run, from its written fault and the lines that its programs print. It reads no call and no request.
//
// The true downtime is the time in which the main work, or the part of it that one shard or worker has, would not have been done if it
// had been due. All times are in milliseconds.
import { HARMLESS } from "./generate.mjs";

const CLIENT_TIMEOUT_MS = 10_000;

/**
 * @param run  `lines` has `{ node, time, text }`, and `victim` is the node that the fault hit.
 * @returns the metrics whose truth is known.
 */
export function findTruth(drawn, run) {
  const { shape, at, length, duration } = drawn;
  if (shape === "shop") return countOrders(run.lines);
  const outages = join(listOutages(drawn, run), at, duration);
  const times = {
    downtime: outages.reduce((sum, [from, to]) => sum + to - from, 0),
    recovery: Math.max(0, ...outages.map(([from, to]) => to - Math.max(from, at + length))),
  };
  return shape.startsWith("api") ? { ...times, wait: findWait(drawn, run.lines) } : times;
}

function listOutages(drawn, run) {
  const { family, shape, fault, at, length, flap, duration } = drawn;
  const { lines, victim } = run;
  const end = at + length;
  if (shape === "components" || shape === "ha-node") return listTimesWithoutWriter(drawn, run);
  const blocked = readLines(lines, "blocked").map(({ time, rest }) => [time - Number(rest), time]);
  if (HARMLESS.includes(family)) return family === "harmless" ? [] : blocked;

  const restart = readLines(lines, "started").find(({ node, time }) => node === victim && time >= end);
  const cuts = [];
  if (fault !== "flap") cuts.push([at, fault === "kill" ? (restart?.time ?? end) : end]);
  else for (let from = at; from < end; from += flap.down + flap.up) cuts.push([from, Math.min(end, from + flap.down)]);
  return [...cuts, ...blocked, ...listSpans(lines, { start: "off", end: "on", duration }).map(({ span }) => span)];
}

/** A node cannot write while a fault hits it, whatever it believes. A killed node has to say so anew. */
function listTimesWithoutWriter({ family, fault, at, length, duration }, { lines, victim }) {
  const end = at + length;
  const killed = fault === "kill" ? [{ node: victim, time: at, text: "off writer" }] : [];
  const changes = [...lines, ...killed].sort((a, b) => a.time - b.time);
  const able = listSpans(changes, { start: "on", end: "off", duration }).flatMap(({ node, span: [from, to] }) => {
    if (node !== victim && family !== "breaker") return [[from, to]];
    return [
      [from, Math.min(to, at)],
      [Math.max(from, end), to],
    ];
  });
  const edges = [at, ...join(able, at, duration).flat(), duration];
  return edges.flatMap((time, i) => (i % 2 === 0 ? [[time, edges[i + 1]]] : []));
}

function findWait({ fault, victim, length }, lines) {
  if (fault === "pause" && victim === "api") return Math.min(length, CLIENT_TIMEOUT_MS);
  return Math.max(0, ...readLines(lines, "answered").map(({ rest }) => Number(rest)));
}

function countOrders(lines) {
  const charges = new Map();
  for (const { rest } of readLines(lines, "charged")) charges.set(rest, (charges.get(rest) ?? 0) + 1);
  return {
    lost: readLines(lines, "accepted").filter(({ rest }) => !charges.has(rest)).length,
    repeated: [...charges.values()].filter((count) => count > 1).length,
  };
}

function readLines(lines, word) {
  return lines
    .filter(({ text }) => text.split(" ")[0] === word)
    .map((line) => ({ ...line, rest: line.text.slice(word.length + 1) }));
}

/** The times from each line such as `off store2` to the next line `on store2` of the same node. */
function listSpans(lines, { start, end, duration }) {
  const open = new Map();
  const spans = [];
  for (const { node, time, text } of lines) {
    const [word, what] = text.split(" ");
    const key = `${node} ${what}`;
    if (word === start && !open.has(key)) {
      open.set(key, [time, duration]);
      spans.push({ node, span: open.get(key) });
    } else if (word === end && open.has(key)) {
      open.get(key)[1] = time;
      open.delete(key);
    }
  }
  return spans;
}

/** The parts of some spans between two times, in order and without overlap. */
function join(spans, min, max) {
  const joined = [];
  for (const span of spans.toSorted((a, b) => a[0] - b[0])) {
    const from = Math.max(span[0], min);
    const to = Math.min(span[1], max);
    const last = joined.at(-1);
    if (to <= from) continue;
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else joined.push([from, to]);
  }
  return joined;
}
