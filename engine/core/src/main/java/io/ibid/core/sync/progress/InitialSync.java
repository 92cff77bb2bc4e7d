package io.ibid.core.sync.progress;

import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;

/**
 * The settings that decide whether a backfill becomes visible as a whole at its CUT (strict) or in batches as it
 * arrives (progressive).
 *
 * @param strictBytesMax up to this size {@link Mode#AUTO} is strict
 */
public record InitialSync(Mode mode, long strictBytesMax) {

    /** The values of the setting {@code initial_sync}. */
    public enum Mode {
        AUTO,
        STRICT,
        PROGRESSIVE
    }

    public static InitialSync of(ParameterValues values) {
        return new InitialSync(
                Mode.valueOf(values.get(Catalogue.INITIAL_SYNC)), values.get(Catalogue.INITIAL_SYNC_STRICT_BYTES_MAX));
    }

    public boolean isProgressiveFor(long estimatedBytes) {
        return mode == Mode.PROGRESSIVE || (mode == Mode.AUTO && estimatedBytes > strictBytesMax);
    }
}
