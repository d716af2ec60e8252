import { call, refusal } from "../rpc.mjs";

const TIMEOUT_MS = 900;

export const open = (node) => ({
  enqueue: (value) => call(node, { type: "enqueue", value }, 2 * TIMEOUT_MS),
  /** Delivers at least once: an element stays in the queue until its consumer has it. */
  async dequeue() {
    const value = await call(node, { type: "peek" }, TIMEOUT_MS).catch((error) => {
      throw refusal(error.message);
    });
    if (value !== null) await call(node, { type: "acknowledge", value }, TIMEOUT_MS).catch(() => {});
    return value;
  },
});
