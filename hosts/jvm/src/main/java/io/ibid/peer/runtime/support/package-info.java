/**
 * Support bundles: tar archives with the logs, the configuration and the runtime figures of one database. {@link
 * io.ibid.peer.runtime.support.SupportBundles} handles requests and lists the stored bundles.
 */
@NullMarked
package io.ibid.peer.runtime.support;

import org.jspecify.annotations.NullMarked;
