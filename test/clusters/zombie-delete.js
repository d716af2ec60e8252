// A set that spreads by gossip over UDP. A removed element leaves a tombstone.
// The bug: tombstones are dropped after 4 s, although a member may not have seen them yet.
import { isFixed, openLog, openUdp, peers, serve } from "./kit.js";

const TOMBSTONE_MS = 4000;
const log = openLog();
const elements = new Set();
/** The time at which this process learnt of each removal. */
const tombstones = new Map();

function merge({ added = [], removed = [] }) {
  for (const element of removed) tombstones.set(element, tombstones.get(element) ?? performance.now());
  for (const element of added) elements.add(element);
  for (const element of tombstones.keys()) elements.delete(element);
}

function learn({ added = [], removed = [] }) {
  const news = {
    added: added.filter((element) => !elements.has(element) && !tombstones.has(element)),
    removed: removed.filter((element) => elements.has(element) || (isFixed && !tombstones.has(element))),
  };
  if (news.added.length + news.removed.length > 0) log.save(news);
  merge(news);
}

function change(news) {
  log.save(news);
  merge(news);
  for (const peer of peers) send(peer, { type: "news", ...news });
}

const send = openUdp(learn);
for (const record of log.records) merge(record);

setInterval(() => {
  for (const [element, since] of isFixed ? [] : tombstones)
    if (performance.now() - since > TOMBSTONE_MS) tombstones.delete(element);
  for (const peer of peers) send(peer, { type: "state", added: [...elements], removed: [...tombstones.keys()] });
}, 500);

serve({
  add: (element) => change({ added: [element] }),
  remove: (element) => change({ removed: [element] }),
  read: () => [...elements],
});
