import { AppRegistry } from 'react-native';
import { App } from './App';

// Expo's activity starts the component of this name.
AppRegistry.registerComponent('main', () => App);
