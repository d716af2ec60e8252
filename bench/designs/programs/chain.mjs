// Lines enter at the head, and are read at the tail. Any member forwards. The mistake: the head acknowledges a line that the tail has not.
import { hasMistake, ID, MEMBERS, openLog, post, serve } from "./parts.mjs";

const [head] = MEMBERS;
const tail = MEMBERS.at(-1);
const log = ID === tail ? openLog() : undefined;

async function append(line) {
  if (ID !== head) return post(head, "/append", line);
  const stored = post(tail, "/store", line);
  return hasMistake ? stored.catch(() => ({})) : stored;
}

serve(async ({ method, path: [route], body }) => {
  if (route === "append") return [200, await append(JSON.parse(body))];
  if (route === "read") return [200, log.entries];
  if (route === "store") {
    log.append(JSON.parse(body));
    log.entries.push(JSON.parse(body));
    return [200];
  }
  if (method === "GET") return [200, (log?.entries ?? (await post(tail, "/read", {}))).join("\n")];
  await append(body);
  return [201, ""];
});
