import { defineScenario } from "faultline";
import { SCENARIO } from "./definitions.mjs";

const BASE = { nodes: [{ name: "db", program: "ha-node", count: 3 }], duration: "60s" };

export default Object.entries(SCENARIO).map(([key, value]) =>
  defineScenario({ name: `with-${key.toLowerCase()}`, ...BASE, [key]: value }),
);
