// CommonJS, because only `require` loads a package late without a promise, from the sources and in a bundle.
module.exports = () => require('string-width').default;
