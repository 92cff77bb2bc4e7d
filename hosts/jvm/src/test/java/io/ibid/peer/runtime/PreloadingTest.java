package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PreloadingTest {
    @Test
    void an_opening_gets_the_parts_of_a_database_but_no_session() {
        assertThat(Preloading.loadForOpening())
                .extracting(Class::getSimpleName)
                .contains("Database", "WritePath", "SyncEngine", "Presence", "Transport", "ExpressionParser")
                .doesNotContain("SendStream");
    }

    @Test
    void sync_gets_both_directions_of_a_session_and_the_commit_of_a_unit() {
        assertThat(Preloading.loadForSync())
                .extracting(Class::getSimpleName)
                .contains("SendStream", "EntryWriter", "FrameReader", "StagedBlock", "UnitApplier", "TableWriter")
                .doesNotContain("Database", "FeedDefinition");
    }
}
