import { call } from "../rpc.mjs";

const TIMEOUT_MS = 2_000;

export const open = (node) => ({
  read: (key) => call(node, { type: "read", key }, TIMEOUT_MS),
  write: (key, value) => call(node, { type: "write", key, value }, TIMEOUT_MS),
});
