<?xml version="1.0" encoding="utf-8"?>
<manifest xmlns:android="http://schemas.android.com/apk/res/android" package="io.ibid.android">
  <uses-sdk android:minSdkVersion="26" />

  <uses-permission android:name="android.permission.INTERNET" />
  <uses-permission android:name="android.permission.ACCESS_NETWORK_STATE" />
  <uses-permission android:name="android.permission.CHANGE_WIFI_MULTICAST_STATE" />
  <uses-permission android:name="android.permission.ACCESS_LOCAL_NETWORK" />

  <application>
    <!-- The order puts it before other providers, such as App Startup's, from which an app may open a database. -->
    <provider
        android:name="io.ibid.android.ContextProvider"
        android:authorities="${applicationId}.ibid-context"
        android:exported="false"
        android:initOrder="1000" />
  </application>
</manifest>
