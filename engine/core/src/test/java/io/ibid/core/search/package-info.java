@NullMarked
package io.ibid.core.search;

import org.jspecify.annotations.NullMarked;
