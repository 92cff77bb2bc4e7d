package io.ibid.cluster.archive;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_PART_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.SealedFiles;
import io.ibid.core.storage.Batch;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.runtime.folder.FileBlobs;
import io.ibid.runtime.encryption.DataCipher;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Segments and descriptors in a folder, without a server. */
final class ArchiveObjectsTest {
    @TempDir
    private Path root;

    private FolderStore folder() {
        return new FolderStore(root.resolve("archive"));
    }

    private DatabaseFiles database() {
        return new DatabaseFiles(new SealedFiles(folder(), Marker.sealingKey(null)), new DatabaseKey("shop", 0));
    }

    private Spool spool() {
        return new Spool(root.resolve("spool"), DataCipher.NONE, 1 << 30, new ArchiveClock(InstantSource.system()));
    }

    /** Writes the descriptor of a generation that follows a gap, with no more than format 1 has. */
    private Generation archived(long firstWrite, long fromUs, long lastWrite, long toUs) {
        return archived("", firstWrite, fromUs, lastWrite, toUs);
    }

    private Generation archived(String previous, long firstWrite, long fromUs, long lastWrite, long toUs) {
        String id = String.format(Locale.ROOT, "%016d-00000000", fromUs);
        Generation generation = new Generation(
                id,
                Lineage.rootedIn(id),
                "own",
                previous,
                new Generation.Bound(Position.ofFormat1(firstWrite), fromUs, 0),
                new Generation.Bound(Position.ofFormat1(lastWrite), toUs, 0),
                previous.isEmpty(),
                false,
                1_000,
                new TreeMap<>());
        database().write(generation);
        return generation;
    }

    private List<String> tips() {
        return new Survey("shop")
                .read(database().files(), Survey.Depth.EXACT).tips().stream()
                        .map(ArchiveBranch::run)
                        .toList();
    }

    private List<String> segmentParts() {
        List<String> parts = new ArrayList<>();
        folder().list(DatabaseFiles.SEGMENTS, parts::add);
        return parts;
    }

    @Test
    void a_generation_that_began_with_an_old_time_is_the_newest_once_the_clock_is_corrected() {
        archived(0, 100, 10, 200);
        Generation afterPowerCut = archived(12, 50, 20, 300);

        assertThat(tips()).containsExactly(afterPowerCut.id());
    }

    @Test
    void a_store_whose_write_numbers_begin_again_is_another_branch() {
        Generation beforeSalvage = archived(50, 100, 60, 200);
        Generation afterSalvage = archived(0, 250, 5, 300);

        assertThat(tips()).containsExactlyInAnyOrder(beforeSalvage.id(), afterSalvage.id());
    }

    @Test
    void a_segment_that_format_1_has_repeated_after_a_kill_is_no_fork_but_another_one_is() throws Exception {
        Generation killed = archived(0, 100, 0, 100);
        Generation restarted = archived(killed.id(), 0, 200, 0, 200);
        SpoolFile repeated = spooled(1, 2, 10);
        upload(repeated, killed.id());
        upload(repeated, restarted.id());
        uploadWrites(restarted, 3, 3, 10);
        assertThat(tips()).containsExactly(restarted.id());

        uploadWrites(killed, 3, 3, 10);
        assertThat(tips()).containsExactlyInAnyOrder(killed.id(), restarted.id());
    }

    @Test
    void a_base_counts_although_a_late_request_has_put_back_the_descriptor_from_before_it() {
        Generation based = archived(0, 100, 0, 100);
        database().write(based.updated(based.end(), false, false, based.keys()));
        Supplier<Generation> surveyed = () -> new Survey("shop")
                .read(database().files(), Survey.Depth.EXACT)
                .main()
                .generations()
                .getFirst();
        assertThat(surveyed.get().hasBase()).isFalse();

        database()
                .files()
                .create(database().name(DatabaseFiles.BASES, based.id()))
                .finishWithTrailer();
        assertThat(surveyed.get().hasBase()).isTrue();
    }

