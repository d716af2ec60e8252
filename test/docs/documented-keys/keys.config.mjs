import { defineConfig } from "faultline";
import { CONFIG } from "./definitions.mjs";

export default defineConfig(CONFIG);
