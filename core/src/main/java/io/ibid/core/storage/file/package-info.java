/** What the journal and the sorted files need from a platform: a folder of files, and a cipher. */
@NullMarked
package io.ibid.core.storage.file;

import org.jspecify.annotations.NullMarked;
