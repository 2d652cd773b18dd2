// ESLint's recommended rules. deploy/local/counterparts.sh installs the packages.
const js = require('../build/tools/eslint/node_modules/@eslint/js');
const globals = require('../build/tools/eslint/node_modules/globals');

const pages = ['portal/site/**', 'hack/site/**'];

module.exports = [
	js.configs.recommended,
	{ files: pages, languageOptions: { globals: globals.browser } },
	{ ignores: pages, languageOptions: { globals: globals.node } },
];
