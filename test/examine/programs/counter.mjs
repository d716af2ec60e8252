// Counts in memory, and has no handler for a failed call. A cut crashes it, and the restart then loses the count.
import { createServer } from "node:http";

let count = 0;
createServer(async (request, response) => {
  if (request.method === "POST") {
    await fetch("http://clock:9000/", { signal: AbortSignal.timeout(300) });
    count++;
  }
  response.end(JSON.stringify({ count }));
}).listen(8000);
