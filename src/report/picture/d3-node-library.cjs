// The build bundles this file with the package, and minifies both: its DOM is larger than any other package in the bundle.
module.exports = require("d3-node");
