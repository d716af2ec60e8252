// Plain GET and PUT in front of etcd's JSON gateway. Each request goes to a random member.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";

const members = process.env.MEMBERS.split(",");
const encode = (text) => Buffer.from(String(text)).toString("base64");

async function callEtcd(method, body) {
  const member = members[Math.floor(Math.random() * members.length)];
  const request = { method: "POST", body: JSON.stringify(body), signal: globalThis.AbortSignal.timeout(1000) };
  const response = await fetch(`http://${member}:2379/v3/kv/${method}`, request);
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

async function serve(request) {
  const key = encode(request.url);
  if (request.method === "PUT") {
    await callEtcd("put", { key, value: encode((await json(request)).value) });
    return { status: 200 };
  }
  const { kvs } = await callEtcd("range", { key });
  return kvs === undefined ? { status: 404 } : { status: 200, value: Buffer.from(kvs[0].value, "base64").toString() };
}

createServer(async (request, response) => {
  const { status, value } = await serve(request).catch(() => ({ status: 503 }));
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify({ value }));
}).listen(3000);
