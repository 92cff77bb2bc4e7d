package io.ibid.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoAttachmentToken;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Attachments in the API before DQL. */
class CollectionAttachmentTest {
    @TempDir
    Path directory;

    @Test
    void a_collection_fetches_an_attachment_by_its_token() throws Exception {
        Path file = Files.writeString(directory.resolve("ensign.txt"), "a flag");
        try (Ditto ditto = DittoFactory.create(new DittoConfig.Builder("flags")
                .persistenceDirectory(directory.resolve("a"))
                .build())) {
            DittoCollection flags = ditto.store.collection("flags");
            DittoAttachment ensign = flags.newAttachment(file.toString(), Map.of("name", "ensign"));
            DittoDocumentId id = flags.upsert(Map.of("_id", "1", "image", ensign));
            flags.findById(id).update(document -> document.get("copy").set(ensign));
            DittoDocument document = flags.findById(id).exec();
            DittoAttachmentToken token = document.get("image").getAttachmentToken();
            assertThat(token).isEqualTo(ensign.getToken());
            assertThat(document.get("copy").getAttachmentToken()).isEqualTo(token);
            assertThat(document.get("_id").getAttachmentToken()).isNull();
            CompletableFuture<DittoAttachment> fetched = new CompletableFuture<>();
            flags.fetchAttachment(token, event -> {
                if (event.asCompleted() != null) {
                    fetched.complete(event.asCompleted().getAttachment());
                }
            });
            DittoAttachment attachment = fetched.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
            assertThat(attachment.getData()).asString().isEqualTo("a flag");
            assertThat(attachment.getMetadata().get("name").asString()).isEqualTo("ensign");
            assertThat(flags.newAttachment(new ByteArrayInputStream(new byte[3]))
                            .getLength()
                            .longValue())
                    .isEqualTo(3);
            assertThatThrownBy(() -> flags.newAttachment("no such file")).isInstanceOf(DittoException.class);
        }
    }
}
