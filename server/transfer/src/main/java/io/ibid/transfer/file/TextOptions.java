package io.ibid.transfer.file;

import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;

/**
 * How the bytes of a file become text.
 *
 * @param encoding null to detect it
 * @param replacesInvalid whether invalid bytes become U+FFFD instead of failing the import
 */
public record TextOptions(@Nullable Charset encoding, boolean replacesInvalid) {}
