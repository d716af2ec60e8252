import mysql from "mysql2/promise";

const pool = mysql.createPool({ uri: process.env.URL, connectTimeout: 2_000 });

async function query(sql, values) {
  const connection = await pool.getConnection();
  try {
    const [result] = await connection.query({ sql, values, timeout: 2_000 });
    connection.release();
    return result;
  } catch (error) {
    // After a time-out the connection still waits for its answer.
    connection.destroy();
    throw error;
  }
}

/** A trigger takes the item from the stock, so no transaction stays open while a client is away. */
export async function order(id) {
  await query("INSERT IGNORE INTO orders VALUES (?)", [id]);
}

export async function readStock() {
  return (await query("SELECT n FROM stock"))[0].n;
}
