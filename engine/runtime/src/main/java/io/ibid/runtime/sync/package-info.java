/**
 * Starting and stopping sync, the approval of connections, subscriptions, presence and the state of sync, as the SDKs
 * see them.
 */
@NullMarked
package io.ibid.runtime.sync;

import org.jspecify.annotations.NullMarked;
