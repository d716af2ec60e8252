import { connect } from "node:net";

const socket = connect(7000, "desk1").resume();
setInterval(() => socket.write("NEXT\n"), 200);
