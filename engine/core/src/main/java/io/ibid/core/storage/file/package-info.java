/**
 * The interfaces that the journal and the sorted files need from a platform, a folder of files and a cipher, and the
 * handling of damaged files.
 */
@NullMarked
package io.ibid.core.storage.file;

import org.jspecify.annotations.NullMarked;
