/** The part of React Native that this package uses. */
declare module 'react-native' {
  export const NativeModules: Record<string, unknown>;
  export const Platform: { readonly OS: string };
  export const PermissionsAndroid: { requestMultiple(permissions: string[]): Promise<unknown> };
}
