/** The worker of a tab. It follows the leading worker of its database, until it is elected itself. */

import { decode } from '../cbor.ts';
import { messageOf } from '../errors.ts';
import { type Compile, type Compiled, names, type Start, type ToPage, type ToWorker, VERSION } from '../protocol.ts';
import { runDeletion, withTabsClosed } from './deletion.ts';
import { deleteDisk, openDisk } from './disk-browser.ts';
import { announce, campaign, tryHold } from './election.ts';
import { Leader } from './leader.ts';
import { openNetwork } from './network-browser.ts';
import { findRoot } from './opfs.ts';
import { Follower, serveFollowers } from './relay.ts';
import { type Join, termsOf } from './terms.ts';
import { type OpenOptions, openEngine } from './wasm.ts';

/** As in the Wasm's loader. A module that is compiled without them copies its strings by the character. */
const COMPILE_OPTIONS = { builtins: ['js-string'] };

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

function lead(start: Start, root: FileSystemDirectoryHandle | undefined): Leader {
  const parts = { openNetwork, openDisk: (directory: string) => openDisk(root, directory) };
  role = new Leader(start, openEngine(start, parts), toPage);
  return role;
}

async function run(start: Start): Promise<void> {
  const { directory } = decode<OpenOptions>(start.options);
  let root: FileSystemDirectoryHandle | undefined;
  try {
    root = await findRoot(start.hadStorage ?? false);
  } catch (thrown) {
    const message = `cannot ${start.task} the database in ${directory}: the browser's storage fails (${messageOf(thrown)}); try again, or restart the browser`;
    toPage({ type: 'rejected', failure: { code: 'store/backend', message } });
    return;
  }
  if (start.task === 'delete') {
    toPage(
      await runDeletion(start, (name, erase) =>
        withTabsClosed(name, root !== undefined, () => deleteDisk(root, directory, erase)),
      ),
    );
    return;
  }
  // A database in memory is not shared, or this tab would lose its writes when another closes.
  if (root && (await tryHold(names.workerLock(start.worker)).catch(() => false))) {
    toPage({ type: 'started', isShared: true });
    await share(start, root);
  } else {
    toPage({ type: 'started', isShared: false });
    lead(start, root);
  }
}

async function share(start: Start, root: FileSystemDirectoryHandle): Promise<void> {
  const options = decode<OpenOptions>(start.options);
  const { client, worker, opening } = start;
  const join: Join = { client, worker, opening, terms: await termsOf(options) };
  const fromLeader = (message: ToPage) => {
    if (message.type === 'attached' && opening) {
      opening.isPending = false;
    }
    toPage(message);
  };
  await campaign(options.directory, async (leader, termEnded) => {
    const follower = new Follower(leader, join, fromLeader);
    role = follower;
    await termEnded;
    role = undefined;
    follower.stop();
  });
  serveFollowers(join, lead(start, root).sessions, toPage);
  await announce(options.directory, worker);
}

/** The browser caches the code only of a module that is compiled from its response. All workers of the page share the module. */
async function compile(url: string): Promise<void> {
  const compileStreaming: (source: Promise<Response>, options: object) => Promise<WebAssembly.Module> =
    WebAssembly.compileStreaming;
  try {
    scope.postMessage({ module: await compileStreaming(fetch(url), COMPILE_OPTIONS) } satisfies Compiled);
  } catch {
    // The page now downloads the bytes. That download, or their compilation, reports a lasting cause.
    scope.postMessage({} satisfies Compiled);
  }
}

function begin(start: Start): void {
  scope.onmessage = ({ data }) => receive(data);
  scope.addEventListener('error', (event) => crash(start, event, event.error ?? event.message));
  scope.addEventListener('unhandledrejection', (event) => crash(start, event, event.reason));
  run(start);
}

scope.onmessage = ({ data }: MessageEvent<Compile | Start>) => {
  if (data.version !== VERSION) {
    // The site was updated since the page loaded. The page now starts its copy of the old script.
    throw new Error(`the worker has version ${VERSION}, and its page ${data.version}`);
  }
  if (data.task === 'compile') {
    compile(data.url);
  } else {
    begin(data);
  }
};
