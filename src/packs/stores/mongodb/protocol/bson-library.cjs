// This file is CommonJS, so that the package can be loaded in the middle of a run. The build bundles it with that package.
module.exports = require("bson");
