require("./feed.cjs");
