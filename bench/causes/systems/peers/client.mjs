// The client of the workload `register`. It follows one redirect.
import { request } from "node:http";
import { text } from "node:stream/consumers";

let home;

async function call(method, url, { follows = true } = {}) {
  const response = await new Promise((resolve, reject) => request(url, { method }, resolve).on("error", reject).end());
  const body = await text(response);
  if (response.statusCode === 307 && follows) return call(method, response.headers.location, { follows: false });
  if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
  return JSON.parse(body).value;
}

export const open = (node) => void (home = `http://${node}:8000/kv`);
export const read = (key) => call("GET", `${home}/${key}`);
export const write = (key, value) => call("PUT", `${home}/${key}/${value}`);
