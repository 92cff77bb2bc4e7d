/**
 * The rules that let the tabs of a browser share one engine, and survive a change of their leader. {@link
 * io.ibid.web.tabs.TabFailover} adds them to the calls. Everything here runs on the loop.
 */
@NullMarked
package io.ibid.web.tabs;

import org.jspecify.annotations.NullMarked;
