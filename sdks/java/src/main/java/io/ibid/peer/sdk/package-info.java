/**
 * Internal helpers of the public API: conversions between plain Java objects and values, accessors for the API's value
 * classes, and the threads that complete its stages. This package imports nothing of the API.
 */
@NullMarked
package io.ibid.peer.sdk;

import org.jspecify.annotations.NullMarked;
