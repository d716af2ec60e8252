import { test } from "node:test";
import { simTest } from "faultline/node-test";
import { declareAll } from "./declare.mjs";

declareAll(test, simTest);
