import { ask } from "./session.js";

export { isDefinite, open } from "./session.js";
export const read = (key) => ask("read", key);
export const write = (key, value) => ask("write", key, value);
