package io.ibid.core.sync.shared;

import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;

/**
 * Whether a first download is shown as a whole or as it comes.
 *
 * @param strictBytesMax up to this size {@link Mode#AUTO} shows it as a whole
 */
public record InitialSync(Mode mode, long strictBytesMax) {

    /** What the parameter {@code initial_sync} says. */
    public enum Mode {
        AUTO,
        STRICT,
        PROGRESSIVE
    }

    public static InitialSync of(ParameterValues values) {
        return new InitialSync(
                Mode.valueOf(values.get(Catalogue.INITIAL_SYNC)), values.get(Catalogue.INITIAL_SYNC_STRICT_BYTES_MAX));
    }

    /** Whether a download of about this size is shown as it comes. */
    public boolean showsEarly(long estimatedBytes) {
        return mode == Mode.PROGRESSIVE || (mode == Mode.AUTO && estimatedBytes > strictBytesMax);
    }
}
