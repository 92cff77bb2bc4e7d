package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.plan.StatementOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mutation fails on a misspelt collection in its subquery. */
final class UnknownCollectionsTest {
    private static final String INSERT_JOB = "INSERT INTO jobs DOCUMENTS ({'_id': 1})";
    private static final String ORPHANS = " FROM c WHERE _id NOT IN (SELECT _id FROM jobs)";

    private final ListPeer peer = new ListPeer(1, "LIST").insert("[]");

    @ParameterizedTest
    @ValueSource(strings = {"DELETE FROM c", "UPDATE c SET note = 'orphan'", "EVICT FROM c"})
    void a_collection_that_never_existed_is_named(String mutation) {
        String misspelt = mutation + " WHERE NOT EXISTS (SELECT 1 FROM jbos j WHERE j._id = c._id)";
        peer.raw(INSERT_JOB);
        assertThatThrownBy(() -> peer.raw(misspelt)).hasMessageContaining("did you mean jobs?");
        assertThatThrownBy(() -> peer.run(misspelt)).hasMessageContaining("did you mean jobs?");
    }

    @Test
    void an_eviction_may_precede_the_first_sync() {
        peer.raw("EVICT" + ORPHANS);
        assertThat(peer.warnings).isEmpty();
    }

    @Test
    void a_new_or_emptied_collection_is_known() {
        peer.run(StatementOptions.FLEXIBLE, INSERT_JOB, "DELETE" + ORPHANS);
        assertThat(peer.warnings).isEmpty();
        peer.raw("DELETE FROM jobs");
        peer.raw("DELETE" + ORPHANS);
        assertThat(peer.warnings).isEmpty();
    }
}
