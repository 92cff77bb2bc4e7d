// React Native's app for KilledLists, which describes its commands and variables. LIST_CA_PEM has the text of LIST_CA.
import { Ditto, DittoConfig } from '@ibid/react-native';
import { readLines, Terminal, writeLine } from './terminal.js';

const INSERT = "INSERT INTO notes DOCUMENTS ({'_id': {'team': 'red', 'key': :title}, 'title': :title})";

async function open() {
  const [url, serverCaPem, token, privateKey, port, peers] = ['SERVER', 'CA_PEM', 'TOKEN', 'KEY', 'PORT', 'PEERS'].map(
    (name) => Terminal.variable(`LIST_${name}`),
  );
  const connect = url ? { mode: 'server', url, serverCaPem } : { mode: 'smallPeersOnly', privateKey };
  const ditto = await Ditto.open(new DittoConfig('notes', connect));
  if (url) {
    await ditto.auth.setExpirationHandler(() => ditto.auth.login(token, 'staff'));
  }
  return ditto.updateTransportConfig((config) => {
    config.setAllPeerToPeerEnabled(false);
    Object.assign(config.listen.tcp, { isEnabled: Boolean(port), interfaceIP: '127.0.0.1', port: Number(port ?? 0) });
    config.connect.tcpServers = peers?.split(',') ?? [];
    config.connect.retryInterval = 200;
  });
}

export async function keepSharedList() {
  const ditto = await open();
  let shown = [];
  ditto.sync.registerSubscription('SELECT * FROM notes');
  ditto.store.registerObserver('SELECT title FROM notes', ({ items }) => {
    shown = items.map(({ value }) => value.title);
  });
  const commands = {
    sync: () => ditto.sync.start(),
    list: () => writeLine(`shown ${shown.join(' ')}`),
    add: (title) => ditto.store.execute(INSERT, { title }).then(() => writeLine(`saved ${title}`)),
  };
  for await (const line of readLines()) {
    const [command, title] = line.split(' ');
    await commands[command](title);
  }
}
