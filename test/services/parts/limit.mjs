import { TASKS } from "./config.mjs";

const waiting = [];
let running = 0;

/** Runs at most TASKS functions at a time. */
export async function limit(work) {
  if (running < TASKS) running++;
  else await new Promise((resolve) => waiting.push(resolve));
  try {
    return await work();
  } finally {
    if (waiting.length > 0) waiting.shift()();
    else running--;
  }
}
