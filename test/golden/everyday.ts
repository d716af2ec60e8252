import { AsyncLocalStorage } from "node:async_hooks";
import { createHash, generateKeyPairSync, randomInt, sign } from "node:crypto";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { at, defineProgram, defineScenario, pause, skew } from "faultline";

/** Taken when the file is loaded, as many packages do. */
const { now } = Date;
const context = new AsyncLocalStorage<string>();

/** What everyday code takes from Node.js, in messages and records: all of it must be the seed's, on every version of Node. */
const worker = defineProgram("everyday-worker", ({ peers, transport, observer }) => {
  const { privateKey } = generateKeyPairSync("ed25519");
  const started = performance.now();
  transport.subscribe((from, { text, sentAt }) => {
    observer.point("job", { from, text: text as string, ageMs: now() - Number(sentAt) });
  });
  const work = async (): Promise<void> => {
    for (let i = 0; i < 3; i++) {
      await sleep(100 + randomInt(50));
      const text = `${String(context.getStore())} ${sign(null, Buffer.from(String(i)), privateKey).toString("hex", 0, 4)}`;
      for (const peer of peers) transport.send(peer, { type: "job", text, sentAt: now() });
    }
  };
  void context.run(crypto.randomUUID(), work);
  const beat = setInterval(() => {
    const hash = createHash("sha256").update(String(Math.random())).digest("hex").slice(0, 8);
    const since = Math.round(performance.now() - started);
    observer.point("beat", { at: new Date().toString(), hash, since, host: hostname(), total: (1_234.5).toLocaleString() });
    if (since > 900) clearInterval(beat);
  }, 250);
});

export default defineScenario({
  name: "everyday",
  nodes: [{ program: worker, count: 3 }],
  faults: [at("200ms", pause({ node: "n2", for: "200ms" })), at("300ms", skew({ node: "n3", offset: "+1s" }))],
  duration: "1200ms",
});
