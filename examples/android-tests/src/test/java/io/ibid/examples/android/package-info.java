/** Tests of the Android example: under Robolectric in processes of their own, and built by the Android Gradle plugin. */
package io.ibid.examples.android;
