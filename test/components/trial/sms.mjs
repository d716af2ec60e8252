// A provider that accepts every text.
import { createServer } from "node:http";

createServer((request, response) => request.resume().on("end", () => response.end("{}"))).listen(80);
