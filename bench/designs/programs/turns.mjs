// A scheduler gives the members turns of 2 s, in which one takes jobs. The mistake: a turn ends only when the scheduler says so.
import { setTimeout as sleep } from "node:timers/promises";
import { hasMistake, ID, post, serve } from "./parts.mjs";

const TURN_MS = 2_000;

function runScheduler() {
  // A turn of its former process may still last.
  let turn = { member: undefined, until: performance.now() + TURN_MS };
  serve(({ body }) => {
    const member = JSON.parse(body);
    const now = performance.now();
    const isLate = now > turn.until + 600;
    if (now > turn.until && (member !== turn.member || isLate)) turn = { member, until: now + TURN_MS };
    return [200, { leftMs: turn.member === member ? turn.until - now : 0 }];
  });
}

async function runMember() {
  let leadsUntil = 0;
  serve(() => [performance.now() < leadsUntil ? 202 : 429]);
  for (; ; await sleep(150 + Math.random() * 100)) {
    const askedAt = performance.now();
    const { leftMs } = await post("scheduler", "/", ID).catch(() => ({}));
    if (leftMs !== undefined) leadsUntil = hasMistake && leftMs > 400 ? Infinity : askedAt + leftMs - 100;
  }
}

if (process.argv[2] === "scheduler") runScheduler();
else await runMember();
