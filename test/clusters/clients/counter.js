import { ask } from "./session.js";

export { isDefinite, open } from "./session.js";
export const add = (amount) => ask("add", amount);
export const read = () => ask("read");
