/**
 * The log of an embedded database. It always goes to rotating files beside the data, and to the application as
 * configured. This package knows nothing of the public API.
 */
@NullMarked
package io.ibid.peer.logging;

import org.jspecify.annotations.NullMarked;
