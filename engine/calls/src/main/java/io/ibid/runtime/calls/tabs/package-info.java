/**
 * The rules by which several instances of the JavaScript SDK share one database's sync. Each is a tab of a browser, or
 * an instance in Node, on either host. Everything here runs on the loop.
 */
@NullMarked
package io.ibid.runtime.calls.tabs;

import org.jspecify.annotations.NullMarked;
