// The config plugin for Expo. It raises the app's minSdk to that of Ibid.
const { withGradleProperties } = require('expo/config-plugins');

const KEY = 'android.minSdkVersion';
const MIN_SDK = 26;

/** @type {import('expo/config-plugins').ConfigPlugin} */
module.exports = (config) =>
  withGradleProperties(config, (gradle) => {
    const present = gradle.modResults.find((line) => line.type === 'property' && line.key === KEY);
    if (!(Number(present?.value) >= MIN_SDK)) {
      const others = gradle.modResults.filter((line) => line !== present);
      gradle.modResults = [...others, { type: 'property', key: KEY, value: String(MIN_SDK) }];
    }
    return gradle;
  });
