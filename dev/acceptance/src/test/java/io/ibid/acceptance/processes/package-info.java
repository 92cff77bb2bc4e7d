/**
 * Tests that need real processes. They run {@code ibid} in child JVMs, drive it over HTTP, connect the processes
 * through proxies that count, delay and cut traffic, and kill them at arbitrary moments.
 */
@NullMarked
package io.ibid.acceptance.processes;

import org.jspecify.annotations.NullMarked;
