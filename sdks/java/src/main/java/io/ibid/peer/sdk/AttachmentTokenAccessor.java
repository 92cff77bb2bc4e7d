package io.ibid.peer.sdk;

import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * Reads the token of the API's attachments and tokens, without a public method for it. {@code DittoAttachmentToken}
 * installs the accessor.
 */
@FunctionalInterface
public interface AttachmentTokenAccessor {

    /** Returns the token in an object of the API, or null for any other object. */
    @Nullable
    Value valueOf(Object object);

    /** Called once, by {@code DittoAttachmentToken}. */
    static void install(AttachmentTokenAccessor accessor) {
        Installed.accessor = accessor;
    }

    /**
     * Returns the token in an object of the API, or null for any other object. No such object exists before the
     * accessor is installed.
     */
    static @Nullable Value tokenOf(@Nullable Object object) {
        AttachmentTokenAccessor accessor = Installed.accessor;
        return accessor == null || object == null ? null : accessor.valueOf(object);
    }

    /** Holds the installed accessor. */
    final class Installed {
        private static volatile @Nullable AttachmentTokenAccessor accessor;

        private Installed() {}
    }
}
