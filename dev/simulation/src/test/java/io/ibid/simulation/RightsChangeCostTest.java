package io.ibid.simulation;

import static io.ibid.core.threshold.SyncThreshold.ESTIMATE_DOCUMENTS;
import static io.ibid.core.threshold.SyncThreshold.ID_ORDER_DOCUMENTS;
import static io.ibid.core.threshold.SyncThreshold.INDEXED_BACKFILL_DOCUMENTS;
import static io.ibid.core.threshold.SyncThreshold.RECONCILIATION_SURPLUS_DOCUMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A change of rights reads as many rows in a large database as in a small one, and delivers the same as a scan. */
@Tag("slow")
class RightsChangeCostTest {
    private static final int FEW_JOBS = 120;
    private static final int MANY_JOBS = 600;
    private static final int NOTES_PER_JOB = 5;

    /** What one step has cost, and the versions that the device has afterwards. */
    private record Outcome(long serverRows, long deviceRows, long sentDocuments, List<String> held) {}

    private static Tuning.Scope smallThresholds() {
        return Tuning.production()
                .with(INDEXED_BACKFILL_DOCUMENTS, 50)
                .with(ESTIMATE_DOCUMENTS, 50)
                .with(ID_ORDER_DOCUMENTS, 50)
                .with(RECONCILIATION_SURPLUS_DOCUMENTS, 4)
                .install();
    }

    @ParameterizedTest
    @CsvSource({"true, _id.company = 1", "open = true, true"})
    void no_step_of_the_exchange_grows_with_the_database(String condition, String priceRule) {
        try (Tuning.Scope scope = smallThresholds()) {
            Map<String, Outcome> scanned =
                    new Inspections(new Lab(), FEW_JOBS, false).changeRights(condition, priceRule);
            Map<String, Outcome> small = new Inspections(new Lab(), FEW_JOBS, true).changeRights(condition, priceRule);
            Map<String, Outcome> large = new Inspections(new Lab(), MANY_JOBS, true).changeRights(condition, priceRule);
            large.forEach((step, outcome) -> {
                assertThat(outcome.held).as(step).isEqualTo(scanned.get(step).held);
                assertThat(outcome.serverRows).as(step).isBetween(1L, small.get(step).serverRows * 11 / 10);
                assertThat(outcome.deviceRows).as(step).isBetween(1L, small.get(step).deviceRows * 11 / 10);
            });
            assertThat(large.get("share").sentDocuments).isBetween(2L, 2L + NOTES_PER_JOB);
            assertThat(scanned.get("share").serverRows).isGreaterThan(2 * large.get("share").serverRows);
        }
    }

    @Test
    void an_unchanged_catalogue_costs_nothing_in_either_direction() {
        try (Tuning.Scope scope = smallThresholds()) {
            // Both sizes leave the read-ahead of the server's signer in the same state.
            List<Outcome> small = new Inspections(new Lab(), FEW_JOBS, true).changeRightsBesideCatalogue(256);
            List<Outcome> large = new Inspections(new Lab(), FEW_JOBS, true).changeRightsBesideCatalogue(2_048);
            assertThat(large).isEqualTo(small);
        }
    }

    @Test
    void an_interrupted_backfill_resumes_without_a_scan() {
        try (Tuning.Scope scope = smallThresholds()) {
            Outcome small = new Inspections(Lab.slow(20_000), FEW_JOBS, true).resumeBackfill();
            Outcome large = new Inspections(Lab.slow(20_000), MANY_JOBS, true).resumeBackfill();
            assertThat(large.held).hasSize(10 * NOTES_PER_JOB);
            assertThat(large.serverRows).isLessThan(small.serverRows * 2);
        }
    }

    /** A server and a device. Each job has a share, a price and notes. Every third job has a deleted note. */
    private static final class Inspections {
        private final Lab lab;
        private final AttachmentLab attachments;
        private final SimulatedPeer server;
        private final SimulatedPeer device;
        private final ReadCounter serverReads = new ReadCounter();
        private final ReadCounter deviceReads = new ReadCounter();
        private final int jobs;
        private String priceRule = "false";

