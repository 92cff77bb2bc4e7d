package io.ibid.cli.schema;

import org.jspecify.annotations.Nullable;

/** Bounds the memory of one collection's survey, by the number of its {@link FieldSurvey}s and by their depth. */
final class SurveyBudget {
    static final int DEPTH_MAX = 16;
    private static final int FIELDS_MAX = 50_000;

    private int fields;

    /** Returns a new survey, or null if the budget has no room. The fields of a document have a limit of their own. */
    @Nullable
    FieldSurvey allocate(int depth) {
        if (depth > DEPTH_MAX || (depth > 1 && fields >= FIELDS_MAX)) {
            return null;
        }
        fields++;
        return new FieldSurvey();
    }

    void release() {
        fields--;
    }
}
