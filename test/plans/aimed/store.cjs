// Grants the lead to the first client of its process.
let isGranted = false;
require("node:net")
  .createServer((socket) =>
    socket
      .on("error", () => undefined)
      .on("data", () => {
        if (!isGranted) socket.write(Buffer.from([2]));
        isGranted = true;
      }),
  )
  .listen(7000);
