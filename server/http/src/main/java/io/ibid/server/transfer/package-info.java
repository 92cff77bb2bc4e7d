/**
 * The routes that import and export files. The file formats themselves come from a
 * {@link io.ibid.server.transfer.FileFormats}.
 */
@NullMarked
package io.ibid.server.transfer;

import org.jspecify.annotations.NullMarked;
