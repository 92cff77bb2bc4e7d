/** The database of a browser or of Node. {@link Engine} connects the parts, which know no JavaScript. */
@NullMarked
package io.ibid.web;

import org.jspecify.annotations.NullMarked;
