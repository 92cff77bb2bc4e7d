/** The commands that read and write the documents of a database, or back them up. */
@NullMarked
package io.ibid.cli.data;

import org.jspecify.annotations.NullMarked;
