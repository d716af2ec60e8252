import { isMainThread } from "node:worker_threads";
import { Piscina } from "piscina";

export default (number) => number * number;

if (isMainThread) {
  const pool = new Piscina({ filename: import.meta.url, maxThreads: 2 });
  console.log(await Promise.all([1, 2, 3].map((number) => pool.run(number))));
  await pool.destroy();
  process.exitCode = 3;
}
