// An order is committed and then announced. The fix announces every order that is not marked as announced.
const { FIXED, call, connectPool, retry, serve, sleep } = require("./kit.js");

const pool = connectPool();

async function announce(id) {
  await retry(Infinity, () => call("POST", "http://broker/events", { id }));
  await retry(Infinity, () => pool.query("UPDATE orders SET is_announced = true WHERE id = $1", [id]));
}

async function relay() {
  for (; ; await sleep(2_000)) {
    const { rows } = await retry(Infinity, () => pool.query("SELECT id FROM orders WHERE NOT is_announced"));
    for (const { id } of rows) await announce(id);
  }
}

if (FIXED) relay();
serve({
  "POST /orders": async ({ body: { id } }) => {
    const { rowCount } = await pool.query("INSERT INTO orders (id) VALUES ($1) ON CONFLICT DO NOTHING", [id]);
    if (rowCount === 1) await announce(id);
    return [201];
  },
});
