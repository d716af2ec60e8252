// The first member has all documents, and the others redirect to it. The mistake: it does not sync its log.
import { hasMistake, ID, MEMBERS, openLog, serve } from "./parts.mjs";

const [primary] = MEMBERS;
const log = ID === primary ? openLog({ syncs: !hasMistake }) : undefined;
const documents = new Map(log?.entries);

serve(({ method, path, body }) => {
  if (log === undefined) return [307, {}, { location: `http://${primary}/${path.join("/")}` }];
  const [, key] = path;
  if (method === "GET") return documents.has(key) ? [200, documents.get(key)] : [404];
  log.append([key, JSON.parse(body)]);
  documents.set(key, JSON.parse(body));
  return [200];
});
