// The master of a chain (van Renesse and Schneider, 2004). It removes silent servers, and appends those that return.
import { openJournal } from "../journal.mjs";
import { serve } from "../rpc.mjs";

const SESSION_MS = 10_000;
const REVIEW_MS = 3_000;
const SERVERS = process.env.SERVERS.split(",");

const journal = openJournal("master.log");
/** `since` is the epoch in which a member joined. The last member may still be `joining`, and then lacks data. */
let config = journal.recovered.at(-1) ?? { epoch: 1, chain: SERVERS.map((id) => ({ id, since: 1 })), joining: null };

// An earlier process may have granted leases just before it ended, so each session starts anew.
const heardAt = new Map(SERVERS.map((id) => [id, performance.now()]));
const isAlive = (id) => performance.now() - heardAt.get(id) < SESSION_MS;

function publish(change) {
  config = { ...config, ...change, epoch: config.epoch + 1 };
  journal.append([config]);
  console.log(`epoch ${config.epoch}: ${config.chain.map(({ id }) => id).join(" > ")}`);
}

function removeSilentMembers() {
  const chain = config.chain.filter(({ id }) => isAlive(id));
  if (chain.length === config.chain.length) return;
  // Without a member that has all data, the chain must wait for one to return.
  if (chain.every(({ id }) => id === config.joining)) return;
  publish({ chain, joining: chain.some(({ id }) => id === config.joining) ? config.joining : null });
}

serve({
  heartbeat({ id, caughtUpIn }) {
    heardAt.set(id, performance.now());
    const isMember = config.chain.some((member) => member.id === id);
    if (!isMember && config.joining === null)
      publish({ chain: [...config.chain, { id, since: config.epoch + 1 }], joining: id });
    else if (config.joining === id && caughtUpIn === config.epoch) publish({ joining: null });
    return config;
  },
});
setInterval(removeSilentMembers, REVIEW_MS);
