// Yjs in memory.
import { serve } from './app.mjs';
import { yjs } from './yjs-app.mjs';

await serve(yjs(() => {}));