    @Test
    void a_failed_upload_of_a_large_segment_leaves_no_parts() throws Exception {
        SpoolFile whole = spooled(1, 1, 5 << 20);
        SpoolFile shortened = new SpoolFile(whole.path(), 1, 2, whole.timeUs(), whole.bytes(), Position.ofFormat1(2));

        assertThatThrownBy(() -> upload(shortened, "generation")).isInstanceOf(SpoolFile.DamagedException.class);
        assertThat(segmentParts()).isEmpty();

        upload(whole, "generation");
        assertThat(segmentParts()).hasSizeGreaterThan(1);
    }

    @Test
    void the_check_of_a_chain_notices_the_loss_of_any_one_object() throws Exception {
        Generation based = archived(0, 100, 3, 200);
        // As after a restore to a time, this generation continues the other one within a segment.
        Generation continued = archived(based.id(), 2, 150, 2, 150);
        try (Tuning.Scope scope =
                Tuning.production().with(OBJECT_PART_BYTES, 100).install()) {
            SealedFiles.Output base = database().files().create(database().name(DatabaseFiles.BASES, based.id()));
            base.write(new byte[250], 0, 250);
            base.finishWithTrailer();
            uploadWrites(based, 1, 1, 10);
            uploadWrites(based, 2, 3, 10);
            uploadWrites(continued, 3, 3, 150);
            uploadWrites(continued, 4, 4, 10);
        }
        List<String> objects = segmentParts();
        folder().list(DatabaseFiles.BASES, objects::add);
        folder().list(DatabaseFiles.DESCRIPTORS, objects::add);
        assertThat(objects).hasSize(12);

        for (String object : objects) {
            assertThat(ChainCheck.findLoss(database(), continued.id(), 4)).isEmpty();
            Path file = root.resolve("archive").resolve(object);
            Files.move(file, root.resolve("lost"));
            assertThat(ChainCheck.findLoss(database(), continued.id(), 4))
                    .as(object)
                    .hasValueSatisfying(loss -> assertThat(loss).contains(object.split("/", -1)[2], "missing"));
            Files.move(root.resolve("lost"), file);
        }
    }

    @Test
    void a_restore_chooses_the_whole_copy_of_a_segment_that_was_uploaded_twice() throws Exception {
        Generation generation = archived(0, 100, 1, 200);
        try (Tuning.Scope scope =
                Tuning.production().with(OBJECT_PART_BYTES, 100).install()) {
            uploadWrites(generation, 1, 1, 150);
            uploadWrites(generation, 1, 1, 150);
        }
        List<String> copies = database().files().list(DatabaseFiles.SEGMENTS);
        assertThat(copies).hasSize(2);

        for (String damaged : copies) {
            Path part = root.resolve("archive").resolve(damaged).resolve("0");
            Files.move(part, root.resolve("lost"));
            assertThat(Segment.list(database(), generation.id()).values())
                    .singleElement()
                    .extracting(Segment::name)
                    .isNotEqualTo(damaged);
            Files.move(root.resolve("lost"), part);
        }
    }

    private SpoolFile spooled(long first, long last, int bytes) {
        Spool spool = spool();
        for (long write = first; write <= last; write++) {
            Batch batch = new Batch();
            batch.put(new byte[] {1}, new byte[bytes]);
            spool.append(Position.ofFormat1(write - 1), batch, spool.nowUs());
        }
        spool.cut(Position.ofFormat1(last));
        return Objects.requireNonNull(spool.oldest());
    }

    private void uploadWrites(Generation generation, long first, long last, int bytes) throws Exception {
        upload(spooled(first, last, bytes), generation.id());
    }

    private void upload(SpoolFile file, String generation) throws SpoolFile.DamagedException {
        Segment.upload(file, DataCipher.NONE, FileBlobs.inDatabase(root, DataCipher.NONE), database(), generation);
    }
}
