package io.ibid.simulation.intent;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** What may happen in an {@link IntentRun}, besides creating, counting and editing over breaking links. */
public enum IntentFeature {
    /** Users save copies that they have read earlier. */
    FORMS,
    /** Users change an array, of which the old and the new app each hide a part. */
    ARRAYS,
    /** Users set a counter. */
    STOCKTAKING,
    DELETIONS,
    EVICTIONS,
    SERVER_WITHOUT_SCHEMA,
    /** A planted fault: forms are saved with {@code DO UPDATE_LOCAL_DIFF}. */
    UPSERTS,
    /** A planted fault: every peer runs the code of the release. */
    RELEASE_EVERYWHERE;

    /** Returns the features of a seed. Any 16 consecutive seeds have all combinations, without the planted faults. */
    public static Set<IntentFeature> of(long seed) {
        Set<IntentFeature> features = EnumSet.of(FORMS, ARRAYS);
        List<IntentFeature> optional = List.of(STOCKTAKING, DELETIONS, EVICTIONS, SERVER_WITHOUT_SCHEMA);
        for (int bit = 0; bit < optional.size(); bit++) {
            if (((seed >> bit) & 1) == 1) {
                features.add(optional.get(bit));
            }
        }
        return features;
    }
}
