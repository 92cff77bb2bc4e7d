package io.ibid.transfer.json;

import org.jspecify.annotations.Nullable;

/**
 * The user's options for a JSON file.
 *
 * @param records the path to the records, see {@link RecordPath#parse}; null to detect it
 * @param keepsWrappers whether the wrappers of MongoDB's Extended JSON stay objects
 */
public record JsonOptions(@Nullable String records, boolean keepsWrappers) {
    public static final JsonOptions DETECT = new JsonOptions(null, false);
}
