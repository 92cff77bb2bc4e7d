# What Robolectric starts, and what AAPT2 would keep because a manifest names it.
-keep class io.ibid.examples.android.PhoneProcess { public *; }
-keep class io.ibid.examples.android.ScriptedApplication, io.ibid.android.ContextProvider { <init>(); }

# An app keeps the classes that it gives to Jackson.
-keep class io.ibid.examples.android.PhotoBean { *; }

# As the Android Gradle plugin does.
-allowaccessmodification
-repackageclasses
-dontwarn androidx.**

# For Android, R8 removes the uses of these classes. For a JVM they stay.
-dontwarn java.lang.invoke.**, java.lang.runtime.**
