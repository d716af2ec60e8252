// A peer of a key-value store without a leader. With `ELECTION=quorum`, each request asks a majority twice, as in the register of
// Attiya, Bar-Noy and Dolev. With `gossip`, a peer answers alone, so both sides of a cut rightly acknowledge writes.
import { BEAT_MS, CALL_MS, listen, load, save, sleep, truth } from "./kit.mjs";
import { openLinks } from "./links.mjs";

const { ID, PEERS, ELECTION, TRANSPORT } = process.env;
const NOTHING = { count: 0, by: "", value: null };

const peers = PEERS.split(",");
const quorum = ELECTION === "gossip" ? 1 : Math.floor((peers.length + 1) / 2) + 1;
const entries = load({});
const rounds = new Map();
let lastId = 0;

const isNewer = (a, b) => a.count > b.count || (a.count === b.count && a.by > b.by);

function store(key, entry) {
  if (entry !== undefined && isNewer(entry, entries[key] ?? NOTHING)) {
    entries[key] = entry;
    save(entries);
  }
  return entries[key] ?? NOTHING;
}

const send = openLinks(TRANSPORT, ({ from, type, id, key, entry }) => {
  if (type === "ask") send(from, { from: ID, type: "answer", id, entry: store(key, entry) });
  else rounds.get(id)?.(entry);
});

/** Offers an entry to all peers. @returns the newest that a majority has; `undefined` without one. */
function askMajority(key, entry) {
  const id = ++lastId;
  return new Promise((resolve) => {
    const answers = [];
    const timer = setTimeout(() => resolve(undefined), CALL_MS);
    rounds.set(id, (answer) => {
      if (answers.push(answer) < quorum) return;
      clearTimeout(timer);
      resolve(answers.reduce((newest, next) => (isNewer(next, newest) ? next : newest)));
    });
    for (const peer of peers) send(peer, { from: ID, type: "ask", id, key, entry });
    rounds.get(id)(store(key, entry));
  }).finally(() => rounds.delete(id));
}

listen(async (key, value) => {
  const newest = await askMajority(key, undefined);
  if (newest === undefined) return [504, "no quorum"];
  const entry = value === undefined ? newest : { count: newest.count + 1, by: `${ID} ${value}`, value };
  return (await askMajority(key, entry)) === undefined ? [504, "no quorum"] : [200, entry.value];
});
for (;;) {
  await sleep(BEAT_MS);
  void askMajority("", undefined).then((newest) => newest && ["can", "can read"].forEach(truth));
}
