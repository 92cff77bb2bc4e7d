/**
 * The routes that administer and monitor a server.
 */
@NullMarked
package io.ibid.server.admin;

import org.jspecify.annotations.NullMarked;
