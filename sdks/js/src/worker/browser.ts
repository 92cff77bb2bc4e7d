/** The worker of a tab. It follows the leading worker of its database, until it is elected itself. */

import { decode } from '../cbor.ts';
import { messageOf } from '../errors.ts';
import { names, type Start, type ToPage, type ToWorker, VERSION } from '../protocol.ts';
import { runDeletion, withTabsClosed } from './deletion.ts';
import { deleteDisk, openDisk, opfsRoot } from './disk-browser.ts';
import { announce, campaign, tryHold } from './election.ts';
import { Leader } from './leader.ts';
import { openNetwork } from './network-browser.ts';
import { Follower, serveFollowers, termsOf } from './relay.ts';
import { type OpenOptions, openEngine } from './wasm.ts';

const scope = self as unknown as DedicatedWorkerGlobalScope;
const toPage = (message: ToPage) => scope.postMessage(message);

/** There is none during an election. The page sends its calls again in the next session. */
let role: Leader | Follower | undefined;

function receive(message: ToWorker): void {
  if (role) {
    role.receive(message);
  } else if (message.type === 'close') {
    toPage({ type: 'closed' });
  }
}

/** After an uncaught error the engine's state is unknown, so no further task may run. */
function crash(start: Start, event: Event, cause: unknown): void {
  event.preventDefault();
  const message: ToPage = { type: 'crashed', worker: start.worker, message: messageOf(cause) };
  if (role instanceof Leader) {
    role.reportCrash(message);
  }
  toPage(message);
  scope.close();
}

function lead(start: Start): Leader {
  role = new Leader(start, openEngine(start, { openNetwork, openDisk }), toPage);
  return role;
}

async function run(start: Start): Promise<void> {
  // A database in memory is not shared, or this tab would lose its writes when another closes. `openDisk` reports a failing OPFS.
  const hasFiles = await opfsRoot().then(Boolean, () => true);
  if (start.task === 'delete') {
    toPage(
      await runDeletion(start, (name, erase) =>
        withTabsClosed(name, hasFiles, () => deleteDisk(name.directory, erase)),
      ),
    );
    return;
  }
  const isShared = hasFiles && (await tryHold(names.workerLock(start.worker)).catch(() => false));
  toPage({ type: 'started', isShared });
  if (!isShared) {
    lead(start);
    return;
  }
  const options = decode(start.options) as OpenOptions;
  const join = { client: start.client, worker: start.worker, terms: await termsOf(options) };
  await campaign(options.directory, async (leader, termEnded) => {
    const follower = new Follower(leader, join, toPage);
    role = follower;
    await termEnded;
    role = undefined;
    follower.stop();
  });
  serveFollowers(join, lead(start).sessions);
  await announce(options.directory, start.worker);
}

scope.onmessage = ({ data: start }: MessageEvent<Start>) => {
  if (start.version !== VERSION) {
    // The site was updated since the page loaded. The page now starts its copy of the old script.
    throw new Error(`the worker has version ${VERSION}, and its page ${start.version}`);
  }
  scope.onmessage = ({ data }) => receive(data);
  scope.addEventListener('error', (event) => crash(start, event, event.error ?? event.message));
  scope.addEventListener('unhandledrejection', (event) => crash(start, event, event.reason));
  run(start);
};
