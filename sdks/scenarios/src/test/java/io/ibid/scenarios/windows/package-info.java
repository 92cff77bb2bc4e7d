/** Long tests of the native SDKs for Windows. Each driver is built from its SDK's package, and runs under Wine. */
package io.ibid.scenarios.windows;
