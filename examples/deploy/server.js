// SIGTERM ends this process at once. Open requests are lost, and so are those that the balancer still sends.
import { app } from "./app.js";

app.listen(3000);
