import { ask } from "./session.js";

export { isDefinite, open } from "./session.js";
export const transfer = (from, to, amount) => ask("transfer", from, to, amount);
export const read = () => ask("read");
