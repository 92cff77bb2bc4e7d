package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.check.Finding;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Keys;
import org.junit.jupiter.api.Test;

/** Tests which documents refer to which blob as documents are inserted, changed and removed. */
class ReferencesTest {
    private static final AttachmentId CAT = AttachmentId.ofContent(new byte[32], 1);
    private static final AttachmentId DOG = AttachmentId.ofContent(new byte[32], 2);

    private final TestStore store = new TestStore(1);

    static String token(AttachmentId id) {
        return "{\"id\":\"" + id + "\",\"len\":1,\"metadata\":{}}";
    }

    private boolean isReferenced(AttachmentId id) {
        return store.store.head().isReferenced(id);
    }

    @Test
    void a_token_counts_wherever_it_stands_in_the_document() {
        store.upsert("{\"_id\":\"a\",\"image\":" + token(CAT) + ",\"deep\":{\"er\":{\"image\":" + token(DOG) + "}}}");
        assertThat(isReferenced(CAT)).isTrue();
        assertThat(isReferenced(DOG)).isTrue();
        try (Published now = store.store.published()) {
            assertThat(now.reference(DOG, collection -> false)).isNull();
            assertThat(now.refersTo(now.reference(DOG, collection -> true), CAT))
                    .isTrue();
        }
    }

    @Test
    void another_token_a_delete_and_an_eviction_let_go() {
        store.upsert("{\"_id\":\"a\",\"image\":" + token(CAT) + "}");
        store.upsert("{\"_id\":\"b\",\"image\":" + token(CAT) + "}");
        store.upsert("{\"_id\":\"a\",\"image\":" + token(DOG) + "}");
        assertThat(isReferenced(CAT)).isTrue();
        store.delete("b");
        assertThat(isReferenced(CAT)).isFalse();
        assertThat(isReferenced(DOG)).isTrue();
        store.evict("a");
        assertThat(isReferenced(DOG)).isFalse();
    }

    @Test
    void a_token_that_is_written_again_or_twice_counts_once() {
        store.upsert("{\"_id\":\"a\",\"one\":" + token(CAT) + ",\"two\":" + token(CAT) + "}");
        store.upsert("{\"_id\":\"a\",\"one\":" + token(DOG) + "}");
        assertThat(isReferenced(CAT)).isTrue();
        store.delete("a");
        assertThat(isReferenced(CAT)).isFalse();
    }

    @Test
    void the_check_finds_each_mismatch_of_the_attachment_table() {
        store.upsert("{\"_id\":\"a\",\"image\":" + token(CAT) + "}");
        byte[] noted = null;
        try (Snapshot snapshot = store.storage.snapshot();
                var cursor = snapshot.scan(
                        Keys.attachments(Keys.REFERENCE), Keys.after(Keys.attachments(Keys.REFERENCE)), false)) {
            assertThat(cursor.next()).isTrue();
            noted = cursor.key();
            assertThat(Check.run(snapshot)).isEmpty();
        }
        byte[] wrong = noted.clone();
        System.arraycopy(DOG.bytes(), 0, wrong, 2, AttachmentId.LENGTH);
        Batch batch = new Batch();
        batch.remove(noted);
        batch.put(wrong, new byte[0]);
        batch.put(Keys.leaves(CAT, 0), new byte[] {0});
        store.storage.write(batch);
        try (Snapshot snapshot = store.storage.snapshot()) {
            assertThat(Check.run(snapshot))
                    .extracting(Finding::problem)
                    .anySatisfy(problem -> assertThat(problem).contains("has no token for the attachment " + DOG))
                    .anySatisfy(problem -> assertThat(problem)
                            .contains("its token for " + CAT + " is missing from the attachment table"))
                    .anySatisfy(problem -> assertThat(problem).contains("there is no header for the attachment " + CAT))
                    .hasSize(3);
        }
    }
}
