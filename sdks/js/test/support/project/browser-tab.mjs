import * as sdk from './node_modules/@ibid/sdk/dist/index.js';
import { prepareTab } from './scenario.mjs';

prepareTab(sdk);
