// Sends one call to a node of server.js.
import { request } from "node:http";
import { text } from "node:stream/consumers";

export async function send(node, ...call) {
  const response = await new Promise((resolve, reject) => {
    request(`http://${node}:3000`, { method: "POST" }, resolve).on("error", reject).end(JSON.stringify(call));
  });
  const body = await text(response);
  if (response.statusCode === 200) return JSON.parse(body);
  throw Object.assign(new Error(body), { definite: response.statusCode === 421 });
}
