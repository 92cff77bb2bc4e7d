package io.ibid.cluster.objects;

import static io.ibid.cluster.objects.Replicas.assertAttached;
import static io.ibid.cluster.objects.Replicas.assertSameStore;
import static io.ibid.cluster.objects.Replicas.attach;
import static io.ibid.cluster.objects.Replicas.count;
import static io.ibid.cluster.objects.Replicas.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DatabaseObjectsTest {
    private static final Duration OFTEN = Duration.ofMillis(1);
    private static final Duration RARELY = Duration.ofDays(1);

    @TempDir
    Path folder;

    private Replicas cluster;

    @BeforeEach
    void create() {
        cluster = new Replicas(folder);
        cluster.create("shop");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void serversThatLackTheTrimmedLogStartFromAnIntactCheckpoint() throws IOException {
        ClusterObjects rarely = cluster.objects(RARELY);
        Replicas.Server leader = cluster.start("leader", "shop", cluster.objects(OFTEN));
        Replicas.Server behind = cluster.start("behind", "shop", rarely);
        OpenDatabase database = leader.lead();
        insert(database);
        assertSameStore(leader, behind);
        behind.close();
        AttachmentId attachment = attach(database);

        cluster.awaitTrimmed("shop", leader.replica.status().offset(), () -> insert(database));
        leader.objects.close();
        insert(database);
        int documents = count(database);
        List<CheckpointName> kept = new Checkpoints(rarely.store(), cluster.topicOf("shop")).list();
        Path newest = cluster.objectsOf("shop").resolve("checkpoints/" + kept.getFirst() + "/end");
        Files.write(newest, new byte[(int) Files.size(newest)]);

        Replicas.Server fresh = cluster.start("fresh", "shop", rarely);
        assertSameStore(leader, fresh);
        assertSameStore(leader, cluster.start("behind", "shop", rarely));
        OpenDatabase successor = fresh.lead();
        assertThat(count(successor)).isEqualTo(documents);
        assertAttached(successor, attachment);
    }

    @Test
    void aFollowersFolderGetsItsAttachmentsAndADropDeletesThem() {
        ClusterObjects objects = cluster.objects(RARELY);
        Replicas.Server follower = cluster.start("follower", "shop", objects);
        Replicas.Server leader = cluster.start("leader", "shop", objects);
        AttachmentId attachment = attach(leader.lead());

        Path file = follower.options.directory().resolve("ditto_attachments/" + attachment);
        Wait.until("the mirror", () -> Files.exists(file));
        follower.close();
        assertThat(Inspection.run(follower.options)).isEmpty();

        leader.close();
        assertThat(cluster.objectsOf("shop")).isNotEmptyDirectory();
        objects.drop(cluster.topicOf("shop"));
        Wait.until("the deletion", () -> !Files.exists(cluster.objectsOf("shop")));
    }

    @Test
    void withoutItsObjectStoreALeaderTakesDocumentsButNoLargeAttachment() throws IOException {
        Replicas.Server storeless = cluster.start("storeless", "shop", cluster.objects(null));
        OpenDatabase without = storeless.lead();
        assertThatThrownBy(() -> attach(without)).hasMessageContaining("--object-store");
        storeless.close();

        Replicas.Server leader = cluster.start("leader", "shop", cluster.objects(RARELY));
        Files.move(folder.resolve("objects"), folder.resolve("unmounted"));
        OpenDatabase database = leader.lead();
        Wait.until("a failed checkpoint", () -> leader.objects.failures() > 0);
        assertThatThrownBy(() -> attach(database)).hasMessageContaining("is not this cluster's");
        assertThat(database.attachments().totals().count()).isZero();
        insert(database);

        Files.move(folder.resolve("unmounted"), folder.resolve("objects"));
        assertAttached(database, attach(database));
    }
}
