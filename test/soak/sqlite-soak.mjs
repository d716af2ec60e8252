// Copies of a replicated database, for each pair of engines that this Node has: `npm run soak -- --area replicated-sqlite`.
import { compareCopies } from "./sqlite-copies.mjs";

/** Of one seed: what fails is soon made again. */
const PER_SEED = 1_000;

/** @returns {Promise<number>} how many pairs of engines have copies that differ. */
export async function soak({ name, statements, ciStatements }, { isCi }) {
  const load = (path) => import(new URL(`../../dist/${path}`, import.meta.url).href);
  const [{ openNodeSqlite: node }, replication, { makeTransaction }, { START }] = await Promise.all(
    [
      "live/index.js",
      "components/replication/index.js",
      "components/replication/transaction.js",
      "components/replication/position.js",
    ].map(load),
  );
  const system = { ...replication, makeTransaction, START };
  const pairs = {
    "node, node": [node, node],
  };
  const total = isCi ? ciStatements : statements;
  let failed = 0;
  for (const [pair, engines] of Object.entries(pairs)) {
    const startedAt = Date.now();
    const sum = { accepted: 0, failed: 0, refused: 0 };
    try {
      for (let seed = 1; (seed - 1) * PER_SEED < total; seed++) {
        const count = await compareCopies({ system, engines, seed, statements: Math.min(total, PER_SEED) });
        for (const key of Object.keys(sum)) sum[key] += count[key];
      }
    } catch (error) {
      failed++;
      console.log(`✗ ${name} ${pair}: ${String(error.cause?.message ?? error.message)}`);
      continue;
    }
    const seconds = ((Date.now() - startedAt) / 1_000).toFixed(0);
    const counts = `${String(sum.accepted)} took effect, ${String(sum.failed)} failed alike, ${String(sum.refused)} refused`;
    console.log(`${name} ${pair}: ${String(total)} statements, copies equal; ${counts}; ${seconds} s`);
  }
  const count = Object.keys(pairs).length;
  console.log(`${String(count - failed)} passed, ${String(failed)} failed`);
  return failed;
}
