// Fastify keeps a balance and its postings for each account. The mistake: a start replays only the last ten postings.
import Fastify from "fastify";
import { hasMistake, openLog } from "./parts.mjs";

const log = openLog();
const postings = log.entries.slice(hasMistake ? -10 : 0);

await Fastify()
  .post("/accounts/:account/postings", ({ params: { account }, body: { cents } }, reply) => {
    log.append({ account, cents });
    postings.push({ account, cents });
    return reply.code(201).send({ data: { accepted: true } });
  })
  .get("/accounts/:account", ({ params: { account } }) => {
    const own = postings.filter((posting) => posting.account === account).map(({ cents }) => cents);
    return { data: { balance: own.reduce((a, b) => a + b, 0), postings: own }, at: Date.now() };
  })
  .listen({ host: "0.0.0.0", port: 80 });
