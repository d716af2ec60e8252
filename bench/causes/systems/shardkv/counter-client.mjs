import { read as readValue } from "./client.mjs";

export { add, open } from "./client.mjs";
export const read = async (key) => (await readValue(key)) ?? 0;
