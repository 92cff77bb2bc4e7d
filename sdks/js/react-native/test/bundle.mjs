// Bundles app/main.js into app.js, as the release build of an Android app does.
import { getDefaultConfig, mergeConfig } from '@react-native/metro-config';
import { runBuild } from 'metro';

const root = process.cwd();
const config = mergeConfig(getDefaultConfig(root), {
  watchFolders: [root],
  maxWorkers: 1,
  resolver: { useWatchman: false },
  cacheStores: ({ FileStore }) => [new FileStore({ root: `${root}/metro-cache` })],
  fileMapCacheDirectory: root,
  reporter: { update() {} },
});
await runBuild(config, { entry: 'app/main.js', platform: 'android', dev: false, minify: false, out: 'app.js' });
