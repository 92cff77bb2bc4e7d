// Yjs with y-websocket. The collection is one document, in which each order is a map.
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { WebSocket, WebSocketServer } from 'ws';
import { HOST } from './app.mjs';

// The server exists only as CommonJS, and a process must load Yjs only once.
const require = createRequire(import.meta.url);
const Y = require('yjs');
const { WebsocketProvider } = require('y-websocket');
const { getYDoc, setupWSConnection } = require('y-websocket/bin/utils');

const ROOM = 'bench';

// The server broadcasts the changes of its own document, so a client uses a plain one.
let shared = getYDoc(ROOM);
const orders = () => shared.getMap('orders');

/** `persist` gets each update before the observer sees it. The server has sent it by then. */
export const yjs = (persist) => {
  shared.on('update', persist);
  return {
    insert(documents) {
      shared.transact(() => {
        for (const order of documents) {
          orders().set(order._id, new Y.Map(Object.entries(order)));
        }
      });
    },
    count: () => orders().size,
    async listen(port) {
      const server = new WebSocketServer({ host: HOST, port });
      server.on('connection', setupWSConnection);
      await once(server, 'listening');
    },
    connect(url) {
      shared = new Y.Doc();
      shared.on('update', persist);
      new WebsocketProvider(url, ROOM, shared, { WebSocketPolyfill: WebSocket, disableBc: true });
    },
    observe(onUpdate) {
      shared.on('update', onUpdate);
    },
    find: (id) => orders().get(id),
    setCounter: (order, counter) => order.set('counter', counter),
  };
};