        Inspections(Lab lab, int jobs, boolean hasIndexes) {
            this.lab = lab;
            this.jobs = jobs;
            attachments = new AttachmentLab(lab);
            server = lab.peer(true);
            server.wrapStorage = serverReads::wrap;
            server.logIn(Grant.SERVER);
            lab.start(server, List.of());
            device = lab.peer(false);
            device.wrapStorage = deviceReads::wrap;
            if (hasIndexes) {
                index("jobs", "_id", "company");
                index("notes", "_id", "job");
                index("notes", "_id", "job", "company");
                index("notes", "open");
                index("shares", "_id", "job", "company");
                index("prices", "region");
                index("prices", "_id", "company");
            }
            lab.write(server, t -> IntStream.range(0, jobs).forEach(job -> insertJob(t, job)));
            lab.write(
                    server, t -> IntStream.range(0, jobs / 3).forEach(n -> t.delete("notes", id(note(3 * n + 2, 0)))));
            // The first session after a start sorts the tombstones, and looks for missing attachments.
            SimulatedPeer first = lab.peer(false);
            logIn(first, List.of(9), List.of(50), List.of());
            lab.start(first, List.of(server), "SELECT * FROM notes");
            lab.run(5_000);
            Lab.process(first).database().sync().stop();
        }

        private void index(String collection, String... field) {
            List<IndexShape.Key> keys = List.of(new IndexShape.Key(new Path(List.of(field)), false));
            IndexShape index = new IndexShape(collection, String.join("_", field), keys, true);
            Lab.process(server)
                    .database()
                    .indexing()
                    .create(index, false, failure -> assertThat(failure).isNull());
            lab.run(100);
        }

        private static String job(int job) {
            return "{'company': %d, 'id': %d}".formatted(job / 3, job);
        }

        /** The primary key does not group the notes of a job. */
        private static String note(int job, int number) {
            return "{'id': %d, 'job': %s}".formatted(number, job(job));
        }

        private static DocumentId id(String text) {
            return DocumentId.of(Json.parse(text.replace('\'', '"')));
        }

