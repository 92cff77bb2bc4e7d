/**
 * The rules of an application's database that the Java SDK and the native library share: its directory, its transport
 * configuration, its metadata and its disk usage. Each SDK only converts its own types to these.
 */
@NullMarked
package io.ibid.peer.app;

import org.jspecify.annotations.NullMarked;
