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
    /** No peer has a schema, and only one device declares types in its statements. */
    APPS_WITHOUT_SCHEMA,

    /** Users log out, and keep trying to work. */
    LOGOUTS,
    /** The history is played twice, and ends with {@link SaveRace}s in both orders of arrival. */
    RACES,
    /** A planted fault: forms are saved with {@code DO UPDATE_LOCAL_DIFF}. */
    UPSERTS,
    /** A planted fault: every peer runs the code of the release. */
    RELEASE_EVERYWHERE;

    /** Returns the features of a seed. Any 48 consecutive seeds have all combinations, without the planted faults. */
    public static Set<IntentFeature> of(long seed) {
        Set<IntentFeature> features = EnumSet.of(FORMS, ARRAYS, LOGOUTS, RACES);
        List<IntentFeature> optional = List.of(STOCKTAKING, DELETIONS, EVICTIONS, SERVER_WITHOUT_SCHEMA);
        for (int bit = 0; bit < optional.size(); bit++) {
            if (((seed >> bit) & 1) == 1) {
                features.add(optional.get(bit));
            }
        }
        if (seed % 3 == 1) {
            features.add(APPS_WITHOUT_SCHEMA);
        }
        return features;
    }
}
