// A seat is looked up and then booked, in a transaction that takes no lock.
const { FIXED, connectPool, serve } = require("./kit.js");

const pool = connectPool();
serve({
  "POST /bookings": async ({ body: { seat } }) => {
    const db = await pool.connect();
    try {
      await db.query("BEGIN");
      if (FIXED) await db.query("SELECT pg_advisory_xact_lock($1)", [seat]);
      const { rowCount } = await db.query("SELECT 1 FROM bookings WHERE seat = $1", [seat]);
      if (rowCount === 0) await db.query("INSERT INTO bookings (seat) VALUES ($1)", [seat]);
      await db.query("COMMIT");
      db.release();
      return [rowCount === 0 ? 201 : 409];
    } catch (error) {
      db.release(error);
      throw error;
    }
  },
});
