<?xml version="1.0" encoding="utf-8"?>
<manifest xmlns:android="http://schemas.android.com/apk/res/android" package="io.ibid.android">
  <uses-sdk android:minSdkVersion="26" />

  <uses-permission android:name="android.permission.INTERNET" />
  <uses-permission android:name="android.permission.ACCESS_NETWORK_STATE" />
  <uses-permission android:name="android.permission.CHANGE_WIFI_MULTICAST_STATE" />
  <uses-permission android:name="android.permission.WAKE_LOCK" />
  <!-- The app declares the permission for the local network. An app that targets API 36 or lower holds it only if no manifest does. -->

  <!-- Bluetooth LE -->
  <uses-permission android:name="android.permission.BLUETOOTH" android:maxSdkVersion="30" />
  <uses-permission android:name="android.permission.BLUETOOTH_ADMIN" android:maxSdkVersion="30" />
  <uses-permission android:name="android.permission.BLUETOOTH_SCAN" android:usesPermissionFlags="neverForLocation" />
  <uses-permission android:name="android.permission.BLUETOOTH_ADVERTISE" />
  <uses-permission android:name="android.permission.BLUETOOTH_CONNECT" />

  <!-- Wi-Fi Aware -->
  <uses-permission android:name="android.permission.ACCESS_WIFI_STATE" />
  <uses-permission android:name="android.permission.CHANGE_WIFI_STATE" />
  <uses-permission android:name="android.permission.CHANGE_NETWORK_STATE" />
  <uses-permission android:name="android.permission.NEARBY_WIFI_DEVICES" android:usesPermissionFlags="neverForLocation" />

  <!-- Bluetooth scans need these up to API 30, and Wi-Fi Aware up to API 32. The first has no limit, because it would conflict with
       the limit of 30 that many apps declare. -->
  <uses-permission android:name="android.permission.ACCESS_COARSE_LOCATION" />
  <uses-permission android:name="android.permission.ACCESS_FINE_LOCATION" android:maxSdkVersion="32" />

  <!-- An app store would otherwise infer from the permissions that the app requires this hardware. -->
  <uses-feature android:name="android.hardware.bluetooth" android:required="false" />
  <uses-feature android:name="android.hardware.location" android:required="false" />
  <uses-feature android:name="android.hardware.wifi" android:required="false" />

  <application>
    <!-- The order puts it before other providers, such as App Startup's, from which an app may open a database. -->
    <provider
        android:name="io.ibid.android.ContextProvider"
        android:authorities="${applicationId}.ibid-context"
        android:exported="false"
        android:initOrder="1000" />
  </application>
</manifest>
