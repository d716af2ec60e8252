// A node that offers its data to every caller that gets through. It is the cluster's secret that keeps a stranger out.
import { nodeId } from "faultline/components";
import { TcpTransport } from "faultline/live";

const { ID, PEER_SECRET: secret } = process.env;
const store = nodeId("store");
const isStore = ID === store;
const transport = await TcpTransport.listen({
  id: nodeId(ID),
  listen: isStore ? "0.0.0.0:7000" : "127.0.0.1:0",
  peers: isStore ? {} : { store: "store:7000" },
  secret,
});
transport.subscribe((from) => (isStore ? transport.send(from, { type: "data" }) : console.log("got the data")));
if (!isStore) setInterval(() => transport.send(store, { type: "backup" }), 500);
