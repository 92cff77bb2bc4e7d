/** JSON, JSON lines, and the archive, which is the lossless format. Jackson streams the tokens. */
@NullMarked
package io.ibid.transfer.json;

import org.jspecify.annotations.NullMarked;
