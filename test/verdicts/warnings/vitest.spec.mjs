import { simTest } from "faultline/vitest";
import { test } from "vitest";
import { declareAll } from "./declare.mjs";

declareAll(test, simTest);
