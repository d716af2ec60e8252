import { test } from "@jest/globals";
import { simTest } from "faultline/jest";
import { declareAll } from "./declare.mjs";

declareAll(test, simTest);
