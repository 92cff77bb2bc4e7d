/**
 * The databases that a server hosts, and the state that features keep for each of them.
 */
@NullMarked
package io.ibid.server.database;

import org.jspecify.annotations.NullMarked;
