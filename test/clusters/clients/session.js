import { call } from "../kit.js";

let node;

export function open(name) {
  node = name;
}
export const isDefinite = (error) => error.status === 421;
export const ask = (name, ...parameters) => call(node, name, parameters, 1900);
