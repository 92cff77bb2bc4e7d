/**
 * The statements, transactions and observers of pages. {@link StoreCalls} lists the calls. Everything here runs on the
 * loop.
 */
@NullMarked
package io.ibid.web.store;

import org.jspecify.annotations.NullMarked;