        private static void put(Transaction transaction, String collection, String id, String field, Value value) {
            Value.Struct document = Value.Struct.builder()
                    .put("_id", id(id).value())
                    .put(field, value)
                    .build();
            transaction.insert(collection, document, Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
        }

        private static void insertJob(Transaction transaction, int job) {
            put(transaction, "jobs", job(job), "open", Value.TRUE);
            put(transaction, "shares", note(job, 0), "open", Value.TRUE);
            put(transaction, "prices", job(job), "region", Value.of(job));
            for (int number = 0; number < NOTES_PER_JOB; number++) {
                put(transaction, "notes", note(job, number), "open", Value.of(number != 1));
            }
        }

        private Blob addPhoto(int job) {
            Blob photo = attachments.add(server, AttachmentLab.bytes(10 + job));
            Value token = AttachmentToken.of(photo.id(), photo.length(), Value.Struct.EMPTY);
            lab.write(server, t -> put(t, "jobs", job(job), "photo", token));
            return photo;
        }

        private void logIn(SimulatedPeer peer, List<Integer> offices, List<Integer> read, List<Integer> write) {
            Permissions permissions = Permissions.parse("""
                    {"read": {"queriesByCollection": {
                       "jobs": ["_id.company IN %1$s", "_id IN %2$s"],
                       "notes": ["_id.job.company IN %1$s", "_id.job IN %2$s"],
                       "shares": ["_id.job.company IN %1$s"],
                       "products": ["true"],
                       "prices": ["%4$s"]}},
                     "write": {"queriesByCollection": {"notes": ["_id.job IN %3$s"]}}}""".formatted(
                            offices,
                            read.stream().map(Inspections::job).toList(),
                            write.stream().map(Inspections::job).toList(),
                            priceRule));
            peer.logIn(new Grant(peer.address(), permissions, Value.Struct.EMPTY, false, 0, Grant.NEVER));
            if (peer.process() != null) {
                Lab.process(peer).database().sync().stop();
                lab.run(1_000); // the device evicts what it may no longer read
                Lab.process(peer).database().sync().start();
            }
        }

        Map<String, Outcome> changeRights(String condition, String priceRule) {
            this.priceRule = priceRule;
            IntStream.range(0, jobs / 6).forEach(n -> addPhoto(6 * n));
            Blob photo = addPhoto(41);
            Map<String, Outcome> steps = new LinkedHashMap<>();
            logIn(device, List.of(), List.of(7, 20), List.of(7));
            String[] queries = {
                "SELECT * FROM jobs",
                "SELECT * FROM notes WHERE " + condition,
                "SELECT * FROM shares",
                "SELECT * FROM prices WHERE region = 3"
            };
            steps.put("first sync", measure(() -> lab.start(device, List.of(server), queries)));

            Lab.process(device).database().sync().stop();
            lab.write(server, t -> t.delete("notes", id(note(7, 2))));
            steps.put("share", measure(() -> logIn(device, List.of(), List.of(7, 20, 41), List.of(7))));
            assertThat(held(device)).contains("notes " + id(note(7, 2)) + " deleted");
            steps.put("photo", measure(() -> attachments.fetch(device, photo)));
            assertThat(AttachmentLab.read(device, photo.id())).isNotEmpty();

            // A forbidden deletion gives the collection a tag toward the server, so both directions reconcile.
            lab.write(device, t -> t.delete("notes", id(note(20, 2))));
            lab.run(1_000);
            steps.put("write", measure(() -> logIn(device, List.of(), List.of(7, 20, 41), List.of(7, 20))));
            assertThat(lab.resets()).containsExactly(Message.Reset.Reason.RIGHTS, Message.Reset.Reason.RIGHTS);
            assertThat(held(server)).contains("notes " + id(note(20, 2)) + " deleted");

            steps.put("office", measure(() -> logIn(device, List.of(2), List.of(7, 20, 41), List.of(7))));
            steps.put("removal", measure(() -> logIn(device, List.of(), List.of(7), List.of(7))));
            steps.put("no rights", measure(() -> logIn(device, List.of(), List.of(), List.of())));
            assertThat(held(device)).singleElement().asString().startsWith("prices");
            return steps;
        }

        List<Outcome> changeRightsBesideCatalogue(int products) {
            lab.write(server, t -> IntStream.range(0, products).forEach(n -> Lab.insert(t, "products", "p" + n)));
            logIn(device, List.of(), List.of(), List.of());
            measure(() -> lab.start(
                    device, List.of(server), "SELECT * FROM jobs", "SELECT * FROM notes", "SELECT * FROM products"));
            assertThat(Lab.knows(device, "products", "p" + (products - 1))).isTrue();

            List<Outcome> steps = new ArrayList<>();
            steps.add(measure(() -> logIn(device, List.of(), List.of(7, 20), List.of(7))));
            steps.add(measure(() -> logIn(device, List.of(), List.of(7, 20, 41), List.of(7))));

            lab.write(device, t -> t.delete("notes", id(note(20, 2))));
            lab.run(1_000);
            steps.add(measure(() -> logIn(device, List.of(), List.of(7, 20, 41), List.of(7, 20))));
            assertThat(held(server)).contains("notes " + id(note(20, 2)) + " deleted");

            steps.add(measure(() -> logIn(device, List.of(), List.of(7, 20, 41), List.of(7, 20, 41))));
            assertThat(lab.resets()).containsExactly(Message.Reset.Reason.RIGHTS, Message.Reset.Reason.RIGHTS);
            assertThat(steps.getLast().sentDocuments).isZero();

            steps.add(measure(() -> logIn(device, List.of(), List.of(), List.of())));
            return steps;
        }

        Outcome resumeBackfill() {
            List<Integer> shared = IntStream.range(0, 10).boxed().toList();
            for (int job : shared) {
                Value text = new Value.Binary(AttachmentLab.bytes(10_000 + job));
                lab.write(server, t -> put(t, "notes", note(job, 1), "scan", text));
            }
            lab.write(server, t -> IntStream.range(10, jobs).forEach(job -> insertJob(t, job)));
            logIn(device, List.of(), shared, shared);
            lab.start(device, List.of(server), "SELECT * FROM notes");
            lab.run(2_500);
            Lab.process(device).database().sync().stop();
            Outcome resumed = measure(Lab.process(device).database().sync()::start);
            assertThat(messages(Message.ResumeOk.class)).anyMatch(ok -> ok.resumedBackfill() > 0);
            return resumed;
        }

        private Outcome measure(Runnable step) {
            lab.run(100);
            lab.sent.clear();
            serverReads.take();
            deviceReads.take();
            step.run();
            lab.run(20_000);
            long sent = messages(Message.Chunk.class).stream()
                    .mapToLong(chunk -> chunk.entries().size())
                    .sum();
            return new Outcome(serverReads.take(), deviceReads.take(), sent, held(device));
        }

        private <T> List<T> messages(Class<T> type) {
            return lab.sent.stream()
                    .flatMap(frame -> frame.messages().stream())
                    .filter(type::isInstance)
                    .map(type::cast)
                    .toList();
        }

        private static List<String> held(SimulatedPeer peer) {
            List<String> held = new ArrayList<>();
            try (Published state = Lab.process(peer).database().published()) {
                for (String name : List.of("jobs", "notes", "shares", "prices")) {
                    state.scanWhile(
                            name,
                            Span.ALL,
                            record -> held.add(name + " " + record.id() + (record.isTombstone() ? " deleted" : "")));
                }
            }
            return held;
        }
    }
}
