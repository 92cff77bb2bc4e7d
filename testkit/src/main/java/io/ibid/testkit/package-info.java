/** How the tests of every module wait, and how they start processes. This module depends on no other, and only tests depend on it. */
@NullMarked
package io.ibid.testkit;

import org.jspecify.annotations.NullMarked;
