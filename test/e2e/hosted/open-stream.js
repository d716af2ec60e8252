// A stream of HTTP/2 that stays open. Native code holds it beyond the run.
import http2 from "node:http2";

const data = new Array(500_000).fill(0.5);
http2
  .createServer(() => data)
  .listen(80, () =>
    http2
      .connect("http://localhost")
      .request()
      .on("data", () => data),
  );
