import { ask } from "./session.js";

export { isDefinite, open } from "./session.js";
export const add = (element) => ask("add", element);
export const remove = (element) => ask("remove", element);
export const read = () => ask("read");
