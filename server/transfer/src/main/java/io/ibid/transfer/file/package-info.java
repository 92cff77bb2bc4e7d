/**
 * What all file formats share: the bytes and encoding of an input file, the entries that are read from it, and
 * warnings.
 */
@NullMarked
package io.ibid.transfer.file;

import org.jspecify.annotations.NullMarked;
