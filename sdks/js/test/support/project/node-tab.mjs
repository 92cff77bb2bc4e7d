import * as sdk from '@ibid/sdk';
import { prepareTab } from './scenario.mjs';

prepareTab(sdk);
process.on('disconnect', () => process.exit());
process.on('message', async ({ id, source, argument }) => {
  process.send({ id, json: await runScenario(new Function(`return ${source}`)(), argument) });
});
