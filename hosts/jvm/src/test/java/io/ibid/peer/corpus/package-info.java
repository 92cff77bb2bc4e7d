/** The statements of the language with their expected results, run on an open database. */
@NullMarked
package io.ibid.peer.corpus;

import org.jspecify.annotations.NullMarked;
