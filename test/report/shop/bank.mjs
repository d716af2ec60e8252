import { createServer } from "node:http";

createServer((request, response) => {
  console.error(`charge by ${request.headers["x-api-key"]}`);
  request.resume().on("end", () => response.writeHead(201).end());
}).listen(4000);
