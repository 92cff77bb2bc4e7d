/**
 * Helpers with which the tests of every module wait, start processes and fuzz parsers. This module depends on no other,
 * and only tests depend on it.
 */
@NullMarked
package io.ibid.testkit;

import org.jspecify.annotations.NullMarked;
