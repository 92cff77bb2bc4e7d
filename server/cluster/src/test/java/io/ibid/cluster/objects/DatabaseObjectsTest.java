package io.ibid.cluster.objects;

import static io.ibid.cluster.objects.Replicas.assertAttached;
import static io.ibid.cluster.objects.Replicas.assertSameStore;
import static io.ibid.cluster.objects.Replicas.attach;
import static io.ibid.cluster.objects.Replicas.count;
import static io.ibid.cluster.objects.Replicas.insert;
import static io.ibid.cluster.objects.store.ObjectThreshold.UNCHANGED_LOG_RECORDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.core.attachment.store.Erasure;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
        List<CheckpointName> kept = new ClusterCheckpoints(rarely.store(), cluster.topicOf("shop")).list();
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

    @Test
    void aHungMountDelaysOnlyTheLargeAttachments() {
        HangingStore mount = new HangingStore(folder.resolve("objects"));
        Replicas.Server leader = cluster.start(
                "leader",
                "shop",
                cluster.objectsWith(new ObjectStoreSettings(() -> mount, CheckpointSchedule.every(RARELY))));
        OpenDatabase database = leader.lead();
        mount.hang();
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<AttachmentId>> uploads = IntStream.range(0, 16)
                    .mapToObj(i -> CompletableFuture.supplyAsync(() -> add(database, random(300_000 + i)), clients))
                    .toList();
            Wait.until("as many hung uploads as there are workers", () -> mount.hungCalls.get() >= 8);

            add(database, random(100)); // its rows are written by a worker
            insert(database);
            assertThat(uploads).noneMatch(CompletableFuture::isDone);
            mount.resume();
            uploads.forEach(CompletableFuture::join);
        }
    }

    @Test
    void readsCauseACheckpointOnlyWhenTheLogIsLong() {
        try (Tuning.Scope scope =
                Tuning.production().with(UNCHANGED_LOG_RECORDS, 20).install()) {
            ClusterObjects objects = cluster.objects(OFTEN);
            Replicas.Server leader = cluster.start("leader", "shop", objects);
            OpenDatabase database = leader.lead();
            insert(database);
            ClusterCheckpoints checkpoints = new ClusterCheckpoints(objects.store(), cluster.topicOf("shop"));
            long version = leader.hash().version();
            Wait.until("a checkpoint", () -> checkpoints.list().stream().anyMatch(name -> name.offset() > version));
            CheckpointName changed = checkpoints.list().getFirst();

            Wait.until("the next checkpoint", () -> {
                database.cluster().barrier();
                return !checkpoints.list().getFirst().equals(changed);
            });
            assertThat(checkpoints.list().getFirst().offset()).isGreaterThanOrEqualTo(changed.offset() + 20);
        }
    }

    @Test
    void anErasedContentLeavesEveryFolderTheObjectStoreTheCheckpointsAndTheLog() {
        ClusterObjects objects = cluster.objects(OFTEN);
        Replicas.Server leader = cluster.start("leader", "shop", objects);
        Replicas.Server follower = cluster.start("follower", "shop", objects);
        OpenDatabase database = leader.lead();
        byte[] small = random(2_000);
        AttachmentId smallId = add(database, small);
        AttachmentId large = attach(database);
        long uploaded = leader.replica.status().offset();
        ClusterCheckpoints checkpoints = new ClusterCheckpoints(objects.store(), cluster.topicOf("shop"));
        Wait.until(
                "a checkpoint with the contents",
                () -> checkpoints.list().stream().anyMatch(name -> name.offset() >= uploaded));
        Wait.until("the follower's copies", () -> holds(follower, small) && holds(follower, Replicas.LARGE_CONTENT));

        assertThat(database.attachments().erase(smallId)).isInstanceOf(Erasure.Done.class);
        assertThat(database.attachments().erase(large)).isInstanceOf(Erasure.Done.class);
        long erased = leader.hash().version();

        for (Replicas.Server server : List.of(leader, follower)) {
            Wait.until("a clean folder", () -> !holds(server, small) && !holds(server, Replicas.LARGE_CONTENT));
        }
        Wait.until(
                "the deletion of the objects",
                () -> !Files.exists(cluster.objectsOf("shop").resolve("attachments")));
        cluster.awaitTrimmed("shop", uploaded - 1, () -> {});
        Wait.until("clean checkpoints", () -> checkpoints.list().stream().allMatch(name -> name.offset() > erased));
        assertSameStore(leader, cluster.start("fresh", "shop", objects));
    }

    @Test
    void aBackupAtAFollowerKeepsItsFilesAndTheNextLeaderFinishesTheErasure() {
        HangingStore mount = new HangingStore(folder.resolve("objects"));
        Replicas.Server leader = cluster.start(
                "leader",
                "shop",
                cluster.objectsWith(new ObjectStoreSettings(() -> mount, CheckpointSchedule.every(RARELY))));
        Replicas.Server follower = cluster.start("follower", "shop", cluster.objects(RARELY));
        OpenDatabase database = leader.lead();
        AttachmentId large = attach(database);
        Path file = follower.options.directory().resolve("ditto_attachments/" + large);

        try (BackupSource backup = follower.objects.backupSource()) {
            mount.hang();
            assertThat(database.attachments().erase(large)).isInstanceOf(Erasure.Done.class);
            leader.close();
            assertThat(follower.lead().attachments().find(large)).isEmpty();
            Wait.until(
                    "the deletion of the objects",
                    () -> !Files.exists(cluster.objectsOf("shop").resolve("attachments")));
            assertThat(file).hasBinaryContent(Replicas.LARGE_CONTENT);
        }
        Wait.until("the deletion of the file", () -> !Files.exists(file));
        assertAttached(follower.lead(), attach(follower.lead()));
    }

    @Test
    @Tag("long")
    void a_checkpoint_waits_until_the_log_has_grown_by_a_quarter_of_the_store_or_for_an_erasure() {
        Replicas.Server loader = cluster.start("leader", "shop", cluster.objects(OFTEN));
        OpenDatabase loaded = loader.lead();
        AttachmentId photo = add(loaded, random(2_000));
        IntStream.range(0, 20).forEach(i -> add(loaded, random(200_000 + i)));
        cluster.awaitTrimmed("shop", loader.replica.status().offset(), () -> insert(loaded));
        loader.close();
        ClusterObjects objects = cluster.objectsWith(new ObjectStoreSettings(
                () -> new FolderStore(folder.resolve("objects")), new CheckpointSchedule(OFTEN, true)));
        ClusterCheckpoints checkpoints = new ClusterCheckpoints(objects.store(), cluster.topicOf("shop"));
        CheckpointName ofLoad = checkpoints.list().getFirst();

        // Each of two terms writes less than a quarter. The first one stays open while its successor catches up.
        Replicas.Server leader = cluster.start("leader", "shop", objects);
        IntStream.range(0, 4).forEach(i -> add(leader.lead(), random(210_000 + i)));
        Replicas.Server successor = cluster.start("successor", "shop", objects);
        assertSameStore(leader, successor);
        leader.close();
        OpenDatabase database = successor.lead();
        assertThat(checkpoints.list().getFirst()).isEqualTo(ofLoad);
        IntStream.range(0, 4).forEach(i -> add(database, random(220_000 + i)));
        Wait.until("a checkpoint", () -> !checkpoints.list().getFirst().equals(ofLoad));

        long beforeErasure = successor.hash().version();
        assertThat(database.attachments().erase(photo)).isInstanceOf(Erasure.Done.class);
        cluster.awaitTrimmed("shop", beforeErasure, () -> {});
    }

    private static byte[] random(int length) {
        byte[] content = new byte[length];
        new Random(length).nextBytes(content);
        return content;
    }

    private static AttachmentId add(OpenDatabase database, byte[] content) {
        try (HeldBlob held = database.attachments().add(new ByteArrayInputStream(content))) {
            return held.id();
        }
    }

    /**
     * Returns whether a file of the server contains the beginning of a blob. A file that vanishes during the search
     * counts as a match.
     */
    private static boolean holds(Replicas.Server server, byte[] content) {
        String sample = new String(content, 0, 64, StandardCharsets.ISO_8859_1);
        try (Stream<Path> files = Files.walk(server.options.directory())) {
            // Closing a lock file would release this process's lock.
            for (Path file : files.filter(each -> each.toFile().length() > 1_000 && Files.isRegularFile(each))
                    .toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(sample)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | UncheckedIOException vanished) {
            return true;
        }
    }
}
