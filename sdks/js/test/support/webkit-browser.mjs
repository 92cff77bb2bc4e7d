// A minimal browser on WebKitGTK, which runs in GJS. Puppeteer cannot drive WebKit.
// It reads commands as lines of JSON, and writes their results and the console lines of its tabs likewise. Its argument has the options as JSON.
import Gio from 'gi://Gio';
import GioUnix from 'gi://GioUnix';
import GLib from 'gi://GLib';
import Gtk from 'gi://Gtk?version=3.0';
import WebKit from 'gi://WebKit2?version=4.1';

Gio._promisify(Gio.DataInputStream.prototype, 'read_line_async', 'read_line_finish_utf8');
Gio._promisify(WebKit.WebView.prototype, 'call_async_javascript_function');

/** WebKitGTK 2.54 has these features off by default. */
const STORAGE_FEATURES = ['StorageAPI', 'StorageAPIEstimate', 'FileSystem', 'AccessHandle'];

const { profile, hasStorageAPI = false, isPrivate } = JSON.parse(ARGV[0]);
const write = (message) => print(JSON.stringify(message));

/** Starts an X server that ends with its last client. */
function startDisplay() {
  const command = 'Xvfb -displayfd 1 -terminate -nolisten unix -extension GLX'.split(' ');
  const server = Gio.Subprocess.new(command, Gio.SubprocessFlags.STDOUT_PIPE);
  const [number] = Gio.DataInputStream.new(server.get_stdout_pipe()).read_line_utf8(null);
  GLib.setenv('DISPLAY', `:${number}`, true);
  Gtk.init(null);
}

function createContext() {
  const storage = new WebKit.WebsiteDataManager(
    isPrivate ? { isEphemeral: true } : { baseDataDirectory: profile, baseCacheDirectory: `${profile}/cache` },
  );
  storage.set_network_proxy_settings(WebKit.NetworkProxyMode.NO_PROXY, null);
  return new WebKit.WebContext({ websiteDataManager: storage });
}

function createSettings() {
  const settings = new WebKit.Settings({ hardwareAccelerationPolicy: WebKit.HardwareAccelerationPolicy.NEVER });
  const all = WebKit.Settings.get_all_features();
  for (let i = 0; i < all.get_length(); i++) {
    if (STORAGE_FEATURES.includes(all.get(i).get_identifier())) settings.set_feature_enabled(all.get(i), hasStorageAPI);
  }
  return settings;
}

/** Runs in each page before its scripts. */
function forwardConsole() {
  const forward = (...values) => void webkit.messageHandlers.console.postMessage(values.join(' '));
  for (const level of ['debug', 'log', 'info', 'warn', 'error']) console[level] = forward;
  addEventListener('error', ({ message }) => forward('Uncaught', message));
  addEventListener('unhandledrejection', ({ reason }) => forward('Uncaught', reason?.message));
}

/** Each public method is a command. */
class Tab {
  #window = new Gtk.Window();
  #view = new WebKit.WebView({ webContext, settings });

  constructor(log) {
    const scripts = this.#view.get_user_content_manager();
    const { TOP_FRAME } = WebKit.UserContentInjectedFrames;
    const { START } = WebKit.UserScriptInjectionTime;
    scripts.add_script(WebKit.UserScript.new(`(${forwardConsole})()`, TOP_FRAME, START, null, null));
    scripts.register_script_message_handler('console');
    scripts.connect('script-message-received', (_, message) => log(message.get_js_value().to_string()));
    this.#view.connect('web-process-terminated', () => log('The process of the tab has ended'));
    this.#window.add(this.#view);
    this.#window.show_all();
  }

  /** Calls a method of the view that loads a page. */
  navigate(method, ...args) {
    return new Promise((resolve) => {
      const handler = this.#view.connect('load-changed', (view, event) => {
        if (event !== WebKit.LoadEvent.FINISHED) return;
        view.disconnect(handler);
        resolve();
      });
      this.#view[method](...args);
    });
  }

  async evaluate(body) {
    const value = await this.#view.call_async_javascript_function(body, -1, null, null, null, null);
    return value.is_undefined() ? undefined : JSON.parse(value.to_json(0));
  }

  close() {
    this.#window.destroy();
  }
}

async function respond({ id, tab, command, args }) {
  try {
    tabs[tab] ??= new Tab((logLine) => write({ tab, logLine }));
    write({ id, value: await tabs[tab][command](...args) });
  } catch (error) {
    write({ id, error: error.message });
  }
}

startDisplay();
const webContext = createContext();
const settings = createSettings();
const tabs = [];
const input = Gio.DataInputStream.new(GioUnix.InputStream.new(0, false));
for (;;) {
  const [line] = await input.read_line_async(GLib.PRIORITY_DEFAULT, null);
  if (line === null) break;
  respond(JSON.parse(line));
}
